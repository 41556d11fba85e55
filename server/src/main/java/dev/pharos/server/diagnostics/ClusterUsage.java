package dev.pharos.server.diagnostics;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.collect.Maps;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.lease.LeaseStore.LeaseCount;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.EventHistory;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.kvstore.watch.WatchHub.OpenWatches;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.observation.usage.TrafficMeter;
import dev.pharos.server.observation.usage.TrafficMeter.Window;
import dev.pharos.server.observation.usage.Usage;
import dev.pharos.server.observation.usage.UsageTable;
import dev.pharos.server.observation.usage.UsageTable.Dimension;
import dev.pharos.server.observation.usage.UsageTable.Measure;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Adds up the usage of all members, and serves this member's usage to its peers. Thread-safe. */
public final class ClusterUsage implements RequestHandler, AutoCloseable {
    private static final int MAX_NAMES = 4096;
    private static final int REPORTED_NAMES = 200;
    private static final Duration STORE_WAIT = Duration.ofMillis(500);
    private static final long PEER_WAIT_SECONDS = 3;

    private final MemberContext member;
    private final TrafficMeter traffic;
    private final WatchHub hub;
    private final TenantQuotas quotas;
    private final PeerClient peers;
    private final Executor workers;
    private final StoredUsage stored;

    /** The reports in progress, which concurrent callers share. */
    @GuardedBy("this")
    private final Map<Window, CompletableFuture<UsageTable>> reports = new EnumMap<>(Window.class);

    /**
     * The usage of the cluster.
     *
     * @param missing the members whose traffic and watches aren't included
     * @param isCounting whether the sizes in the store are missing or old, because they are still being counted
     */
    public record Sum(UsageTable table, List<ClusterMember> missing, boolean isCounting) {}

    /** @param workers for work that would block an event loop */
    public ClusterUsage(
            MemberContext member,
            TrafficMeter traffic,
            WatchHub hub,
            TenantQuotas quotas,
            PeerClient peers,
            Executor workers) {
        this.member = member;
        this.traffic = traffic;
        this.hub = hub;
        this.quotas = quotas;
        this.peers = peers;
        this.workers = workers;
        this.stored = new StoredUsage(member::store);
    }

    /** Returns the local usage: this member's traffic, its watches, and the addresses that got leases from it. */
    private synchronized CompletableFuture<UsageTable> report(Window window) {
        return reports.compute(
                window,
                (same, last) -> last != null && !last.isDone()
                        ? last
                        : hub.listWatches().thenApplyAsync(watches -> report(window, watches), workers));
    }

    private UsageTable report(Window window, List<OpenWatches> watches) {
        UsageTable table = traffic.sum(window);
        Usage oneWatch = Usage.of(Measure.WATCHES, 1);
        for (OpenWatches stream : watches) {
            if (!stream.keys().isEmpty()) {
                Tenant tenant = stream.tenant();
                String user = tenant.kind() == Tenant.Kind.USER ? tenant.name() : "";
                table.addToClient(
                        user,
                        stream.address(),
                        Usage.of(Measure.WATCHES, stream.keys().size()));
                stream.keys().forEach(key -> table.addToKey(key.toByteString(), oneWatch));
            }
        }
        addLeases(table, Dimension.ADDRESS, owner -> owner.kind() != Tenant.Kind.USER);
        return table.heaviest(REPORTED_NAMES);
    }

    private void addLeases(UsageTable table, Dimension dimension, Predicate<Tenant> isIncluded) {
        for (LeaseCount count : member.applied().leases().countsByOwner()) {
            if (isIncluded.test(count.owner()) && !count.owner().equals(Tenant.SERVER)) {
                Usage row = Usage.of(Measure.LEASES, count.leases());
                row.set(Measure.UNUSED_LEASES, count.withoutKeys());
                table.add(dimension, count.owner().name(), row);
            }
        }
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        Window window = exchange.head().path().endsWith(Window.HOUR.label()) ? Window.HOUR : Window.MINUTE;
        detach(report(window)
                .thenApply(table -> CompleteHttpResponse.json(200, toJson(table)))
                .exceptionally(stopping -> CompleteHttpResponse.empty(503))
                .thenAccept(exchange::respond));
        return ExchangeListener.IGNORING;
    }

    private static String toJson(UsageTable table) {
        Map<Dimension, Map<String, long[]>> rows = new EnumMap<>(Dimension.class);
        for (Dimension dimension : Dimension.values()) {
            rows.put(dimension, new HashMap<>(Maps.transformValues(table.rows(dimension), Usage::toArray)));
        }
        return new Gson().toJson(rows);
    }

    private static UsageTable fromJson(String json) {
        UsageTable table = new UsageTable(MAX_NAMES);
        Map<String, Map<String, long[]>> rows =
                new Gson().fromJson(json, new TypeToken<Map<String, Map<String, long[]>>>() {});
        for (Dimension dimension : Dimension.values()) {
            rows.getOrDefault(dimension.name(), Map.of())
                    .forEach((name, row) -> table.add(dimension, name, new Usage(row)));
        }
        return table;
    }

    /** Asks the reachable members for their traffic, watches and leases, with a timeout of a few seconds. */
    public Sum sumOfMembers(Window window, ClusterSnapshot cluster) {
        Map<ClusterMember, CompletableFuture<Optional<UsageTable>>> responses = new LinkedHashMap<>();
        for (ClusterMember each : member.applied().cluster().state().sorted()) {
            responses.put(
                    each,
                    cluster.unreachable().contains(each.id())
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : requestUsage(each, window)
                                    .handle((table, failure) -> Optional.ofNullable(table))
                                    .completeOnTimeout(Optional.empty(), PEER_WAIT_SECONDS, TimeUnit.SECONDS));
        }
        UsageTable table = new UsageTable(MAX_NAMES);
        List<ClusterMember> missing = new ArrayList<>();
        responses.forEach((each, response) -> response.join().ifPresentOrElse(table::addAll, () -> missing.add(each)));
        addLeases(table, Dimension.USER, owner -> owner.kind() == Tenant.Kind.USER);
        return new Sum(table, missing, false);
    }

    private CompletableFuture<UsageTable> requestUsage(ClusterMember each, Window window) {
        return each.id() == member.memberId()
                ? report(window)
                : peers.usage(each, window.label()).thenApply(ClusterUsage::fromJson);
    }

    /** Adds the sizes in the store. A user is charged for the keys that it may write, unless it may write all keys. */
    public Sum withStore(Sum sum) throws InterruptedException {
        Optional<UsageTable> current = stored.get(STORE_WAIT);
        UsageTable sizes = current.or(stored::last).orElseGet(() -> new UsageTable(MAX_NAMES));
        sum.table().addAll(sizes);
        AuthState auth = member.auth();
        if (auth.isEnabled()) {
            Map<KeyRange, Long> topLevel = historyOf(sizes, Dimension.TOP_PREFIX);
            Map<KeyRange, Long> parts = historyOf(sizes, Dimension.PART);
            for (String user : auth.userNames()) {
                Usage row = new Usage();
                auth.permissionsOf(user).writableRanges().stream()
                        .filter(range -> !range.isAll())
                        .forEach(range -> addSizes(range, topLevel, parts, row));
                sum.table().add(Dimension.USER, user, row);
            }
        }
        return new Sum(sum.table(), sum.missing(), current.isEmpty());
    }

    private static Map<KeyRange, Long> historyOf(UsageTable sizes, Dimension dimension) {
        Map<KeyRange, Long> history = new HashMap<>();
        UsageTable.sorted(sizes.rows(dimension), row -> (double) row.get(Measure.HISTORY_BYTES)).stream()
                .limit(REPORTED_NAMES)
                .filter(row -> !row.getKey().isEmpty())
                .forEach(row -> history.put(
                        KeyRange.prefix(Bytes.copyOf(row.getKey().getBytes(ISO_8859_1))),
                        row.getValue().get(Measure.HISTORY_BYTES)));
        return history;
    }

    private void addSizes(KeyRange range, Map<KeyRange, Long> topLevel, Map<KeyRange, Long> parts, Usage row) {
        ReadView view = member.store().view();
        row.add(Measure.KEYS, view.count(range));
        row.add(Measure.LIVE_BYTES, view.pairBytes(range, 0));
        row.add(Measure.HISTORY_BYTES, Math.max(sumWithin(range, topLevel), sumWithin(range, parts)));
    }

    private static long sumWithin(KeyRange range, Map<KeyRange, Long> history) {
        return history.entrySet().stream()
                .filter(prefix -> range.covers(prefix.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** Returns the quotas with their usage. Watches are counted on this member only. */
    public List<TenantQuotas.QuotaUsage> quotas() {
        List<TenantQuotas.QuotaUsage> standings = new ArrayList<>();
        for (TenantQuotas.QuotaUsage standing : quotas.list()) {
            Map<Quota.Limit, Long> used = new HashMap<>(standing.used());
            if (standing.quota().limits().containsKey(Quota.Limit.WATCHES)) {
                used.put(Quota.Limit.WATCHES, (long)
                        hub.countWatches(standing.quota().subject()).join());
            }
            standings.add(new TenantQuotas.QuotaUsage(standing.quota(), used));
        }
        return standings;
    }

    @Override
    public void close() {
        stored.close();
    }

    /** Returns the rows of prefixes by their names as text. */
    public static Map<String, Usage> prefixes(UsageTable table, List<Dimension> dimensions) {
        Map<String, Usage> rows = new HashMap<>();
        dimensions.forEach(dimension -> table.rows(dimension)
                .forEach((name, row) -> rows.put(KeyText.encode(Bytes.copyOf(name.getBytes(ISO_8859_1))), row)));
        return rows;
    }

    /**
     * Counts what the store holds for each prefix, on demand. The first count reads the whole history,
     * and later ones only what is new, until the next compaction. Thread-safe.
     *
     * <p>The history of a prefix is what was written since the compaction and isn't live. That leaves out at most one
     * older version of each key.
     */
    private static final class StoredUsage implements AutoCloseable {
        private static final int MAX_NAMES = 2048;
        private static final int PAGE_EVENTS = 4096;
        private static final long PAGE_BYTES = 1 << 20;

        /** Between two counts, the thread pauses this many times as long as it took to visit all keys. */
        private static final int PAUSE_FACTOR = 20;

        private final Supplier<MvccStore> stores;
        private final ExecutorService thread =
                Executors.newSingleThreadExecutor(new DefaultThreadFactory("usage", true));

        @GuardedBy("this")
        private CompletableFuture<UsageTable> count = CompletableFuture.completedFuture(new UsageTable(MAX_NAMES));

        private volatile Optional<UsageTable> lastResult = Optional.empty();
        private volatile long nextCountNanos = System.nanoTime();

        /** The records of some revisions after a compaction. Owned by the thread, like the next two fields. */
        private UsageTable written = new UsageTable(MAX_NAMES);

        private long compactRevision;
        private long readThrough;

        StoredUsage(Supplier<MvccStore> stores) {
            this.stores = stores;
        }

        /** Returns a current table, which the caller must not change; empty if counting takes longer. */
        Optional<UsageTable> get(Duration wait) throws InterruptedException {
            try {
                return Optional.of(currentCount().get(wait.toNanos(), TimeUnit.NANOSECONDS));
            } catch (TimeoutException | ExecutionException laterOrAfterCompaction) {
                return Optional.empty();
            }
        }

        /** Returns the result of the last count, however old. */
        Optional<UsageTable> last() {
            return lastResult;
        }

        private synchronized CompletableFuture<UsageTable> currentCount() {
            if (count.isCompletedExceptionally() || (count.isDone() && System.nanoTime() - nextCountNanos >= 0)) {
                count = CompletableFuture.supplyAsync(this::count, thread);
            }
            return count;
        }

        private UsageTable count() {
            MvccStore store = stores.get();
            readHistory(store);
            long startNanos = System.nanoTime();
            ReadView view = store.view();
            readHistory(store);
            UsageTable table = new UsageTable(MAX_NAMES);
            table.addAll(written);
            IndexCursor keys = view.cursor(KeyRange.all());
            Usage row = Usage.of(Measure.KEYS, 1);
            while (keys.nextLive()) {
                row.set(Measure.LIVE_BYTES, keys.pairBytes());
                row.set(Measure.HISTORY_BYTES, keys.modifiedRevision() > compactRevision ? -keys.pairBytes() : 0);
                table.addToKey(keys.key().toByteString(), row);
            }
            nextCountNanos = startNanos + PAUSE_FACTOR * (System.nanoTime() - startNanos);
            lastResult = Optional.of(table);
            return table;
        }

        private void readHistory(MvccStore store) {
            if (store.compactRevision() != compactRevision) {
                compactRevision = store.compactRevision();
                readThrough = compactRevision;
                written = new UsageTable(MAX_NAMES);
            }
            Usage row = new Usage();
            for (long end = store.revision(); readThrough < end && !thread.isShutdown(); ) {
                EventHistory.Page page = store.read(readThrough + 1, PAGE_EVENTS, PAGE_BYTES);
                for (Event event : page.events()) {
                    row.set(
                            Measure.HISTORY_BYTES,
                            EncodedKeyValue.sizeInResponse(event.kv().encoded().length()));
                    written.addToKey(event.key().toByteString(), row);
                }
                readThrough = page.throughRevision();
            }
        }

        @Override
        public void close() {
            thread.shutdownNow();
        }
    }
}
