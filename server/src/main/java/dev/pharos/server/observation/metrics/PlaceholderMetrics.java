package dev.pharos.server.observation.metrics;

import java.util.List;

/** The metrics of etcd that this server doesn't record. They exist for dashboards and alerts, and stay empty. */
final class PlaceholderMetrics extends MetricRegistry {
    private static final String UNUSED = "Always empty: Pharos does not have this feature.";

    PlaceholderMetrics() {
        for (String phase : List.of("rebalance", "spill", "write")) {
            histogram("etcd_debugging_disk_backend_commit_" + phase + "_duration_seconds", UNUSED, DISK_BUCKETS);
        }
        histogram("etcd_debugging_snap_save_marshalling_duration_seconds", UNUSED, DISK_BUCKETS);
        gauge("etcd_grpc_proxy_cache_hits_total", UNUSED);
        gauge("etcd_grpc_proxy_cache_keys_total", UNUSED);
        gauge("etcd_grpc_proxy_cache_misses_total", UNUSED);
        counter("etcd_grpc_proxy_events_coalescing_total", UNUSED);
        gauge("etcd_grpc_proxy_watchers_coalescing_total", UNUSED);
        histogram("etcd_disk_wal_write_duration_seconds", "Time to write to the log.", DISK_BUCKETS);
        gauge("etcd_disk_wal_write_bytes_total", "Bytes written to the log.");
        histogram("etcd_snap_db_fsync_duration_seconds", "Time to sync a received snapshot to disk.", DISK_BUCKETS);
        histogram(
                "etcd_snap_db_save_total_duration_seconds",
                "Time to receive a snapshot and sync it to disk.",
                TRANSFER_BUCKETS);
        gauge("etcd_mvcc_db_open_read_transactions", "Open read transactions.");
        histogram(
                "etcd_debugging_server_watch_send_loop_watch_stream_duration_seconds",
                "Time to send a batch of events.",
                DISK_BUCKETS);
        histogram(
                "etcd_debugging_server_watch_send_loop_watch_stream_duration_per_event_seconds",
                "Time to send a batch of events, per event.",
                DISK_BUCKETS);
        histogram(
                "etcd_debugging_server_watch_send_loop_control_stream_duration_seconds",
                "Time to send the response to a creation or cancellation.",
                DISK_BUCKETS);
        histogram(
                "etcd_debugging_server_watch_send_loop_progress_duration_seconds",
                "Time to send a progress notification.",
                DISK_BUCKETS);
    }
}
