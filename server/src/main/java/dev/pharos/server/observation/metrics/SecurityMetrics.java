package dev.pharos.server.observation.metrics;

/** Metrics of TLS and the audit log. etcd has none, so the names are our own. */
public final class SecurityMetrics extends MetricRegistry {
    public final LabelledMetric<Gauge> certificateExpiry = gauges(
            "pharos_tls_certificate_expiry_timestamp_seconds",
            "Unix time of the earliest expiry among the certificates in a file.",
            "for",
            "use");
    public final LabelledMetric<Gauge> reloadFailed =
            gauges("pharos_tls_reload_failed", "1 while changed TLS files cannot be loaded.", "for");
    public final LabelledMetric<Counter> rejectedConnections =
            counters("pharos_tls_rejected_connections_total", "Failed handshakes and revoked connections.", "for");
    public final LabelledMetric<Counter> lostAuditRecords =
            counters("pharos_audit_records_lost_total", "Audit records that were not written.", "file");
    public final Counter shareRejections = counter(
            "pharos_share_rejections_total",
            "Calls, watches and responses rejected because their tenant exceeded its memory share.");
    public final Counter rejections =
            counter("pharos_rejections_total", "Calls and watches rejected because of a quota or lack of space.");
    public final LabelledMetric<Gauge> topTenants = gauges(
            "pharos_top_tenants",
            "The three users or addresses with the highest value of a measure on this member.",
            "measure",
            "tenant");
}
