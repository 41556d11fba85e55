package dev.pharos.discovery.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import dev.pharos.client.model.Subscription;
import java.util.function.Supplier;

/**
 * Publishes the metrics in a Dropwizard {@link MetricRegistry}: a counter for each {@link DiscoveryMeter} and service,
 * such as {@code pharos.discovery.picks.orders}, and gauges for each service, such as
 * {@code pharos.discovery.age.orders}. This class is thread-safe, and an application needs only one instance.
 */
public final class DropwizardDiscoveryMetrics implements DiscoveryMetrics {
    private final ServiceMeters meters;

    public DropwizardDiscoveryMetrics(MetricRegistry registry) {
        this.meters = new ServiceMeters(
                (meter, service) -> registry.counter(meter.metricName() + "." + service)::inc,
                (gauge, service, views) -> {
                    Gauge<Double> value = () -> gauge.value(views);
                    registry.gauge(gauge.metricName + "." + service, () -> value);
                });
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
        return "DropwizardDiscoveryMetrics of " + meters;
    }
}
