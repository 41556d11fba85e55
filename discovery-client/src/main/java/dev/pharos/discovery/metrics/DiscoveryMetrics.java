package dev.pharos.discovery.metrics;

import dev.pharos.client.model.Subscription;
import java.util.function.Supplier;

/**
 * Receives the metrics of service discovery. Implementations must be thread-safe, must not block and must not throw.
 */
public interface DiscoveryMetrics {
    DiscoveryMetrics NONE = new DiscoveryMetrics() {
        @Override
        public void add(DiscoveryMeter meter, String service, int delta) {}

        @Override
        public Subscription addService(String service, Supplier<ServiceStats> stats) {
            return () -> {};
        }
    };

    /** Adds to a counter or gauge; {@code delta} is negative if a gauge decreases. */
    void add(DiscoveryMeter meter, String service, int delta);

    /**
     * Adds the gauges of a service that this application watches, until the subscription is closed.
     *
     * @param stats the supplier of the current values, which is cheap and may be called at any time
     */
    Subscription addService(String service, Supplier<ServiceStats> stats);
}
