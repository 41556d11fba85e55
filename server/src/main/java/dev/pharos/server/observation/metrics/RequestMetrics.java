package dev.pharos.server.observation.metrics;

/** Metrics of the duration of requests and of their application to the store. */
public final class RequestMetrics {
    private static final String API = "v3";

    /** Entries that took longer to apply than {@code --warning-apply-duration}. */
    public final Counter slowApply;

    private final LabelledMetric<Histogram> applyDurations;
    private final LabelledMetric<Histogram> rangeDurations;
    private final LabelledMetric<Histogram> requestDurations;

    RequestMetrics(MetricRegistry registry) {
        slowApply = registry.counter("etcd_server_slow_apply_total", "Entries that took too long to apply.");
        applyDurations = registry.histograms(
                "etcd_server_apply_duration_seconds",
                "Time to apply a command, by type and result.",
                StandardBuckets.MEMORY,
                "version",
                "op",
                "success");
        rangeDurations = registry.histograms(
                "etcd_server_range_duration_seconds",
                "Time to read a range, by result.",
                StandardBuckets.MEMORY,
                "success");
        requestDurations = registry.histograms(
                "etcd_server_request_duration_seconds",
                "Time from request to response, by type and result.",
                StandardBuckets.DISK,
                "type",
                "success");
    }

    /** The durations of successful and of failed operations. Callers should keep the instance. */
    public record Times(Histogram success, Histogram failure) {}

    /** The time to apply a command, by its type: {@code Put}, {@code LeaseGrant} and so on. */
    public Times applyTimes(String type) {
        return new Times(
                applyDurations.with(API, type, CallOutcome.SUCCESS.label()),
                applyDurations.with(API, type, CallOutcome.FAILURE.label()));
    }

    public Times rangeTimes() {
        return new Times(
                rangeDurations.with(CallOutcome.SUCCESS.label()), rangeDurations.with(CallOutcome.FAILURE.label()));
    }

    /** The time from request to response, by type: {@code Range}, {@code ReadonlyTxn} or the type of the command. */
    public Times requestTimes(String type) {
        return new Times(
                requestDurations.with(type, CallOutcome.SUCCESS.label()),
                requestDurations.with(type, CallOutcome.FAILURE.label()));
    }

    /** Success or failure of an operation, for metrics that don't distinguish more. */
    public enum CallOutcome {
        SUCCESS,
        FAILURE;

        /** The value of the label {@code success}. */
        String label() {
            return this == SUCCESS ? "true" : "false";
        }
    }
}
