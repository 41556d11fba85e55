package dev.pharos.discovery.metrics;

import dev.pharos.client.model.Subscription;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * The meters of each service in a metrics library. All counters of a service are registered at once, so that they exist
 * before the first event. Thread-safe.
 */
final class ServiceMeters implements DiscoveryMetrics {
    /** Registers a gauge whose value is {@link ServiceGauge#value} of these views. */
    interface GaugeRegistry {
        void register(ServiceGauge gauge, String service, List<Supplier<ServiceStats>> views);
    }

    /** A gauge of a service: one value of its {@link ServiceStats}. */
    enum ServiceGauge {
        AGE("age", "seconds"),
        INSTANCES("instances", "instances"),
        AVAILABLE("instances.available", "instances"),
        PRESERVED("instances.preserved", "instances");

        final String metricName;
        final String unit;

        ServiceGauge(String suffix, String unit) {
            this.metricName = "pharos.discovery." + suffix;
            this.unit = unit;
        }

        /** Returns the value of the oldest view, since all views have the same data; NaN if there is none any more. */
        double value(List<Supplier<ServiceStats>> views) {
            return views.stream().findFirst().map(view -> valueOf(view.get())).orElse(Double.NaN);
        }

        private double valueOf(ServiceStats stats) {
            return switch (this) {
                case AGE -> stats.age().toMillis() / 1000.0;
                case INSTANCES -> stats.instances();
                case AVAILABLE -> stats.available();
                case PRESERVED -> stats.preserved();
            };
        }
    }

    private final BiFunction<DiscoveryMeter, String, IntConsumer> counterRegistry;
    private final GaugeRegistry gaugeRegistry;
    private final Map<String, Map<DiscoveryMeter, IntConsumer>> counters = new ConcurrentHashMap<>();
    private final Map<String, List<Supplier<ServiceStats>>> views = new ConcurrentHashMap<>();

    /** @param counterRegistry registers a meter of a service, and returns a function that adds to the meter */
    ServiceMeters(BiFunction<DiscoveryMeter, String, IntConsumer> counterRegistry, GaugeRegistry gaugeRegistry) {
        this.counterRegistry = counterRegistry;
        this.gaugeRegistry = gaugeRegistry;
    }

    @Override
    public void add(DiscoveryMeter meter, String service, int delta) {
        Objects.requireNonNull(counters(service).get(meter)).accept(delta);
    }

    private Map<DiscoveryMeter, IntConsumer> counters(String service) {
        return counters.computeIfAbsent(service, first -> {
            Map<DiscoveryMeter, IntConsumer> all = new EnumMap<>(DiscoveryMeter.class);
            for (DiscoveryMeter meter : DiscoveryMeter.values()) {
                all.put(meter, counterRegistry.apply(meter, service));
            }
            return all;
        });
    }

    @Override
    public Subscription addService(String service, Supplier<ServiceStats> stats) {
        counters(service);
        List<Supplier<ServiceStats>> ofService = views.computeIfAbsent(service, first -> {
            List<Supplier<ServiceStats>> created = new CopyOnWriteArrayList<>();
            for (ServiceGauge gauge : ServiceGauge.values()) {
                gaugeRegistry.register(gauge, service, created);
            }
            return created;
        });
        ofService.add(stats);
        return () -> ofService.remove(stats);
    }

    @Override
    public String toString() {
        return new TreeSet<>(counters.keySet()).toString();
    }
}
