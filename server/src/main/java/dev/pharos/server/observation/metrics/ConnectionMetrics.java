package dev.pharos.server.observation.metrics;

/** Metrics of incoming connections and their limits. etcd has no metrics for this, so the names are our own. */
public final class ConnectionMetrics {
    private final LabelledMetric<Gauge> open;
    private final LabelledMetric<Gauge> limits;
    private final LabelledMetric<Counter> refused;

    ConnectionMetrics(MetricRegistry registry) {
        open = registry.gauges("pharos_connections", "Open connections, by the kind of the remote side.", "from");
        limits = registry.gauges("pharos_connections_limit", "Limit of open connections.", "from");
        refused = registry.counters(
                "pharos_connections_refused_total", "Connections refused because of the limit.", "from");
    }

    /** The metrics of the connections from one kind of peer, such as clients. */
    public record ConnectionCounts(Gauge open, Gauge limit, Counter refused) {}

    public ConnectionCounts from(String from) {
        return new ConnectionCounts(open.with(from), limits.with(from), refused.with(from));
    }
}
