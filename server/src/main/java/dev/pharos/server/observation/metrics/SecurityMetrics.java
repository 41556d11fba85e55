package dev.pharos.server.observation.metrics;

/** Metrics of TLS and the audit log. etcd has none, so the names are our own. */
public final class SecurityMetrics {
    public final LabelledMetric<Gauge> certificateExpiry;
    public final LabelledMetric<Gauge> reloadFailed;
    public final LabelledMetric<Counter> rejectedConnections;

    public final LabelledMetric<Counter> lostAuditRecords;

    public final Counter shareRefusals;
    public final Counter refusals;
    public final LabelledMetric<Gauge> topTenants;

    SecurityMetrics(MetricRegistry registry) {
        topTenants = registry.gauges(
                "pharos_top_tenants",
                "The three users or addresses with the highest value of a measure on this member.",
                "measure",
                "tenant");
        refusals = registry.counter(
                "pharos_refusals_total", "Calls and watches refused by a quota, or for lack of space.");
        shareRefusals = registry.counter(
                "pharos_share_refusals_total", "Calls, watches and responses that their tenant had no memory for.");
        lostAuditRecords =
                registry.counters("pharos_audit_records_lost_total", "Audit records that were not written.", "file");
        certificateExpiry = registry.gauges(
                "pharos_tls_certificate_expiry_timestamp_seconds",
                "When the first certificate of a file expires, in seconds since 1970.",
                "for",
                "use");
        reloadFailed = registry.gauges("pharos_tls_reload_failed", "1 while changed TLS files can't be used.", "for");
        rejectedConnections = registry.counters(
                "pharos_tls_rejected_connections_total", "Failed handshakes and revoked connections.", "for");
    }
}
