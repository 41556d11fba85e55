package dev.pharos.server.observation.metrics;

/** Metrics of what applications keep in the store: services, links and locks. All members have the same values. */
public final class RegistryMetrics extends MetricRegistry {
    public final LabelledMetric<Gauge> instances =
            gauges("pharos_registry_instances", "Registered instances, by status.", "registry", "service", "status");
    public final LabelledMetric<Gauge> available = gauges(
            "pharos_registry_available_instances",
            "Instances that accept calls. Reported as 0 for 15 minutes after the last instance has left.",
            "registry",
            "service");
    public final LabelledMetric<Gauge> reachable = gauges(
            "pharos_registry_reachable_instances",
            "Instances that accept calls, in this site and in the failover sites of the service.",
            "registry",
            "service");
    public final LabelledMetric<Counter> expiries =
            counters("pharos_registry_expiries_total", "Instances whose lease has expired.", "registry", "service");
    public final LabelledMetric<Gauge> links =
            gauges("pharos_link_current", "1 if the copy from another site is up to date.", "site", "prefix");
    public final Gauge locks = gauge("pharos_locks", "Locks and elections that have a holder.");
    public final Gauge waiters = gauge("pharos_lock_waiters", "Waiters of all locks and elections.");
    public final Gauge longestQueue = gauge("pharos_lock_longest_queue", "Most waiters of any one lock or election.");
}
