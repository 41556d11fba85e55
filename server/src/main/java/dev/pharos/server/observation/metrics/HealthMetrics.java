package dev.pharos.server.observation.metrics;

/** Metrics of the health endpoints {@code /health}, {@code /livez} and {@code /readyz}. */
public final class HealthMetrics extends MetricRegistry {
    public final Counter successes = counter("etcd_server_health_success", "Responses that the server is healthy.");
    public final Counter failures = counter("etcd_server_health_failures", "Responses that the server is not healthy.");
    public final LabelledMetric<Gauge> states =
            gauges("etcd_server_healthcheck", "1 if the check last succeeded.", "type", "name");
    public final LabelledMetric<Counter> checks =
            counters("etcd_server_healthchecks_total", "Checks made, by result.", "type", "name", "status");
}
