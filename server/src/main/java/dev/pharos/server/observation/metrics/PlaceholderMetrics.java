package dev.pharos.server.observation.metrics;

import java.util.List;

/**
 * Registers etcd's metrics for features that this server doesn't have: the commit phases of etcd's storage engine,
 * and the gRPC proxy. They exist for dashboards and alerts, and stay empty.
 */
final class PlaceholderMetrics {
    private static final String UNUSED = "Always empty: this server doesn't have this feature.";

    private static final List<String> COMMIT_PHASES = List.of("rebalance", "spill", "write");

    private PlaceholderMetrics() {}

    static void register(MetricRegistry registry) {
        for (String phase : COMMIT_PHASES) {
            registry.histogram(
                    "etcd_debugging_disk_backend_commit_" + phase + "_duration_seconds", UNUSED, StandardBuckets.DISK);
        }
        registry.histogram("etcd_debugging_snap_save_marshalling_duration_seconds", UNUSED, StandardBuckets.DISK);
        registry.gauge("etcd_grpc_proxy_cache_hits_total", UNUSED);
        registry.gauge("etcd_grpc_proxy_cache_keys_total", UNUSED);
        registry.gauge("etcd_grpc_proxy_cache_misses_total", UNUSED);
        registry.counter("etcd_grpc_proxy_events_coalescing_total", UNUSED);
        registry.gauge("etcd_grpc_proxy_watchers_coalescing_total", UNUSED);
    }
}
