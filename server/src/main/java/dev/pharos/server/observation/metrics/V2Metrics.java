package dev.pharos.server.observation.metrics;

/** The metrics of the v2 store. The store counts by itself, so each of them reads its value from a source. */
public final class V2Metrics {

    private static final String PREFIX = "etcd_debugging_store_";

    public final LabelledMetric<Gauge> reads;
    public final LabelledMetric<Gauge> readsFailed;
    public final LabelledMetric<Gauge> writes;
    public final LabelledMetric<Gauge> writesFailed;
    public final Gauge expires;
    public final Gauge watchRequests;
    public final Gauge watchers;

    V2Metrics(MetricRegistry registry) {
        reads = byAction(registry, "reads_total", "Reads of v2 keys.", "get");
        readsFailed = byAction(registry, "reads_failed_total", "Failed reads of v2 keys.", "get");
        writes = byAction(registry, "writes_total", "Writes of v2 keys.", "set");
        writesFailed = byAction(registry, "writes_failed_total", "Rejected writes of v2 keys.", "set");
        expires = registry.sourcedCounters(PREFIX + "expires_total", "Expired v2 keys.")
                .with();
        watchRequests = registry.sourcedCounters(PREFIX + "watch_requests_total", "Requests for v2 watches.")
                .with();
        watchers = registry.gauge(PREFIX + "watchers", "Open v2 watches.");
    }

    private static LabelledMetric<Gauge> byAction(MetricRegistry registry, String name, String help, String first) {
        LabelledMetric<Gauge> counters = registry.sourcedCounters(PREFIX + name, help, "action");
        counters.with(first);
        return counters;
    }
}
