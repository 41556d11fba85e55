package dev.pharos.server.diagnostics;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.collect.Maps;
import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.lease.LeaseCount;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.kvstore.watch.protocol.OpenWatches;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Adds up the usage of all members, and serves that of this member to the others. Thread-safe. */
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

    /** The reports that are being made. Those who ask meanwhile share them. Guarded by {@code this}. */
    private final Map<Window, CompletableFuture<UsageTable>> reports = new EnumMap<>(Window.class);

    /**
     * The usage of the cluster.
     *
     * @param missing the members whose traffic and watches aren't included
     * @param isCounting whether the sizes in the store are missing or old, because they are still being counted
     */
    public record Sum(UsageTable table, List<ClusterMember> missing, boolean isCounting) {}

    /** @param workers for work that would hold up an event loop */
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

    /** Returns what only this member knows: its traffic, its watches, and the addresses that got leases from it. */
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
                table.addToClient(
                        stream.tenant().kind() == Tenant.Kind.USER
                                ? stream.tenant().name()
                                : "",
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
        Future<?> unused = report(window)
                .thenApply(table -> CompleteHttpResponse.json(200, toJson(table)))
                .exceptionally(stopping -> CompleteHttpResponse.empty(503))
                .thenAccept(exchange::respond);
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

    /**
     * Asks all members for their traffic, watches and leases, and waits for some seconds at most.
     *
     * @param isReachable the others aren't asked
     */
    public Sum sumOfMembers(Window window, ClusterSnapshot cluster) {
        Predicate<ClusterMember> isReachable = other -> !cluster.unreachable().contains(other.id());
        Map<ClusterMember, CompletableFuture<Optional<UsageTable>>> answers = new LinkedHashMap<>();
        for (ClusterMember each : member.applied().cluster().state().sorted()) {
            answers.put(
                    each,
                    !isReachable.test(each)
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : ask(each, window)
                                    .handle((table, failure) -> Optional.ofNullable(table))
                                    .completeOnTimeout(Optional.empty(), PEER_WAIT_SECONDS, TimeUnit.SECONDS));
        }
        UsageTable table = new UsageTable(MAX_NAMES);
        List<ClusterMember> missing = new ArrayList<>();
        answers.forEach((each, answer) -> answer.join().ifPresentOrElse(table::addAll, () -> missing.add(each)));
        addLeases(table, Dimension.USER, owner -> owner.kind() == Tenant.Kind.USER);
        return new Sum(table, missing, false);
    }

    private CompletableFuture<UsageTable> ask(ClusterMember each, Window window) {
        return each.id() == member.memberId()
                ? report(window)
                : peers.usage(each, window.label()).thenApply(ClusterUsage::fromJson);
    }

    /** Adds what the store holds. A user has the keys that it may write, unless it may write all. */
    public Sum withStore(Sum sum) throws InterruptedException {
        Optional<UsageTable> current = stored.get(STORE_WAIT);
        UsageTable sizes = current.or(stored::last).orElseGet(() -> new UsageTable(MAX_NAMES));
        sum.table().addAll(sizes);
        AuthState auth = member.auth();
        if (auth.isEnabled()) {
            Map<KeyRange, Long> folders = historyOf(sizes, Dimension.FOLDER);
            Map<KeyRange, Long> parts = historyOf(sizes, Dimension.PART);
            for (String user : auth.userNames()) {
                Usage row = new Usage();
                auth.permissionsOf(user).writableRanges().stream()
                        .filter(range -> !range.isAll())
                        .forEach(range -> addSizes(range, folders, parts, row));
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

    private void addSizes(KeyRange range, Map<KeyRange, Long> folders, Map<KeyRange, Long> parts, Usage row) {
        ReadView view = member.store().view();
        row.add(Measure.KEYS, view.count(range));
        row.add(Measure.LIVE_BYTES, view.pairBytes(range, 0));
        row.add(Measure.HISTORY_BYTES, Math.max(sumWithin(range, folders), sumWithin(range, parts)));
    }

    private static long sumWithin(KeyRange range, Map<KeyRange, Long> history) {
        return history.entrySet().stream()
                .filter(prefix -> range.covers(prefix.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    /** Returns the quotas with what is used of them. The watches are those of this member. */
    public List<TenantQuotas.Standing> quotas() {
        List<TenantQuotas.Standing> standings = new ArrayList<>();
        for (TenantQuotas.Standing standing : quotas.list()) {
            Map<Quota.Limit, Long> used = new HashMap<>(standing.used());
            if (standing.quota().limits().containsKey(Quota.Limit.WATCHES)) {
                used.put(Quota.Limit.WATCHES, (long)
                        hub.countWatches(standing.quota().subject()).join());
            }
            standings.add(new TenantQuotas.Standing(standing.quota(), used));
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
}
