package dev.pharos.server.observation.metrics;

/** Metrics of incoming connections and their limits. etcd has no metrics for this, so the names are our own. */
public final class ConnectionMetrics extends MetricRegistry {
    private final LabelledMetric<Gauge> open =
            gauges("pharos_connections", "Open connections, by the kind of remote endpoint.", "from");
    private final LabelledMetric<Gauge> limits =
            gauges("pharos_connections_limit", "Limit of open connections.", "from");
    private final LabelledMetric<Counter> rejected =
            counters("pharos_connections_rejected_total", "Connections rejected because of the limit.", "from");

    /** The metrics of the connections from one kind of peer, such as clients. */
    public record ConnectionCounts(Gauge open, Gauge limit, Counter rejected) {}

    public ConnectionCounts from(String from) {
        return new ConnectionCounts(open.with(from), limits.with(from), rejected.with(from));
    }
}
