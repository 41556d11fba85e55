package dev.pharos.server.observation.metrics;

/** Metrics of watch streams and watchers, and of broken client streams. */
public final class WatchMetrics {
    public final Gauge streams;
    public final Gauge watchers;

    /** Watchers that lag behind the current revision. */
    public final Gauge slowWatchers;

    public final Gauge pendingEvents;
    public final Counter events;

    /** Time to send one batch of events to a stream, in seconds like the next three. */
    final Histogram sendEvents;

    /** The same, divided by the number of events in the batch. */
    final Histogram sendPerEvent;

    /** Responses to the creation and cancellation of watchers. */
    final Histogram sendControl;

    final Histogram sendProgress;

    /** Labelled with the direction and the API. */
    private final LabelledMetric<Counter> streamFailures;

    /** The direction in which a stream broke. */
    enum Direction {
        SEND("send"),
        RECEIVE("receive");

        private final String label;

        Direction(String label) {
            this.label = label;
        }
    }

    /** The API of a broken stream. */
    enum StreamApi {
        WATCH("watch"),
        LEASE_KEEP_ALIVE("lease-keepalive");

        private final String label;

        StreamApi(String label) {
            this.label = label;
        }
    }

    WatchMetrics(MetricRegistry registry) {
        streams = registry.gauge("etcd_debugging_mvcc_watch_stream_total", "Open watch streams.");
        watchers = registry.gauge("etcd_debugging_mvcc_watcher_total", "Watchers.");
        slowWatchers = registry.gauge(
                "etcd_debugging_mvcc_slow_watcher_total", "Watchers that lag behind the current revision.");
        pendingEvents = registry.gauge("etcd_debugging_mvcc_pending_events_total", "Events waiting to be sent.");
        events = registry.counter("etcd_debugging_mvcc_events_total", "Events sent to watchers.");
        sendEvents = registry.histogram(
                "etcd_debugging_server_watch_send_loop_watch_stream_duration_seconds",
                "Time to send a batch of events.",
                StandardBuckets.DISK);
        sendPerEvent = registry.histogram(
                "etcd_debugging_server_watch_send_loop_watch_stream_duration_per_event_seconds",
                "Time to send a batch of events, per event.",
                StandardBuckets.DISK);
        sendControl = registry.histogram(
                "etcd_debugging_server_watch_send_loop_control_stream_duration_seconds",
                "Time to send the response to a creation or cancellation.",
                StandardBuckets.DISK);
        sendProgress = registry.histogram(
                "etcd_debugging_server_watch_send_loop_progress_duration_seconds",
                "Time to send a progress notification.",
                StandardBuckets.DISK);
        streamFailures =
                registry.counters("etcd_network_server_stream_failures_total", "Broken client streams.", "Type", "API");
    }

    void streamFailed(Direction direction, StreamApi api) {
        streamFailures.with(direction.label, api.label).increment();
    }
}
