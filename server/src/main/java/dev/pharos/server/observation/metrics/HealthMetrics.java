package dev.pharos.server.observation.metrics;

/** Metrics of the health endpoints {@code /health}, {@code /livez} and {@code /readyz}. */
public final class HealthMetrics extends MetricRegistry {
    public final Counter successes = counter("etcd_server_health_success", "Successful /health checks.");
    public final Counter failures = counter("etcd_server_health_failures", "Failed /health checks.");
    public final LabelledMetric<Gauge> states =
            gauges("etcd_server_healthcheck", "1 if the last run of the check succeeded.", "type", "name");
    public final LabelledMetric<Counter> checks =
            counters("etcd_server_healthchecks_total", "Health checks, by result.", "type", "name", "status");
}
