package dev.pharos.discovery.metrics;

import dev.pharos.client.model.Subscription;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Publishes the metrics in a Micrometer {@link MeterRegistry}, each with the tag {@code service}: a counter or gauge
 * for each {@link DiscoveryMeter}, and gauges for each service. Create only one instance per application, because the
 * registry ignores the meters of a second instance. This class is thread-safe.
 */
public final class MicrometerDiscoveryMetrics implements DiscoveryMetrics {
    private final ServiceMeters meters;

    public MicrometerDiscoveryMetrics(MeterRegistry registry) {
        this.meters = new ServiceMeters(
                (meter, service) -> register(registry, meter, service),
                (gauge, service, views) -> Gauge.builder(gauge.metricName, views, gauge::value)
                        .tag("service", service)
                        .baseUnit(gauge.unit)
                        .register(registry));
    }

    private static IntConsumer register(MeterRegistry registry, DiscoveryMeter meter, String service) {
        LongAdder value = new LongAdder();
        switch (meter.type()) {
            case COUNTER ->
                FunctionCounter.builder(meter.metricName(), value, LongAdder::sum)
                        .tag("service", service)
                        .register(registry);
            case GAUGE ->
                Gauge.builder(meter.metricName(), value, LongAdder::sum)
                        .tag("service", service)
                        .register(registry);
        }
        return value::add;
    }

    @Override
    public void add(DiscoveryMeter meter, String service, int delta) {
        meters.add(meter, service, delta);
    }

    @Override
    public Subscription addService(String service, Supplier<ServiceStats> stats) {
        return meters.addService(service, stats);
    }

    @Override
    public String toString() {
        return "MicrometerDiscoveryMetrics of " + meters;
    }
}
