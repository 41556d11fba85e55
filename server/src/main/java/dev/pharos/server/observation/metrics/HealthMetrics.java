package dev.pharos.server.observation.metrics;

import dev.pharos.server.observation.metrics.RequestMetrics.CallOutcome;

/** Metrics of the health endpoints {@code /health}, {@code /livez} and {@code /readyz}. */
public final class HealthMetrics {
    /** Responses of {@code /health} with status 200. */
    public final Counter successes;

    /** Responses of {@code /health} with status 503. */
    public final Counter failures;

    private final LabelledMetric<Gauge> states;
    private final LabelledMetric<Counter> checks;

    /** The probe that a check belongs to. */
    public enum Probe {
        LIVEZ("livez"),
        READYZ("readyz");

        private final String label;

        Probe(String label) {
            this.label = label;
        }
    }

    HealthMetrics(MetricRegistry registry) {
        successes = registry.counter("etcd_server_health_success", "Responses that the server is healthy.");
        failures = registry.counter("etcd_server_health_failures", "Responses that the server is not healthy.");
        states = registry.gauges("etcd_server_healthcheck", "1 if the check last succeeded.", "type", "name");
        checks = registry.counters(
                "etcd_server_healthchecks_total", "Checks made, by result.", "type", "name", "status");
    }

    /** Records the result of a check. The name is that in the URL, such as {@code serializable_read}. */
    public void checked(Probe probe, String name, CallOutcome outcome) {
        boolean success = outcome == CallOutcome.SUCCESS;
        states.with(probe.label, name).set(success ? 1 : 0);
        checks.with(probe.label, name, success ? "success" : "error").increment();
    }
}
