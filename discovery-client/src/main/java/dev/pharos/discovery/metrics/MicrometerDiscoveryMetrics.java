package dev.pharos.discovery.metrics;

import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.metrics.ServiceGauges.ServiceGauge;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Publishes the metrics in a Micrometer {@link MeterRegistry}, each with the tag {@code service}: a counter or gauge
 * for each {@link DiscoveryMeter}, and gauges for each service. A program needs one: the registry ignores a second
 * one's meters. Thread-safe.
 */
public final class MicrometerDiscoveryMetrics implements DiscoveryMetrics {
    private final MeterRegistry registry;
    private final Map<String, MeterMap<LongAdder>> counters = new ConcurrentHashMap<>();
    private final Map<String, ServiceGauges> gauges = new ConcurrentHashMap<>();

    public MicrometerDiscoveryMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    @Override
    public void add(DiscoveryMeter meter, String service, int delta) {
        counters(service).get(meter).add(delta);
    }

    private MeterMap<LongAdder> counters(String service) {
        return counters.computeIfAbsent(service, first -> new MeterMap<>(meter -> register(meter, service)));
    }

    private LongAdder register(DiscoveryMeter meter, String service) {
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
        return value;
    }

    @Override
    public Subscription addService(String service, Supplier<ServiceStats> stats) {
        counters(service);
        return gauges.computeIfAbsent(service, this::registerGauges).addView(stats);
    }

    private ServiceGauges registerGauges(String service) {
        ServiceGauges serviceGauges = new ServiceGauges();
        for (ServiceGauge gauge : ServiceGauge.values()) {
            Gauge.builder(gauge.metricName(), serviceGauges, source -> source.value(gauge))
                    .tag("service", service)
                    .baseUnit(gauge.unit())
                    .register(registry);
        }
        return serviceGauges;
    }

    @Override
    public String toString() {
        return "MicrometerDiscoveryMetrics of " + new TreeSet<>(counters.keySet());
    }
}
