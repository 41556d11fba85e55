package dev.pharos.server.process.telemetry;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.pharos.formats.internal.RecipeKeys;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.api.console.page.RegistryCensus;
import dev.pharos.server.diagnostics.ServiceEvent;
import dev.pharos.server.diagnostics.ServiceJournal;
import dev.pharos.server.observation.metrics.RegistryMetrics;
import dev.pharos.server.observation.metrics.ServerMetrics;
import dev.pharos.server.observation.usage.TrafficMeter;
import dev.pharos.server.observation.usage.TrafficMeter.Window;
import dev.pharos.server.observation.usage.UsageTable;
import dev.pharos.server.observation.usage.UsageTable.Dimension;
import dev.pharos.server.observation.usage.UsageTable.Measure;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.Bytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** Counts services, links, locks and tenants at each scrape, and expiries when they are applied. Thread-safe. */
public final class RegistryMetricsRecorder {
    /** Scrapes are unauthenticated, so the result of a count is reused for this many times its duration. */
    private static final int PAUSE_FACTOR = 10;

    private static final int TOP_TENANTS = 3;

    private final ServerMetrics all;
    private final RegistryMetrics metrics;
    private final List<DiscoveryKeys> layouts;

    private final ReentrantLock counting = new ReentrantLock();

    /** Guarded by {@link #counting}, like the next field. Error Prone can't verify that through tryLock and lambdas. */
    private final List<RegistryCensus> censuses;

    private long nextCountNanos = System.nanoTime();

    /** False while the log is replayed at startup, because those expiries were already counted. */
    private volatile boolean isStarted;

    public RegistryMetricsRecorder(ServerMetrics metrics, ServiceJournal journal, List<DiscoveryKeys> layouts) {
        this.all = metrics;
        this.metrics = metrics.registry();
        this.layouts = layouts;
        this.censuses = layouts.stream()
                .map(layout -> new RegistryCensus(layout, journal))
                .toList();
    }

    public void start(MemberContext member, TrafficMeter traffic) {
        isStarted = true;
        all.beforeScrape(() -> {
            // A scrape that waited would block a thread that long reads need.
            if (counting.tryLock()) {
                try {
                    count(member, traffic);
                } finally {
                    counting.unlock();
                }
            }
        });
    }

    /** Called on the apply thread. */
    public void onEvent(ServiceEvent event) {
        if (isStarted
                && event.cause() == ServiceEvent.Cause.EXPIRED
                && layouts.stream().anyMatch(layout -> layout.root().equals(event.registry()))) {
            metrics.expiries.with(event.registry(), event.service()).increment();
        }
    }

    private void count(MemberContext member, TrafficMeter traffic) {
        long startNanos = System.nanoTime();
        if (startNanos - nextCountNanos < 0) {
            return;
        }
        ReadView view = member.store().view();
        metrics.instances.replaceAll(instances -> metrics.available.replaceAll(available -> {
            for (RegistryCensus census : censuses) {
                census.count(view).forEach((name, service) -> {
                    available.with(census.root(), name).add(service.available());
                    service.byStatus()
                            .forEach((status, count) ->
                                    instances.with(census.root(), name, status).add(count));
                    // Prometheus sees no increase in a counter that appears with the value 1.
                    metrics.expiries.with(census.root(), name);
                });
            }
        }));
        metrics.reachable.replaceAll(reachable -> censuses.forEach(census -> census.reachable()
                .forEach((name, count) -> reachable.with(census.root(), name).add(count))));
        recordTopTenants(
                traffic.sum(Window.MINUTE),
                traffic.sum(Window.HOUR),
                member.applied().leases());
        metrics.links.replaceAll(links -> RegistryCensus.links(view)
                .forEach(link ->
                        links.with(link.site(), link.prefix()).set(link.state() == SiteLink.State.CURRENT ? 1 : 0)));
        countLocks(member.applied().leases());
        nextCountNanos = startNanos + PAUSE_FACTOR * (System.nanoTime() - startNanos);
    }

    private void recordTopTenants(UsageTable minute, UsageTable hour, LeaseStore leases) {
        Map<String, Long> unusedLeases = new HashMap<>();
        leases.countsByOwner().stream()
                .filter(count -> !count.owner().equals(Tenant.SERVER))
                .forEach(count -> unusedLeases.put(
                        labelOf(
                                count.owner().kind() == Tenant.Kind.USER,
                                count.owner().name()),
                        (long) count.withoutKeys()));
        Map<String, Map<String, Long>> measures = Map.of(
                "bytes_written_1m", byTenant(minute, Measure.BYTES_WRITTEN),
                "bytes_written_1h", byTenant(hour, Measure.BYTES_WRITTEN),
                "writes_1m", byTenant(minute, Measure.WRITES),
                "writes_1h", byTenant(hour, Measure.WRITES),
                "rejected_1m", byTenant(minute, Measure.REJECTED),
                "leases_without_keys", unusedLeases);
        all.security()
                .topTenants
                .replaceAll(top -> measures.forEach((measure, amounts) -> amounts.entrySet().stream()
                        .filter(tenant -> tenant.getValue() > 0)
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(TOP_TENANTS)
                        .forEach(tenant -> top.with(measure, tenant.getKey()).set(tenant.getValue()))));
    }

    /** With authentication, the tenants are the users. Without it, they are the addresses. */
    private static Map<String, Long> byTenant(UsageTable table, Measure measure) {
        boolean hasUsers = table.rows(Dimension.USER).values().stream().anyMatch(row -> row.get(measure) > 0);
        Map<String, Long> amounts = new HashMap<>();
        table.rows(hasUsers ? Dimension.USER : Dimension.ADDRESS)
                .forEach((name, row) -> amounts.put(labelOf(hasUsers, name), row.get(measure)));
        return amounts;
    }

    private static String labelOf(boolean isUser, String name) {
        return (isUser ? "user " : "address ")
                + name.substring(0, Math.min(name.length(), RegistryCensus.MAX_NAME_CHARS));
    }

    /** A contender's key is the name of its lock, a slash and its lease. Idle workers of queues wait in {@code /w/}. */
    private void countLocks(LeaseStore leases) {
        Multiset<String> contenders = HashMultiset.create();
        for (long lease : leases.unsortedIds()) {
            for (Bytes key : leases.unsortedKeysOf(lease)) {
                String text = key.toUtf8();
                int slash = text.lastIndexOf('/');
                if (RecipeKeys.isContender(text, lease) && !text.startsWith("/w/", slash - 2)) {
                    contenders.add(text.substring(0, slash));
                }
            }
        }
        metrics.locks.set(contenders.elementSet().size());
        metrics.waiters.set(contenders.size() - (long) contenders.elementSet().size());
        metrics.longestQueue.set(contenders.entrySet().stream()
                .mapToInt(lock -> lock.getCount() - 1)
                .max()
                .orElse(0));
    }
}
