package dev.pharos.kvstore.operations;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.alarm.Alarm.Kind;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.operations.SpaceUsage.Space;
import dev.pharos.kvstore.quota.RequestedChanges;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.pharospb.HistoryUse;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Enforces the backend quota, and the share of the heap for keys and leases (ADR 34). Unlike etcd's, the quota limits
 * the size in use, so no defragmentation is needed. Thread-safe.
 *
 * <p>History that {@link AutoMaintenance} is about to compact throttles its heavy writers ({@link HistoryThrottle}).
 * When anything else fills a space, the heavy writers are rejected ({@link SpaceReserve}), and finally the NOSPACE
 * alarm is raised.
 */
public final class QuotaEnforcer {
    private static final long PAIR_OVERHEAD_BYTES = 256;
    private static final long LEASE_BYTES = 64;
    private static final long MIB = 1 << 20;

    /** A single request could fill a smaller space, which therefore has only the alarm, as in etcd. */
    private static final long MIN_MANAGED_BYTES = 10 * MIB;

    /** With a longer minimum retention, a throttled writer would in effect be stopped. */
    private static final Duration MAX_THROTTLED_RETENTION = Duration.ofMinutes(10);

    /** Live data above this fraction of a space leaves no room for a useful history. */
    private static final double FULL_OF_LIVE_DATA = 0.97;

    private static final CompletionStage<Void> ENOUGH = CompletableFuture.completedFuture(null);
    private static final System.Logger LOG = System.getLogger(QuotaEnforcer.class.getName());

    private final MemberContext member;
    private final long quotaBytes;
    private final boolean hasReserve;
    private final boolean hasThrottle;
    private final ScheduledExecutorService timer;
    private final ManagedSpace store;
    private final ManagedSpace memory;

    /** The writes in progress, which could otherwise fill a small quota before the throttle notices them. */
    private final LongAdder proposedBytes = new LongAdder();

    /** Whether the reason of the alarm that is being raised has been logged. */
    private final AtomicBoolean hasLoggedReason = new AtomicBoolean();

    private volatile HistoryUse heaviestWriter = HistoryUse.getDefaultInstance();

    private record ManagedSpace(Supplier<SpaceUsage> usage, SpaceReserve reserve, HistoryThrottle throttle) {}

    /**
     * Creates the enforcer of one member.
     *
     * @param quotaBytes the quota; 0 or less for none
     * @param hasReserve whether heavy writers are rejected before the store is full
     * @param minRetention the history that remains when the member compacts to free space; empty if it never does
     */
    public QuotaEnforcer(
            MemberContext member,
            long quotaBytes,
            boolean hasReserve,
            Optional<Duration> minRetention,
            ScheduledExecutorService timer) {
        this.member = member;
        this.quotaBytes = quotaBytes;
        this.hasReserve = hasReserve;
        this.hasThrottle = minRetention
                .filter(time -> time.compareTo(MAX_THROTTLED_RETENTION) <= 0)
                .isPresent();
        this.timer = timer;
        Duration untilCompacted = minRetention.orElse(Duration.ZERO).plus(AutoMaintenance.REACTION_TIME);
        this.store = new ManagedSpace(
                this::ofStore, new SpaceReserve(Space.STORE, System::nanoTime), new HistoryThrottle(untilCompacted));
        this.memory = new ManagedSpace(
                this::ofMemory, new SpaceReserve(Space.MEMORY, System::nanoTime), new HistoryThrottle(untilCompacted));
    }

    /** Returns the quota of this member; 0 if it has none. */
    public long quotaBytes() {
        return quotaBytes;
    }

    private SpaceUsage ofStore() {
        MvccStore data = member.store();
        return new SpaceUsage(
                Space.STORE, quotaBytes > 0 ? quotaBytes : Long.MAX_VALUE, data.usedBytes(), data.historyBytes());
    }

    private SpaceUsage ofMemory() {
        MvccStore data = member.store();
        long used = data.indexBytes() + member.applied().leases().heapBytes();
        return new SpaceUsage(Space.MEMORY, member.limits().smallest().keyBytes(), used, data.deletedKeyBytes());
    }

    List<SpaceUsage> usages() {
        return List.of(ofStore(), ofMemory());
    }

    /** Returns the fraction of their share of this member's heap that keys and leases use. */
    public double memoryUsage() {
        return (double) ofMemory().usedBytes() / member.limits().own().keyBytes();
    }

    /** Returns the fraction of the fuller space that will stay in use unless an operator acts. */
    double lastingUsage() {
        return usages().stream()
                .mapToDouble(usage -> (double) lastingBytes(usage) / usage.limitBytes())
                .max()
                .orElseThrow();
    }

    private long lastingBytes(SpaceUsage usage) {
        return canWaitForCompaction(usage, 0) ? usage.liveBytes() : usage.usedBytes();
    }

    /** Returns whether a compaction will soon make room for some more bytes. */
    private boolean canWaitForCompaction(SpaceUsage usage, long bytes) {
        return hasThrottle
                && usage.limitBytes() >= MIN_MANAGED_BYTES
                && usage.liveBytes() + bytes < FULL_OF_LIVE_DATA * usage.limitBytes();
    }

    /** Continues with a write after the delay, if any, that the history requires of its writer. */
    <T> CompletionStage<T> throttle(Tenant tenant, RequestedChanges changes, Supplier<CompletionStage<T>> write) {
        long bytes = changes.sumOfPuts(this::storeBytes);
        if (bytes == 0) {
            return write.get();
        }
        Supplier<WriterId> writer = () -> WriterId.of(tenant, changes.firstPutKey());
        long delayNanos = Math.max(
                delayNanos(store, ofStore().plusHistory(proposedBytes.sum()), writer, () -> bytes),
                delayNanos(memory, ofMemory(), writer, () -> changes.sumOfPuts(this::heapBytes)));
        if (delayNanos > 0) {
            member.listener().writeDelayed();
        }
        CompletionStage<T> result = delayNanos == 0
                ? write.get()
                : CompletableFuture.supplyAsync(
                                write, CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, timer))
                        .thenCompose(started -> started);
        proposedBytes.add(bytes);
        return result.whenComplete((response, failure) -> proposedBytes.add(-bytes));
    }

    private long delayNanos(ManagedSpace space, SpaceUsage usage, Supplier<WriterId> writer, LongSupplier cost) {
        long bytes = usage.usedBytes() > usage.limitBytes() / 2 ? cost.getAsLong() : 0;
        if (bytes == 0) {
            return 0;
        }
        if (!canWaitForCompaction(usage, bytes) || usage.historyFraction() <= HistoryThrottle.THROTTLE_ABOVE) {
            space.throttle().count(writer.get(), bytes, System.nanoTime());
            return 0;
        }
        if (usage.fraction() > usage.space().maxOverdraft) {
            throw new RequestRejectedException(EtcdError.NO_SPACE, usage + "; compact the history, or retry later");
        }
        return space.throttle().delayNanos(writer.get(), bytes, usage, System.nanoTime());
    }

    /** Proposes a command if there is room for it. A command that does not fit raises the alarm. */
    <T> CompletionStage<T> admit(Tenant tenant, RequestedChanges changes, Supplier<CompletionStage<T>> proposal) {
        long cost = cost(changes, this::storeBytes);
        if (cost == 0) {
            return proposal.get();
        }
        // The alarm would reject the command when it is applied, so it needs no log entry.
        if (isBlockedByAlarm()) {
            throw new RequestRejectedException(EtcdError.NO_SPACE);
        }
        Supplier<WriterId> writer = () -> WriterId.of(tenant, changes.firstPutKey());
        chargeReserve(store, writer, () -> cost);
        chargeReserve(memory, writer, () -> cost(changes, put -> heapBytes(put) + leaseCopyBytes(put)));
        return fits(cost) ? proposal.get() : check(cost).thenCompose(enough -> proposal.get());
    }

    /**
     * Proposes a small command regardless of the space. Every member, also one of etcd, rejects a put while the alarm
     * is active, so the entries just before the command clear it. The next write that does not fit raises it again.
     *
     * @param attempts more than one, because this member may not have applied the alarm yet
     */
    <T> CompletionStage<T> admitDespiteAlarms(Supplier<CompletionStage<T>> proposal, int attempts) {
        member.applied().alarms().active().stream()
                .filter(alarm -> alarm.kind() == Kind.NOSPACE)
                .forEach(alarm -> detach(propose(AlarmAction.DEACTIVATE, alarm.member())));
        return proposal.get()
                .exceptionallyCompose(
                        failure -> attempts > 1 && KvOperations.errorOf(failure).equals(Optional.of(EtcdError.NO_SPACE))
                                ? admitDespiteAlarms(proposal, attempts - 1)
                                : CompletableFuture.failedFuture(failure));
    }

    private void chargeReserve(ManagedSpace space, Supplier<WriterId> writer, LongSupplier cost) {
        SpaceUsage usage = space.usage().get();
        long lasting = lastingBytes(usage);
        boolean isCounted = hasReserve && usage.limitBytes() >= MIN_MANAGED_BYTES && lasting > usage.limitBytes() / 2;
        long bytes = isCounted ? cost.getAsLong() : 0;
        if (bytes > 0) {
            space.reserve()
                    .charge(
                            writer.get(),
                            bytes,
                            lasting,
                            usage.limitBytes(),
                            member.applied().leases().size() > 0);
        }
    }

    /** Returns whether a command does not fit, regardless of alarms. */
    boolean isFullFor(RequestedChanges changes) {
        long cost = cost(changes, this::storeBytes);
        return cost > 0 && !fits(cost);
    }

    private boolean fits(long cost) {
        return hasMemory() && fits(ofStore(), cost);
    }

    private boolean fits(SpaceUsage usage, long bytes) {
        return bytes < usage.freeBytes() || canWaitForCompaction(usage, bytes);
    }

    private boolean hasMemory() {
        return fits(ofMemory(), 0);
    }

    /** Ages the counts of the writers, and notices keys that etcd members have accepted. Call it once a second. */
    public void tick() {
        heaviestWriter = Stream.of(store, memory)
                .map(QuotaEnforcer::tick)
                .max(Comparator.comparingDouble(HistoryUse::getHeaviestWriterShare))
                .orElseThrow();
        if (!hasMemory()) {
            CompletionStage<Void> unused = check(1);
        }
    }

    private static HistoryUse tick(ManagedSpace space) {
        HistoryUse.Builder use = HistoryUse.newBuilder();
        space.throttle()
                .tick(System.nanoTime())
                .ifPresent(heaviest -> use.setHeaviestWriter(heaviest.writer().toString())
                        .setHeaviestWriterShare(
                                heaviest.bytes() / space.usage().get().limitBytes()));
        return use.build();
    }

    /** Returns the writer that has recently added the most through this member. */
    public HistoryUse heaviestWriter() {
        return heaviestWriter;
    }

    private boolean hasRaisedAlarm() {
        return member.applied().alarms().active().contains(new Alarm(member.memberId(), Kind.NOSPACE));
    }

    /** A CORRUPT alarm takes precedence, because its error is reported first. */
    private boolean isBlockedByAlarm() {
        return !member.applied().alarms().active().isEmpty()
                && hasRaisedAlarm()
                && !member.applied().alarms().isActive(Kind.CORRUPT);
    }

    private CompletionStage<Void> check(long cost) {
        boolean hasMemory = hasMemory();
        if (fits(cost)) {
            return ENOUGH;
        }
        if (hasRaisedAlarm()) {
            return CompletableFuture.failedFuture(new RequestRejectedException(EtcdError.NO_SPACE));
        }
        // A new member may have replayed a burst of writes, but not yet the compaction that followed it.
        if (member.store().isCompacting()) {
            return CompletableFuture.failedFuture(new RequestRejectedException(
                    EtcdError.NO_SPACE, "a compaction is freeing space; retry the request later"));
        }
        if (!hasMemory && member.store().hasDeadKeys()) {
            // Dead keys leave the index when the next entries are applied. This entry has no other effect.
            return propose(AlarmAction.GET).thenCompose(fewer -> check(cost));
        }
        if (!hasMemory) {
            logMemoryExhausted();
        }
        return propose(AlarmAction.ACTIVATE).thenApply(raised -> {
            throw new RequestRejectedException(EtcdError.NO_SPACE);
        });
    }

    private CompletionStage<?> propose(AlarmAction action) {
        return propose(action, member.memberId());
    }

    CompletableFuture<?> propose(AlarmAction action, long raisedBy) {
        return member.ownWrites()
                .alarm(action, AlarmType.NOSPACE, raisedBy)
                .whenComplete((raised, failure) -> hasLoggedReason.set(false));
    }

    private void logMemoryExhausted() {
        if (hasLoggedReason.compareAndSet(false, true)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "no memory for more keys: the key index uses "
                            + member.store().indexBytes() / MIB
                            + " MiB and leases use "
                            + member.applied().leases().heapBytes() / MIB + " MiB of their shared limit of "
                            + ofMemory().limitBytes() / MIB
                            + " MiB; delete keys and compact the history, or increase PHAROS_HEAP on "
                            + member.limits().membersWithSmallestHeap());
        }
    }

    private long storeBytes(PutRequest request) {
        long value = request.getIgnoreValue() && !request.getKey().isEmpty()
                ? member.store().view().pairBytes(KeyRange.single(Bytes.fromByteString(request.getKey())), 0)
                : 0;
        return PAIR_OVERHEAD_BYTES
                + request.getKey().size()
                + request.getValue().size()
                + value;
    }

    private static long cost(RequestedChanges changes, ToLongFunction<PutRequest> ofPut) {
        return changes.grantsLease() ? LEASE_BYTES : changes.sumOfPuts(ofPut);
    }

    private long heapBytes(PutRequest request) {
        boolean exists = member.store().view().count(KeyRange.single(Bytes.fromByteString(request.getKey()))) > 0;
        return exists ? 0 : MvccStore.indexBytesOf(request.getKey().size());
    }

    /** A lease keeps a second copy of each of its keys, also of one that existed before. */
    private long leaseCopyBytes(PutRequest request) {
        boolean isNewCopy = request.getLease() != 0
                && member.applied().leases().leaseOf(Bytes.fromByteString(request.getKey())) == 0;
        return isNewCopy ? MvccStore.indexBytesOf(request.getKey().size()) : 0;
    }
}
