package dev.pharos.server.observation.metrics;

import dev.pharos.server.observation.metrics.Histogram.Buckets;

/** Metrics of leases. */
public final class LeaseMetrics {
    public final Counter granted;
    public final Counter revoked;

    /** Renewals handled by this member as leader. */
    public final Counter renewed;

    public final Counter expired;

    /** The granted TTLs in seconds. */
    public final Histogram ttl;

    public final Gauge count;
    public final Gauge withoutKeys;

    LeaseMetrics(MetricRegistry registry) {
        count = registry.gauge("pharos_leases", "Leases that exist.");
        withoutKeys = registry.gauge("pharos_leases_without_keys", "Leases to which no key is attached.");
        granted = registry.counter("etcd_debugging_lease_granted_total", "Leases granted.");
        revoked = registry.counter("etcd_debugging_lease_revoked_total", "Leases revoked.");
        renewed = registry.counter("etcd_debugging_lease_renewed_total", "Renewals handled by this leader.");
        expired = registry.counter("etcd_debugging_server_lease_expired_total", "Leases expired.");
        ttl = registry.histogram(
                "etcd_debugging_lease_ttl_total", "TTLs of granted leases in seconds.", Buckets.exponential(1, 2, 24));
    }
}
