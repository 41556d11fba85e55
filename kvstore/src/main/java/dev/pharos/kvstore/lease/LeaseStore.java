package dev.pharos.kvstore.lease;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The leases of the cluster with their attached keys and, on the leader, their deadlines (etcd: lessor).
 *
 * <p>Leases and attachments depend only on the applied log entries, and only the apply thread changes them. Deadlines
 * exist between {@link #promote} and {@link #demote}.
 *
 * <pre>
 *   grant ---> in the wheel ---fires---> expired ---taken---> revoke proposed ---applied---> gone
 *               |        ^                  ^                        |
 *               +-renew--+                  +--------rejected--------+
 * </pre>
 *
 * <p>A renewal needs no log entry: it only stores the new expiry, and the timer wheel finds it when the old one fires.
 * A new leader restarts every lease, so none expires too early.
 *
 * <p>{@link LeaseRenewals} renews leases on any thread. {@link LeaseReaper} polls the expired ones on its own thread,
 * and proposes their revokes through {@link LeaseProposals}. Each lease is a slot in flat arrays, so that a million of
 * them put little load on the garbage collector.
 *
 * <p>Thread-safe. One lock guards everything. It is held for single steps on flat arrays, for the keys of one lease,
 * and for a loop over all leases when this member becomes leader or when all ids are listed. No callback runs under the
 * lock.
 */
public final class LeaseStore {
    private static final int SLOTS_PER_LOCK = 4096;

    /** The rows, the event and the index nodes of a changed key. This value is part of the format of the log. */
    private static final long CHANGE_OVERHEAD_BYTES = 128;

    static final long MAX_TTL_SECONDS = 9_000_000_000L;

    private final LeaseOptions options;
    private final LongSupplier nanoClock;
    private final Executor callbacks;
    private final Object lock = new Object();

    @GuardedBy("lock")
    private LeaseTable leases = new LeaseTable();

    @GuardedBy("lock")
    private AttachedKeys keys = new AttachedKeys(leases);

    @GuardedBy("lock")
    private final RevokeWaiters waiters = new RevokeWaiters();
    /** Null while this member does not lead. */
    @GuardedBy("lock")
    private @Nullable LeaseDeadlines deadlines;

    /** Updated by {@link #completeRevokes}. */
    private volatile long heapBytes;

    /**
     * Creates a store without leases.
     *
     * @param nanoClock monotonic; only used while this member is the leader
     * @param callbacks runs the callbacks of renewals that wait for the revoke of a lease
     */
    public LeaseStore(LeaseOptions options, LongSupplier nanoClock, Executor callbacks) {
        this.options = options;
        this.nanoClock = nanoClock;
        this.callbacks = callbacks;
    }

    /** Creates an empty store with the same options, to be filled for {@link #replaceContent}. */
    public LeaseStore newEmptyStore() {
        return new LeaseStore(options, nanoClock, callbacks);
    }

    /**
     * Replaces the content of this store by that of another one, in one step. The other store must not be used
     * afterwards. Leases no longer expire here until this member is promoted again, and pending renewals of expired
     * leases fail and must be sent to the next leader.
     */
    public void replaceContent(LeaseStore filled) {
        demote();
        synchronized (lock) {
            synchronized (filled.lock) {
                leases = filled.leases;
                keys = filled.keys;
            }
        }
    }

    /**
     * Replaces the content by these leases, without attached keys. Used at startup; the keys are attached afterwards,
     * while they are read from disk.
     */
    public void restore(Iterable<StoredLease> stored) {
        demote();
        synchronized (lock) {
            leases = new LeaseTable();
            keys = new AttachedKeys(leases);
            for (StoredLease lease : stored) {
                leases.add(new StoredLease(lease.id(), atLeastMinimum(lease.ttlSeconds()), lease.remainingSeconds()));
            }
        }
    }

    /**
     * Grants a lease and returns it as it must be stored: with its TTL raised to the minimum.
     *
     * @throws RequestRejectedException if the TTL is too large, or if the id is in use or 0
     */
    public StoredLease grant(long id, long ttlSeconds) {
        if (id == 0) {
            throw new RequestRejectedException(EtcdError.LEASE_NOT_FOUND);
        }
        if (ttlSeconds > MAX_TTL_SECONDS) {
            throw new RequestRejectedException(EtcdError.LEASE_TTL_TOO_LARGE);
        }
        StoredLease lease = new StoredLease(id, atLeastMinimum(ttlSeconds), 0);
        synchronized (lock) {
            if (leases.find(id) != LeaseTable.NONE) {
                throw new RequestRejectedException(EtcdError.LEASE_EXISTS);
            }
            int slot = leases.add(lease);
            if (deadlines != null) {
                deadlines.start(slot, nanoClock.getAsLong());
            }
        }
        return lease;
    }

    /**
     * Removes a lease with its attachments. Renewals that wait for the revoke are notified by the next
     * {@link #completeRevokes}.
     *
     * @return the attached keys, sorted, which must be deleted
     * @throws RequestRejectedException if there is no such lease
     */
    public List<Bytes> revoke(long id) {
        List<Bytes> attached;
        synchronized (lock) {
            int slot = slotOf(id);
            attached = keys.keysOf(slot);
            keys.detachAll(slot);
            leases.remove(slot);
            if (deadlines != null) {
                deadlines.remove(slot);
            }
            waiters.revoked(id);
        }
        attached.sort(Comparator.naturalOrder());
        return attached;
    }

    /**
     * Notifies the renewals that wait for the revoke of leases. Call it once readers can see that the attached keys are
     * deleted.
     */
    public void completeRevokes() {
        Runnable notifications;
        synchronized (lock) {
            notifications = waiters.completeRevoked();
            heapBytes = leases.heapBytes() + keys.heapBytes();
        }
        callbacks.execute(notifications);
    }

    /**
     * Attaches a key to a lease and detaches it from its previous one. Lease 0 only detaches it.
     *
     * @throws RequestRejectedException if there is no such lease; nothing is changed then
     */
    public void attach(Bytes key, long id) {
        if (id == 0) {
            detach(key);
            return;
        }
        synchronized (lock) {
            keys.attach(key, slotOf(id));
        }
    }

    public void detach(Bytes key) {
        synchronized (lock) {
            keys.detach(key);
        }
    }

    /** Returns the lease that a key is attached to, or 0. */
    public long leaseOf(Bytes key) {
        synchronized (lock) {
            int slot = keys.leaseOf(key);
            return slot == LeaseTable.NONE ? 0 : leases.id(slot);
        }
    }

    /** Returns the attached keys, sorted; empty if there is no such lease. */
    public List<Bytes> keysOf(long id) {
        List<Bytes> attached = unsortedKeysOf(id);
        attached.sort(Comparator.naturalOrder());
        return attached;
    }

    public List<Bytes> unsortedKeysOf(long id) {
        synchronized (lock) {
            int slot = leases.find(id);
            return slot == LeaseTable.NONE ? new ArrayList<>() : keys.keysOf(slot);
        }
    }

    /** Returns what writing or deleting a key counts against the limit for the changes of one log entry. */
    public static long bytesOfChange(int keyLength) {
        return CHANGE_OVERHEAD_BYTES + keyLength;
    }

    /** Returns the sum of {@link #bytesOfChange} for the keys of a lease; 0 if there is no such lease. */
    public long attachedBytes(long id) {
        synchronized (lock) {
            int slot = leases.find(id);
            return slot == LeaseTable.NONE ? 0 : leases.attachedBytes(slot);
        }
    }

    /**
     * Returns whether all keys of a lease pass a test. Repeating an equal test takes constant time.
     *
     * @param test must be quick and depend only on the key, because it also runs under the lock for later keys
     */
    public boolean allKeysMatch(long id, Predicate<Bytes> test) {
        synchronized (lock) {
            int slot = leases.find(id);
            return slot == LeaseTable.NONE || keys.allMatch(slot, test);
        }
    }

    public boolean exists(long id) {
        synchronized (lock) {
            return leases.find(id) != LeaseTable.NONE;
        }
    }

    public Optional<StoredLease> find(long id) {
        synchronized (lock) {
            int slot = leases.find(id);
            return slot == LeaseTable.NONE ? Optional.empty() : Optional.of(leases.lease(slot));
        }
    }

    /** Records the tenant that requested a lease. Does nothing if the lease is gone or already has an owner. */
    public void assign(long id, Tenant owner) {
        synchronized (lock) {
            int slot = leases.find(id);
            if (slot != LeaseTable.NONE) {
                leases.assign(slot, owner);
            }
        }
    }

    /** Returns the application or user that requested a lease; empty if that is unknown or the lease does not exist. */
    public String ownerOf(long id) {
        synchronized (lock) {
            int slot = leases.find(id);
            return slot == LeaseTable.NONE ? "" : leases.userOf(slot);
        }
    }

    public int countOf(Tenant owner) {
        synchronized (lock) {
            return leases.countOf(owner);
        }
    }

    public List<LeaseCount> countsByOwner() {
        synchronized (lock) {
            return leases.countsByOwner();
        }
    }

    /** Returns some of a tenant's leases that have no keys. */
    public List<Long> withoutKeysOf(Tenant owner, int max) {
        synchronized (lock) {
            return leases.withoutKeysOf(owner, max);
        }
    }

    public int countWithoutKeys() {
        synchronized (lock) {
            return leases.countWithoutKeys();
        }
    }

    /** Returns about how much heap the leases and their attached keys used at the last {@link #completeRevokes}. */
    public long heapBytes() {
        return heapBytes;
    }

    public int size() {
        synchronized (lock) {
            return leases.size();
        }
    }

    /**
     * Returns the ids in any order. Unlike {@link #ids}, it never blocks writes for long, and may therefore omit leases
     * that are granted concurrently.
     */
    public long[] unsortedIds() {
        LongStream.Builder ids = LongStream.builder();
        for (int slot = 0, limit = 1; slot < limit; ) {
            synchronized (lock) {
                limit = leases.slotLimit();
                for (int end = Math.min(limit, slot + SLOTS_PER_LOCK); slot < end; slot++) {
                    if (leases.isLive(slot)) {
                        ids.add(leases.id(slot));
                    }
                }
            }
        }
        return ids.build().toArray();
    }

    /** Returns all ids. On the leader, they are sorted by expiry. */
    public long[] ids() {
        long[] ids;
        long[] expiries;
        synchronized (lock) {
            ids = new long[leases.size()];
            expiries = new long[deadlines == null ? 0 : ids.length];
            int count = 0;
            for (int slot = 0; slot < leases.slotLimit(); slot++) {
                if (leases.isLive(slot)) {
                    if (deadlines != null) {
                        expiries[count] = deadlines.expiry(slot);
                    }
                    ids[count++] = leases.id(slot);
                }
            }
        }
        return expiries.length == 0 ? ids : sortedBy(expiries, ids);
    }

    /**
     * Applies the checkpoint of one lease.
     *
     * @return the lease as it is now, to be stored if checkpoints are enabled; empty if there is no such lease
     */
    public Optional<StoredLease> checkpoint(long id, long remainingSeconds) {
        synchronized (lock) {
            int slot = leases.find(id);
            if (slot == LeaseTable.NONE) {
                return Optional.empty();
            }
            leases.remainingSeconds(slot, Math.max(0, remainingSeconds));
            if (deadlines != null && remainingSeconds > 0) {
                deadlines.checkpointApplied(slot);
            } else if (deadlines != null) {
                deadlines.checkpointCleared(slot, nanoClock.getAsLong());
            }
            return Optional.of(leases.lease(slot));
        }
    }

    /**
     * This member has become the leader: every lease starts again with its remaining TTL plus the extension, which is
     * the election timeout. All entries of earlier terms should be applied before, because checkpoints that are applied
     * later don't affect the deadlines. May take a tenth of a second for a million leases.
     */
    public void promote(Duration extension, long term) {
        synchronized (lock) {
            LeaseDeadlines promoted = new LeaseDeadlines(leases, term, nanoClock.getAsLong());
            promoted.startAllWithExtension(extension, options.expiriesPerSecond());
            deadlines = promoted;
        }
    }

    /** Like {@link #promote}, but after a restart of all members. Clients get a grace period to reconnect. */
    public void promoteAfterRestart(Duration extension, long term, Duration sinceRestart) {
        synchronized (lock) {
            promote(extension, term);
            requireNonNull(deadlines).startGraceAfterRestart(sinceRestart);
        }
    }

    /** This member is no longer the leader: leases don't expire here. */
    public void demote() {
        Runnable notifications;
        synchronized (lock) {
            deadlines = null;
            notifications = waiters.failAll();
        }
        callbacks.execute(notifications);
    }

    /** Returns the term in which this member is promoted; empty if it isn't. */
    public OptionalLong leadingTerm() {
        synchronized (lock) {
            return deadlines == null ? OptionalLong.empty() : OptionalLong.of(deadlines.term());
        }
    }

    /**
     * Returns the TTL of a lease; empty if there is no such lease.
     *
     * @throws RequestRejectedException NOT_PRIMARY_LESSOR if this member isn't the leader
     */
    public Optional<TimeToLive> timeToLive(long id) {
        synchronized (lock) {
            if (deadlines == null) {
                throw new RequestRejectedException(EtcdError.NOT_PRIMARY_LESSOR);
            }
            int slot = leases.find(id);
            return slot == LeaseTable.NONE
                    ? Optional.empty()
                    : Optional.of(new TimeToLive(
                            leases.ttlSeconds(slot), deadlines.remainingSeconds(slot, nanoClock.getAsLong())));
        }
    }

    /**
     * Extends a lease whose renewal has arrived but must wait: first this member has to confirm that it is still the
     * leader and has applied all earlier grants and revokes. The lease must not expire in the meantime.
     */
    public void extendForRenewal(long id) {
        synchronized (lock) {
            int slot = leases.find(id);
            if (deadlines != null && slot != LeaseTable.NONE) {
                deadlines.extend(slot, nanoClock.getAsLong());
            }
        }
    }

    LeaseRenewalResult renew(long id) {
        synchronized (lock) {
            long nowNanos = nanoClock.getAsLong();
            if (deadlines == null) {
                return new LeaseRenewalResult.NotLeader();
            }
            int slot = leases.find(id);
            if (slot == LeaseTable.NONE) {
                return new LeaseRenewalResult.NotFound();
            }
            if (deadlines.isExpired(slot, nowNanos)) {
                return new LeaseRenewalResult.Expired(waiters.await(id));
            }
            if (deadlines.needsCheckpointClear(slot)) {
                deadlines.markClearing(slot);
                return new LeaseRenewalResult.Checkpointed(deadlines.term());
            }
            deadlines.renew(slot, nowNanos);
            return new LeaseRenewalResult.Renewed(leases.ttlSeconds(slot));
        }
    }

    /**
     * Returns the next expired leases, in the order of their expiry. Each one is returned once unless it is put back.
     * Returns none if this member is not the leader of the given term.
     */
    List<Long> pollExpired(long term, int max) {
        List<Long> ids = new ArrayList<>();
        synchronized (lock) {
            if (deadlines != null && deadlines.term() == term) {
                for (int slot : deadlines.pollExpired(nanoClock.getAsLong(), max)) {
                    ids.add(leases.id(slot));
                }
            }
        }
        return ids;
    }

    /** Makes {@link #pollExpired} return a lease again, if it still exists and the term hasn't changed. */
    void putBack(long id, long term) {
        synchronized (lock) {
            int slot = leases.find(id);
            if (deadlines != null && deadlines.term() == term && slot != LeaseTable.NONE) {
                deadlines.putBack(slot, nanoClock.getAsLong());
            }
        }
    }

    /** Returns the due checkpoints among the next {@code places} slots from a position on, which is 0 at first. */
    DueCheckpoints dueCheckpoints(int position, int places) {
        synchronized (lock) {
            if (deadlines == null || options.checkpoints() == LeaseOptions.Checkpoints.OFF) {
                return DueCheckpoints.NONE;
            }
            int end = (int) Math.min(leases.slotLimit(), (long) position + places);
            List<RemainingTtl> due = deadlines.dueCheckpoints(
                    position, end, options.checkpointInterval().toSeconds(), nanoClock.getAsLong());
            return new DueCheckpoints(deadlines.term(), due, end < leases.slotLimit() ? end : DueCheckpoints.END);
        }
    }

    /** Due checkpoints of some slots, and the position at which to continue. */
    record DueCheckpoints(long term, List<RemainingTtl> due, int nextPosition) {
        static final int END = -1;
        static final DueCheckpoints NONE = new DueCheckpoints(0, List.of(), END);
    }

    @GuardedBy("lock")
    private int slotOf(long id) {
        int slot = leases.find(id);
        if (slot == LeaseTable.NONE) {
            throw new RequestRejectedException(EtcdError.LEASE_NOT_FOUND);
        }
        return slot;
    }

    private long atLeastMinimum(long ttlSeconds) {
        return Math.max(ttlSeconds, options.minTtlSeconds());
    }

    private static long[] sortedBy(long[] expiries, long[] ids) {
        Integer[] order = new Integer[ids.length];
        Arrays.setAll(order, i -> i);
        Arrays.sort(order, Comparator.comparingLong(i -> expiries[i]));
        long[] sorted = new long[ids.length];
        Arrays.setAll(sorted, i -> ids[order[i]]);
        return sorted;
    }

    /**
     * Settings of the leases. The minimum TTL must be the same on every member.
     *
     * @param minTtlSeconds shorter TTLs are raised to this value
     * @param checkpoints whether the leader stores the remaining TTL of long leases
     * @param checkpointInterval how far the stored TTL may lag behind; leases with less time left get no checkpoint
     * @param expiriesPerSecond the maximum number of leases that a new leader lets expire within a second
     */
    public record LeaseOptions(
            long minTtlSeconds, Checkpoints checkpoints, Duration checkpointInterval, int expiriesPerSecond) {
        private static final Duration CHECKPOINT_INTERVAL = Duration.ofMinutes(5);
        private static final int EXPIRIES_PER_SECOND = 25_000;

        /** etcd's feature gate {@code LeaseCheckpoint}. */
        public enum Checkpoints {
            OFF,
            ON
        }

        public LeaseOptions {
            if (minTtlSeconds < 1 || expiriesPerSecond < 1 || checkpointInterval.toSeconds() < 1) {
                throw new IllegalArgumentException(
                        "the minimum TTL, the checkpoint interval and the expiry rate must be positive");
            }
        }

        public static LeaseOptions of(long minTtlSeconds, Checkpoints checkpoints) {
            return new LeaseOptions(minTtlSeconds, checkpoints, CHECKPOINT_INTERVAL, EXPIRIES_PER_SECOND);
        }

        /** Returns the shortest TTL that leaves enough time for an election. */
        public static long minTtlSeconds(int electionTicks, Duration heartbeat) {
            Duration min = heartbeat.multipliedBy(3L * electionTicks / 2);
            return Math.max(1, min.plusSeconds(1).minusNanos(1).toSeconds());
        }
    }

    /**
     * The renewals that wait until their expired lease is revoked; at most one future for each lease.
     *
     * <p>Guarded by the lock of {@link LeaseStore}. The returned {@link Runnable}s complete futures, so they run
     * outside the lock.
     */
    private static final class RevokeWaiters {
        private final Map<Long, CompletableFuture<Void>> waiting = new HashMap<>();
        private List<CompletableFuture<Void>> ended = new ArrayList<>();

        CompletionStage<Void> await(long id) {
            return waiting.computeIfAbsent(id, any -> new CompletableFuture<>()).minimalCompletionStage();
        }

        void revoked(long id) {
            CompletableFuture<Void> future = waiting.isEmpty() ? null : waiting.remove(id);
            if (future != null) {
                ended.add(future);
            }
        }

        Runnable completeRevoked() {
            if (ended.isEmpty()) {
                return () -> {};
            }
            List<CompletableFuture<Void>> futures = ended;
            ended = new ArrayList<>();
            return () -> futures.forEach(future -> future.complete(null));
        }

        /** Fails all futures: the renewals must be sent to the next leader. */
        Runnable failAll() {
            List<CompletableFuture<Void>> futures = new ArrayList<>(waiting.values());
            waiting.clear();
            return () -> futures.forEach(
                    future -> future.completeExceptionally(new RequestRejectedException(EtcdError.NOT_PRIMARY_LESSOR)));
        }
    }

    /** The leases that a tenant has requested, and how many of them have no keys. */
    public record LeaseCount(Tenant owner, int leases, int withoutKeys) {}

    /**
     * The granted and the remaining TTL of a lease.
     *
     * @param remainingSeconds rounded to whole seconds; 0 or less if an expired lease waits for its revoke
     */
    public record TimeToLive(long grantedSeconds, long remainingSeconds) {}

    /** The result of renewing a lease on this member. */
    sealed interface LeaseRenewalResult {
        /** The lease was renewed for its full TTL. */
        record Renewed(long ttlSeconds) implements LeaseRenewalResult {}

        /** The lease doesn't exist. */
        record NotFound() implements LeaseRenewalResult {}

        /** This member isn't the leader, and only the leader renews leases. */
        record NotLeader() implements LeaseRenewalResult {}

        /** The lease has expired. The stage completes when it is revoked. */
        record Expired(CompletionStage<Void> revoked) implements LeaseRenewalResult {}

        /**
         * The log contains a checkpoint with a shorter remaining TTL. It must be cleared first, because the next leader
         * would use it.
         */
        record Checkpointed(long term) implements LeaseRenewalResult {}
    }

    /**
     * A lease as it is stored on disk.
     *
     * @param ttlSeconds the granted TTL, at least the minimum of the cluster
     * @param remainingSeconds the remaining TTL at the last checkpoint; 0 if there was none since the last renewal
     */
    public record StoredLease(long id, long ttlSeconds, long remainingSeconds) {}

    /**
     * The remaining TTL of one lease in a checkpoint.
     *
     * @param seconds the TTL with which a new leader starts the lease; 0 for the full granted TTL
     */
    public record RemainingTtl(long id, long seconds) {}
}
