package dev.pharos.server.observation.metrics;

/** Metrics of watch streams and watchers, and of broken client streams. */
public final class WatchMetrics extends MetricRegistry {
    public final Gauge streams = gauge("etcd_debugging_mvcc_watch_stream_total", "Open watch streams.");
    public final Gauge watchers = gauge("etcd_debugging_mvcc_watcher_total", "Watchers.");
    public final Gauge slowWatchers =
            gauge("etcd_debugging_mvcc_slow_watcher_total", "Watchers that lag behind the current revision.");
    public final Gauge pendingEvents = gauge("etcd_debugging_mvcc_pending_events_total", "Events waiting to be sent.");
    public final Counter events = counter("etcd_debugging_mvcc_events_total", "Events sent to watchers.");

    final LabelledMetric<Counter> streamFailures =
            counters("etcd_network_server_stream_failures_total", "Broken client streams.", "Type", "API");
}
