package dev.pharos.server.observation.metrics;

/** Metrics of the duration of requests and of their application to the store. */
public final class RequestMetrics extends MetricRegistry {
    private static final String API = "v3";

    /** Entries that took longer to apply than {@code --warning-apply-duration}. */
    public final Counter slowApply = counter("etcd_server_slow_apply_total", "Entries that took too long to apply.");

    private final LabelledMetric<Histogram> applyDurations = histograms(
            "etcd_server_apply_duration_seconds",
            "Time to apply a command, by type and result.",
            MEMORY_BUCKETS,
            "version",
            "op",
            "success");
    private final LabelledMetric<Histogram> rangeDurations = histograms(
            "etcd_server_range_duration_seconds", "Time to read a range, by result.", MEMORY_BUCKETS, "success");
    private final LabelledMetric<Histogram> requestDurations = histograms(
            "etcd_server_request_duration_seconds",
            "Time from request to response, by type and result.",
            DISK_BUCKETS,
            "type",
            "success");

    /** The durations of successful and of failed operations. Callers should keep the instance. */
    public record Times(Histogram success, Histogram failure) {}

    /** The time to apply a command, by its type: {@code Put}, {@code LeaseGrant} and so on. */
    public Times applyTimes(String type) {
        return new Times(applyDurations.with(API, type, "true"), applyDurations.with(API, type, "false"));
    }

    public Times rangeTimes() {
        return new Times(rangeDurations.with("true"), rangeDurations.with("false"));
    }

    /** The time from request to response, by type: {@code Range}, {@code ReadonlyTxn} or the type of the command. */
    public Times requestTimes(String type) {
        return new Times(requestDurations.with(type, "true"), requestDurations.with(type, "false"));
    }
}
