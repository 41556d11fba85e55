package dev.pharos.kvstore.operations;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.alarm.Alarm.Kind;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.SpaceReserve.Space;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Enforces the backend quota, and the share of the heap for keys and leases: rejects writes that would exceed one of
 * them, and raises the NOSPACE alarm. Unlike etcd's, the quota limits the size in use, so no defragmentation is needed.
 */
public final class QuotaEnforcer {
    private static final long PAIR_OVERHEAD_BYTES = 256;
    private static final long LEASE_BYTES = 64;

    /** The approximate heap for a lease, or for a key in addition to its bytes. */
    private static final long ENTRY_HEAP_BYTES = 64;

    private static final long MIB = 1 << 20;

    /** With longer keys, a few requests could fill the index. */
    private static final int LONG_KEY_BYTES = 256;

    private static final double MIN_DELETED_KEY_SHARE = 0.05;

    private static final CompletionStage<Void> ENOUGH = CompletableFuture.completedFuture(null);
    private static final System.Logger LOG = System.getLogger(QuotaEnforcer.class.getName());

    private final MemberContext member;
    private final long quotaBytes;
    private final long heapShareBytes;
    private final SpaceReserve storeReserve;
    private final SpaceReserve memoryReserve;

    /** Whether the reason of the alarm that is being raised has been logged. */
    private final AtomicBoolean hasLoggedReason = new AtomicBoolean();

    /** The long keys that tenants have created through this member. The store does not record who wrote a key. */
    private final Cache<Tenant, AtomicLong> createdLongKeyBytes = Caffeine.newBuilder()
            .expireAfterWrite(Duration.ofDays(1))
            .maximumSize(10_000)
            .executor(Runnable::run)
            .build();

    private final AtomicLong proposedLongKeyBytes = new AtomicLong();

    /**
     * Creates the enforcer of one member.
     *
     * @param quotaBytes the quota; 0 or less for none
     * @param heapShareBytes the heap that the key index and the leases may use
     * @param hasReserve whether heavy writers are rejected before the store is full
     */
    public QuotaEnforcer(MemberContext member, long quotaBytes, long heapShareBytes, boolean hasReserve) {
        this.member = member;
        this.quotaBytes = quotaBytes;
        this.heapShareBytes = heapShareBytes;
        this.storeReserve = new SpaceReserve(Space.STORE, hasReserve ? quotaBytes : 0, System::nanoTime);
        this.memoryReserve = new SpaceReserve(Space.MEMORY, hasReserve ? heapShareBytes : 0, System::nanoTime);
    }

    public long quotaBytes() {
        return quotaBytes;
    }

    /** Proposes a command if there is room for it. A command that does not fit raises the alarm. */
    <T> CompletionStage<T> admit(
            Tenant tenant, InternalRaftRequestOrBuilder command, Supplier<CompletionStage<T>> proposal) {
        long cost = cost(command);
        if (cost == 0) {
            return proposal.get();
        }
        // The alarm would reject the command when it is applied, so it needs no log entry.
        if (isBlockedByAlarm()) {
            throw new RequestRejectedException(EtcdError.NO_SPACE);
        }
        Supplier<ByteString> key = () -> firstPutKey(command);
        charge(storeReserve, member.store().usedBytes(), tenant, key, () -> cost);
        charge(memoryReserve, heapShareBytes - freeHeapBytes(), tenant, key, () -> heapCost(command));
        Supplier<CompletionStage<T>> write =
                () -> withLongKeys(tenant, sumOfPuts(command, this::longKeyBytes), proposal);
        return fits(cost) ? write.get() : check(cost).thenCompose(enough -> write.get());
    }

    /** Returns whether a command does not fit, regardless of alarms. */
    boolean isFullFor(InternalRaftRequestOrBuilder command) {
        long cost = cost(command);
        return cost > 0 && !fits(cost);
    }

    private boolean fits(long cost) {
        return hasMemory() && (quotaBytes <= 0 || member.store().usedBytes() + cost < quotaBytes);
    }

    private long cost(InternalRaftRequestOrBuilder command) {
        return command.hasLeaseGrant() ? LEASE_BYTES : sumOfPuts(command, this::cost);
    }

    private long heapCost(InternalRaftRequestOrBuilder command) {
        return command.hasLeaseGrant() ? ENTRY_HEAP_BYTES : sumOfPuts(command, this::heapCost);
    }

    private static long sumOfPuts(InternalRaftRequestOrBuilder command, ToLongFunction<PutRequest> cost) {
        return command.hasPut() ? cost.applyAsLong(command.getPut()) : sumOfPuts(command.getTxn(), cost);
    }

    private void charge(SpaceReserve from, long used, Tenant tenant, Supplier<ByteString> key, LongSupplier cost) {
        long bytes = from.appliesAt(used) ? cost.getAsLong() : 0;
        if (bytes > 0) {
            from.charge(
                    tenant, key.get(), bytes, used, member.applied().leases().size() > 0);
        }
    }

    private long heapCost(PutRequest request) {
        return exists(request) ? 0 : ENTRY_HEAP_BYTES + request.getKey().size();
    }

    private boolean exists(PutRequest request) {
        return member.store().view().count(KeyRange.single(Bytes.fromByteString(request.getKey()))) > 0;
    }

    /** Returns an empty key if the command has no puts outside of nested transactions. */
    private static ByteString firstPutKey(InternalRaftRequestOrBuilder command) {
        if (command.hasPut()) {
            return command.getPut().getKey();
        }
        TxnRequest request = command.getTxn();
        return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
                .filter(RequestOp::hasRequestPut)
                .map(operation -> operation.getRequestPut().getKey())
                .findFirst()
                .orElse(ByteString.EMPTY);
    }

    /** Returns the fraction of the quota or of the keys' memory that is used, whichever is larger. */
    double usage() {
        return Math.max(quotaUsage(), memoryUsage());
    }

    /**
     * Like {@link #usage}, but ignores memory that a compaction cannot free: leases, and an index that has few deleted
     * keys.
     */
    double compactableUsage() {
        return Math.max(quotaUsage(), member.store().deletedKeyShare() < MIN_DELETED_KEY_SHARE ? 0 : indexUsage());
    }

    private double indexUsage() {
        return (double) member.store().indexBytes() / heapShareBytes;
    }

    String describeUsage() {
        return quotaUsage() >= compactableUsage()
                ? "the store uses " + Math.round(100 * quotaUsage()) + "% of its quota"
                : "the key index uses " + Math.round(100 * indexUsage()) + "% of the memory for keys";
    }

    private double quotaUsage() {
        return quotaBytes <= 0 ? 0 : (double) member.store().usedBytes() / quotaBytes;
    }

    /** Returns the fraction of their share of the heap that keys and leases use. */
    public double memoryUsage() {
        return 1 - (double) freeHeapBytes() / heapShareBytes;
    }

    private boolean hasRaisedAlarm() {
        return member.applied().alarms().active().contains(new Alarm(member.memberId(), Kind.NOSPACE));
    }

    /** A CORRUPT alarm takes precedence, because its error is reported first. */
    private boolean isBlockedByAlarm() {
        Set<Alarm> active = member.applied().alarms().active();
        return !active.isEmpty()
                && active.contains(new Alarm(member.memberId(), Kind.NOSPACE))
                && !member.applied().alarms().isActive(Kind.CORRUPT);
    }

    /** Raises the alarm if keys written through members with larger heaps have exhausted this member's memory. */
    public void checkMemory() {
        if (!hasMemory()) {
            CompletionStage<Void> unused = check(1);
        }
    }

    private boolean hasMemory() {
        return freeHeapBytes() > 0;
    }

    private long freeHeapBytes() {
        return heapShareBytes
                - member.store().indexBytes()
                - member.applied().leases().heapBytes();
    }

    /** Returns the length of the key if it is long and new, and otherwise 0. */
    private long longKeyBytes(PutRequest request) {
        return request.getKey().size() <= LONG_KEY_BYTES || exists(request)
                ? 0
                : request.getKey().size();
    }

    /**
     * Runs a write that creates long keys, unless that could raise the alarm for all clients. Once half of the memory
     * is used, a tenant is rejected if its long keys exceed a quarter of the free memory.
     */
    private <T> CompletionStage<T> withLongKeys(Tenant tenant, long bytes, Supplier<CompletionStage<T>> write) {
        if (bytes == 0) {
            return write.get();
        }
        AtomicLong created = createdLongKeyBytes.get(tenant, first -> new AtomicLong());
        long free = freeHeapBytes() - proposedLongKeyBytes.get() - bytes;
        if (free < heapShareBytes / 2 && created.get() + bytes > free / 4) {
            throw new RequestRejectedException(
                    EtcdError.NO_SPACE,
                    "the memory for keys is more than half full, and " + tenant
                            + " has used its share for keys longer than " + LONG_KEY_BYTES
                            + " bytes; use shorter keys, delete keys, or increase PHAROS_HEAP");
        }
        CompletionStage<T> result = write.get();
        created.addAndGet(bytes);
        proposedLongKeyBytes.addAndGet(bytes);
        return result.whenComplete((response, failure) -> proposedLongKeyBytes.addAndGet(-bytes));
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

    CompletionStage<?> propose(AlarmAction action, long raisedBy) {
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
                            + heapShareBytes / MIB
                            + " MiB; delete keys and compact the history, or restart with a larger PHAROS_HEAP");
        }
    }

    private long cost(PutRequest request) {
        long value = request.getIgnoreValue() && !request.getKey().isEmpty()
                ? member.store().view().pairBytes(KeyRange.single(Bytes.fromByteString(request.getKey())), 0)
                : 0;
        return PAIR_OVERHEAD_BYTES
                + request.getKey().size()
                + request.getValue().size()
                + value;
    }

    /** Returns the sum for the more expensive branch. */
    private static long sumOfPuts(TxnRequest request, ToLongFunction<PutRequest> cost) {
        return Math.max(sumOfPuts(request.getSuccessList(), cost), sumOfPuts(request.getFailureList(), cost));
    }

    private static long sumOfPuts(List<RequestOp> operations, ToLongFunction<PutRequest> cost) {
        long sum = 0;
        for (RequestOp operation : operations) {
            if (operation.hasRequestPut()) {
                sum += cost.applyAsLong(operation.getRequestPut());
            } else if (operation.hasRequestTxn()) {
                sum += sumOfPuts(operation.getRequestTxn(), cost);
            }
        }
        return sum;
    }
}
