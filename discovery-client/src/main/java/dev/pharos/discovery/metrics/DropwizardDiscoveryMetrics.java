package dev.pharos.discovery.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.metrics.ServiceGauges.ServiceGauge;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Publishes the metrics in a Dropwizard {@link MetricRegistry}: a counter for each {@link DiscoveryMeter} and service,
 * such as {@code pharos.discovery.picks.orders}, and gauges for each service, such as
 * {@code pharos.discovery.age.orders}. A program needs one. Thread-safe.
 */
public final class DropwizardDiscoveryMetrics implements DiscoveryMetrics {
    private final MetricRegistry registry;
    private final Map<String, MeterMap<Counter>> counters = new ConcurrentHashMap<>();
    private final Map<String, ServiceGauges> gauges = new ConcurrentHashMap<>();

    public DropwizardDiscoveryMetrics(MetricRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void add(DiscoveryMeter meter, String service, int delta) {
        counters(service).get(meter).inc(delta);
    }

    private MeterMap<Counter> counters(String service) {
        return counters.computeIfAbsent(
                service, first -> new MeterMap<>(meter -> registry.counter(meter.metricName() + "." + service)));
    }

    @Override
    public Subscription addService(String service, Supplier<ServiceStats> stats) {
        counters(service);
        return gauges.computeIfAbsent(service, this::registerGauges).addView(stats);
    }

    private ServiceGauges registerGauges(String service) {
        ServiceGauges serviceGauges = new ServiceGauges();
        for (ServiceGauge serviceGauge : ServiceGauge.values()) {
            Gauge<Double> gauge = () -> serviceGauges.value(serviceGauge);
            registry.gauge(serviceGauge.metricName() + "." + service, () -> gauge);
        }
        return serviceGauges;
    }

    @Override
    public String toString() {
        return "DropwizardDiscoveryMetrics of " + new TreeSet<>(counters.keySet());
    }
}
