package dev.pharos.server.observation.metrics;

/** The metrics of the v2 store. The store has its own counters, so each metric reads its value from a source. */
public final class V2Metrics extends MetricRegistry {

    private static final String PREFIX = "etcd_debugging_store_";

    public final LabelledMetric<Gauge> reads = byAction("reads_total", "Reads of v2 keys.", "get");
    public final LabelledMetric<Gauge> readsFailed = byAction("reads_failed_total", "Failed reads of v2 keys.", "get");
    public final LabelledMetric<Gauge> writes = byAction("writes_total", "Writes of v2 keys.", "set");
    public final LabelledMetric<Gauge> writesFailed =
            byAction("writes_failed_total", "Rejected writes of v2 keys.", "set");
    public final Gauge expires =
            sourcedCounters(PREFIX + "expires_total", "Expired v2 keys.").with();
    public final Gauge watchRequests = sourcedCounters(PREFIX + "watch_requests_total", "Requests for v2 watches.")
            .with();
    public final Gauge watchers = gauge(PREFIX + "watchers", "Open v2 watches.");

    private LabelledMetric<Gauge> byAction(String name, String help, String first) {
        LabelledMetric<Gauge> counters = sourcedCounters(PREFIX + name, help, "action");
        counters.with(first);
        return counters;
    }
}
