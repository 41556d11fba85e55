package dev.pharos.server.observation.metrics;

/** Metrics of what applications keep in the store: services, links and locks. All members have the same values. */
public final class RegistryMetrics {
    public final LabelledMetric<Gauge> instances;
    public final LabelledMetric<Gauge> available;
    public final LabelledMetric<Gauge> reachable;
    public final LabelledMetric<Counter> expiries;
    public final LabelledMetric<Gauge> links;
    public final Gauge locks;
    public final Gauge waiters;
    public final Gauge longestQueue;

    RegistryMetrics(MetricRegistry registry) {
        instances = registry.gauges(
                "pharos_registry_instances", "Instances by their status.", "folder", "service", "status");
        available = registry.gauges(
                "pharos_registry_available_instances",
                "Instances that take calls; 0 for 15 minutes after the last one has left.",
                "folder",
                "service");
        reachable = registry.gauges(
                "pharos_registry_reachable_instances",
                "Instances that can take calls, including those in the sites that a service fails over to.",
                "folder",
                "service");
        expiries = registry.counters(
                "pharos_registry_expiries_total", "Instances whose lease has expired.", "folder", "service");
        links = registry.gauges("pharos_link_current", "1 if the copy from another site is current.", "site", "prefix");
        locks = registry.gauge("pharos_locks", "Locks and elections that have a holder.");
        waiters = registry.gauge("pharos_lock_waiters", "Contenders behind the first, in all locks and elections.");
        longestQueue =
                registry.gauge("pharos_lock_longest_queue", "Contenders behind the first, in the longest queue.");
    }
}
