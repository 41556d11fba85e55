package dev.pharos.kvstore.quota;

import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.Quota;
import dev.pharos.formats.internal.Quota.Kind;
import dev.pharos.formats.internal.Quota.Limit;
import dev.pharos.kvstore.apply.ReplicatedState;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.runtime.budget.TokenBucket;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Status;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** One quota, and what counts against it but isn't in the store. Guarded by the lock of {@link TenantQuotas}. */
final class QuotaAccount {
    /** A transaction whose condition fails looks like a cleanup, too. */
    private static final int MAX_CLEANUPS_PER_SECOND = 200;

    private static final int MAX_RECEIPT_BYTES = 64;

    private final Rate cleanups = new Rate();
    private volatile Quota quota;
    private final Rate writes = new Rate();
    private final Rate writtenBytes = new Rate();

    /** For a prefix with a limit of leases: those that have a key in it, or had one at the last count. */
    private final Set<Long> leases = new HashSet<>();

    private final Set<Long> leasesSinceCount = new HashSet<>();

    /** The amounts that the proposals in flight will add. */
    private long pendingBytes;

    private long pendingKeys;
    private long pendingKeyMemory;
    private long pendingGrants;

    /**
     * The amounts that one request charges to an account.
     *
     * @param attached the leases that it attaches keys to
     */
    record Demand(long writtenBytes, long newBytes, long newKeys, long newKeyMemory, long grants, Set<Long> attached) {
        Demand writingAtLeast(long bytes) {
            return new Demand(Math.max(writtenBytes, bytes), newBytes, newKeys, newKeyMemory, grants, attached);
        }
    }

    /** A rate limit that allows a burst of one second. A larger cost is allowed too, and leaves a debt. */
    static final class Rate {
        /** Each member may have allowed a large cost at the same moment. */
        private static final int MAX_MEMBERS = 7;

        private long perSecond;
        private TokenBucket bucket = new TokenBucket(0, Double.POSITIVE_INFINITY, 0);

        /** A new rate starts without a debt. */
        void setRate(long newPerSecond, long nowNanos) {
            if (newPerSecond != perSecond) {
                perSecond = newPerSecond;
                bucket = new TokenBucket((double) perSecond, 1e9 / (double) perSecond, nowNanos);
            }
        }

        boolean has(long cost, long nowNanos) {
            return cost == 0 || (perSecond > 0 && bucket.available(nowNanos) >= (double) Math.min(cost, perSecond));
        }

        /** The debt is bounded, because a member that catches up counts minutes of writes at once. */
        void take(long cost, long nowNanos) {
            double room = bucket.available(nowNanos) + (double) Math.max(perSecond, MAX_MEMBERS * cost);
            bucket.take(Math.max(0, Math.min((double) cost, room)), nowNanos);
        }
    }

    QuotaAccount(Quota quota) {
        this.quota = quota;
    }

    void update(Quota newest, long nowNanos) {
        quota = newest;
        cleanups.setRate(MAX_CLEANUPS_PER_SECOND, nowNanos);
        writes.setRate(newest.limit(Limit.WRITES_PER_SECOND), nowNanos);
        writtenBytes.setRate(newest.limit(Limit.BYTES_PER_SECOND), nowNanos);
    }

    Quota quota() {
        return quota;
    }

    boolean isOfPrefix() {
        return quota.subject().kind() == Kind.PREFIX;
    }

    boolean countsAttachedLeases() {
        return isOfPrefix() && quota.limits().containsKey(Limit.LEASES);
    }

    /** Needs no lock. Of several puts of a key, which are in different branches, the largest counts. */
    Demand demandOf(Collection<PutRequest> puts, boolean grantsLease, long v2Bytes, ReadView view) {
        Map<Bytes, PutRequest> byKey = new HashMap<>();
        long written = v2Bytes;
        for (PutRequest put : puts) {
            Bytes key = Bytes.fromByteString(put.getKey());
            if (put.getIgnoreValue()) {
                // The old value is written again.
                written += view.pairBytes(KeyRange.single(key), 0);
            } else {
                byKey.merge(
                        key,
                        put,
                        (one, other) ->
                                one.getValue().size() >= other.getValue().size() ? one : other);
            }
        }
        long newBytes = 0;
        long newKeys = 0;
        long newNameBytes = 0;
        boolean limitsStore = quota.limitsStore();
        if (limitsStore && v2Bytes > 0) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription(ErrorExplanation.QUOTA_EXCEEDED + quota.subject()
                            + " has a limit for bytes or keys, which cannot be enforced for v2 writes; use the v3 API")
                    .asRuntimeException();
        }
        for (Map.Entry<Bytes, PutRequest> put : byKey.entrySet()) {
            written += put.getKey().length() + put.getValue().getValue().size();
            if (limitsStore && !isFixedBookkeeping(put.getKey(), put.getValue())) {
                IndexCursor old = view.cursor(KeyRange.single(put.getKey()));
                boolean exists = old.nextLive();
                newKeys += exists ? 0 : 1;
                newNameBytes += exists ? 0 : put.getKey().length();
                newBytes += exists
                        ? growth(put.getValue(), old)
                        : size(put.getValue(), view.revision(), view.revision(), 1);
            }
        }
        Set<Long> attached = !countsAttachedLeases()
                ? Set.of()
                : puts.stream().map(PutRequest::getLease).filter(id -> id != 0).collect(Collectors.toSet());
        return new Demand(
                written, newBytes, newKeys, Quota.keyMemoryOf(newKeys, newNameBytes), grantsLease ? 1 : 0, attached);
    }

    private static long growth(PutRequest put, IndexCursor old) {
        return Math.max(0, size(put, old.createRevision(), old.modifiedRevision(), old.version()) - old.pairBytes());
    }

    private static long size(PutRequest put, long created, long modified, long version) {
        return EncodedKeyValue.sizeInResponse(KeyValue.newBuilder()
                .setKey(put.getKey())
                .setValue(put.getValue())
                .setLease(put.getLease())
                .setCreateRevision(created)
                .setModRevision(modified)
                .setVersion(version)
                .build()
                .getSerializedSize());
    }

    /** Returns the first limit that a request would exceed. */
    Optional<Limit> findExcess(Demand demand, ReplicatedState state, long nowNanos) {
        long newLeases = demand.grants()
                + demand.attached().stream().filter(id -> !leases.contains(id)).count();
        if (exceeds(Limit.KEYS, demand.newKeys(), pendingKeys, state)) {
            return Optional.of(Limit.KEYS);
        }
        if (exceeds(Limit.BYTES, demand.newBytes(), pendingBytes, state)) {
            return Optional.of(Limit.BYTES);
        }
        if (exceeds(Limit.KEY_MEMORY, demand.newKeyMemory(), pendingKeyMemory, state)) {
            return Optional.of(Limit.KEY_MEMORY);
        }
        if (exceeds(Limit.LEASES, newLeases, pendingGrants, state)) {
            return Optional.of(Limit.LEASES);
        }
        if (!writes.has(1, nowNanos)) {
            return Optional.of(Limit.WRITES_PER_SECOND);
        }
        return writtenBytes.has(demand.writtenBytes(), nowNanos)
                ? Optional.empty()
                : Optional.of(Limit.BYTES_PER_SECOND);
    }

    /** A request that adds nothing is allowed even if the limit is already exceeded. */
    private boolean exceeds(Limit limit, long more, long pending, ReplicatedState state) {
        return more > 0
                && quota.limits().containsKey(limit)
                && used(limit, state) + pending + more > quota.limit(limit);
    }

    /** Returns the bytes, keys, key memory or leases that count against the quota. */
    long used(Limit limit, ReplicatedState state) {
        if (limit == Limit.LEASES) {
            return isOfPrefix()
                    ? leases.size()
                    : state.leases().countOf(quota.subject().tenant());
        }
        ReadView view = state.store().view();
        long sum = 0;
        for (KeyRange range : ranges(state)) {
            long keys = view.count(range);
            if (limit == Limit.KEYS || keys == 0) {
                sum += keys;
            } else {
                sum += limit == Limit.BYTES ? view.pairBytes(range, 0) : Quota.keyMemoryOf(keys, view.keyBytes(range));
            }
        }
        return sum;
    }

    /** The store does not record who wrote a key, so a user is charged for all keys that it may write. */
    private List<KeyRange> ranges(ReplicatedState state) {
        Bytes name = quota.subject().name();
        return switch (quota.subject().kind()) {
            case PREFIX -> List.of(KeyRange.prefix(name));
            case USER -> state.auth().state().chargedRanges(name.toUtf8());
            case ADDRESS -> List.of();
        };
    }

    boolean tryTakeCleanup(long nowNanos) {
        boolean isAllowed = cleanups.has(1, nowNanos);
        cleanups.take(isAllowed ? 1 : 0, nowNanos);
        return isAllowed;
    }

    /** Charges the rates, for a write through any member. */
    void charge(Demand demand, long nowNanos) {
        writes.take(1, nowNanos);
        writtenBytes.take(demand.writtenBytes(), nowNanos);
        leases.addAll(demand.attached());
        leasesSinceCount.addAll(demand.attached());
    }

    /** @param sign 1 when a request is proposed, -1 when its outcome is in the store */
    void addPending(Demand demand, int sign) {
        pendingBytes += sign * demand.newBytes();
        pendingKeys += sign * demand.newKeys();
        pendingKeyMemory += sign * demand.newKeyMemory();
        pendingGrants += sign * demand.grants();
    }

    void onRevoked(long lease) {
        leases.remove(lease);
        leasesSinceCount.remove(lease);
    }

    /** Finds the leases of a prefix's keys. Needs no lock, and takes time in proportion to the keys. */
    Set<Long> findLeases(ReplicatedState state) {
        Set<Long> found = new HashSet<>();
        IndexCursor keys = state.store().view().cursor(ranges(state).get(0));
        while (keys.nextLive()) {
            found.add(state.leases().leaseOf(keys.key()));
        }
        found.remove(0L);
        return found;
    }

    void replaceLeases(Set<Long> found) {
        leases.clear();
        leases.addAll(found);
        leases.addAll(leasesSinceCount);
        leasesSinceCount.clear();
    }

    /** An application at its limit must still be able to update its counters exactly once. */
    private boolean isFixedBookkeeping(Bytes key, PutRequest put) {
        return put.getLease() == 0
                && put.getValue().size() <= MAX_RECEIPT_BYTES
                && quota.subject().kind() == Kind.USER
                && ApplicationKeys.of(
                                Optional.empty(),
                                Optional.of(quota.subject().name().toUtf8()))
                        .isFixedBookkeeping(key);
    }
}
