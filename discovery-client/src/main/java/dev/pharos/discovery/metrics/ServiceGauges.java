package dev.pharos.discovery.metrics;

import dev.pharos.client.model.Subscription;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Supplies the gauges of one service, from the views of this program that watch it. Thread-safe. */
final class ServiceGauges {
    private final List<Supplier<ServiceStats>> views = new CopyOnWriteArrayList<>();

    /** A gauge of a service: one value of its {@link ServiceStats}. */
    enum ServiceGauge {
        AGE("age", "seconds"),
        INSTANCES("instances", "instances"),
        AVAILABLE("instances.available", "instances"),
        PRESERVED("instances.held", "instances");

        private static final double MILLIS_PER_SECOND = 1000;

        private final String metricName;
        private final String unit;

        ServiceGauge(String suffix, String unit) {
            this.metricName = "pharos.discovery." + suffix;
            this.unit = unit;
        }

        String metricName() {
            return metricName;
        }

        String unit() {
            return unit;
        }

        private double valueOf(ServiceStats stats) {
            return switch (this) {
                case AGE -> stats.age().toMillis() / MILLIS_PER_SECOND;
                case INSTANCES -> stats.instances();
                case AVAILABLE -> stats.available();
                case PRESERVED -> stats.preserved();
            };
        }
    }

    Subscription addView(Supplier<ServiceStats> view) {
        views.add(view);
        return () -> views.remove(view);
    }

    /** Returns the value of the oldest view, since all views have the same data; NaN if there is none any more. */
    double value(ServiceGauge gauge) {
        return views.stream().findFirst().map(view -> gauge.valueOf(view.get())).orElse(Double.NaN);
    }
}
