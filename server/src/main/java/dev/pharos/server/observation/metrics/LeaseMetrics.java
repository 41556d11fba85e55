package dev.pharos.server.observation.metrics;

import dev.pharos.server.observation.metrics.Histogram.Buckets;

/** Metrics of leases. */
public final class LeaseMetrics extends MetricRegistry {
    public final Counter granted = counter("etcd_debugging_lease_granted_total", "Leases granted.");
    public final Counter revoked = counter("etcd_debugging_lease_revoked_total", "Leases revoked.");
    public final Counter renewed = counter("etcd_debugging_lease_renewed_total", "Renewals handled by this leader.");
    public final Counter expired = counter("etcd_debugging_server_lease_expired_total", "Leases expired.");
    public final Histogram ttl = histogram(
            "etcd_debugging_lease_ttl_total", "TTLs of granted leases in seconds.", Buckets.exponential(1, 2, 24));
    public final Gauge count = gauge("pharos_leases", "Leases that exist.");
    public final Gauge withoutKeys = gauge("pharos_leases_without_keys", "Leases to which no key is attached.");
}
