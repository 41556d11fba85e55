package dev.pharos.kvstore.lease;

import dev.pharos.kvstore.lease.LeaseStore.RemainingTtl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The expiry of each lease on the leader, for one term: created when the member becomes leader and dropped when it
 * steps down.
 *
 * <p><b>Grace.</b> After a restart of all members, a large fleet needs longer than a TTL to connect again. No lease
 * expires in the first minute after such a restart, nor in the first three of any term while many clients renew late.
 * Both times are shorter with fewer leases.
 *
 * <p>Guarded by the lock of {@link LeaseStore}.
 */
final class LeaseDeadlines {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final int SLOT_BITS = 28;

    /** What a late renewal buys: the grace lasts while twenty of them arrive each second. */
    private static final long GRACE_PER_LEASE_NANOS = SECOND_NANOS / 20;

    /** The first twenty buy nothing. */
    private static final long GRACE_THRESHOLD_NANOS = 20 * GRACE_PER_LEASE_NANOS;

    private static final long MAX_GRACE_AHEAD_NANOS = 10 * SECOND_NANOS;

    private static final long MAX_GRACE_AFTER_RESTART_NANOS = 60 * SECOND_NANOS;

    private static final long MAX_GRACE_NANOS = 180 * SECOND_NANOS;

    private final long term;
    private final long startNanos;
    private final LeaseTable leases;
    private final ExpiryTimerWheel wheel;
    /**
     * Leases with a proposed checkpoint that isn't applied yet. Before one of them is renewed, an entry must clear the
     * remaining TTL that the proposed checkpoint may still set.
     */
    private final BitSet checkpointing = new BitSet();
    /**
     * Leases for which an entry that clears the checkpoint may be in flight. No checkpoint is proposed for them until
     * they are renewed: it could be applied after the clearing entry, and nobody would notice.
     */
    private final BitSet clearing = new BitSet();

    /** Leases that buy no grace, so that a few of them can't keep one going: they are new, or have been late before. */
    private final BitSet counted = new BitSet();

    /** The current or last period of grace, since the start of the term. */
    private long graceFrom;

    private long graceUntil = -GRACE_THRESHOLD_NANOS;

    /** Grows with the number of leases at the start of the term. */
    private final long lastGrace;

    LeaseDeadlines(LeaseTable leases, long term, long nowNanos) {
        this.term = term;
        this.startNanos = nowNanos;
        this.leases = leases;
        this.lastGrace = Math.min(MAX_GRACE_NANOS, leases.size() * GRACE_PER_LEASE_NANOS);
        this.wheel = new ExpiryTimerWheel(leases.slotLimit());
    }

    long term() {
        return term;
    }

    /**
     * Starts every lease with its remaining TTL plus the extension. If more than {@code perSecond} leases would expire
     * within a second, the later ones get slightly more time.
     */
    void startAllWithExtension(Duration extension, int perSecond) {
        long[] order = leases.size() > perSecond ? sortedByExpiry() : liveSlots();
        long[] latest = new long[Math.min(perSecond, order.length)];
        for (int i = 0; i < order.length; i++) {
            int slot = (int) order[i] & ((1 << SLOT_BITS) - 1);
            long expiry = addSeconds(extension.toNanos(), leases.effectiveTtlSeconds(slot));
            if (i >= perSecond) {
                expiry = Math.max(expiry, addSeconds(latest[i % perSecond], 1));
            }
            latest[i % perSecond] = expiry;
            wheel.schedule(slot, expiry);
        }
    }

    private long[] liveSlots() {
        long[] order = new long[leases.size()];
        int count = 0;
        for (int slot = 0; slot < leases.slotLimit(); slot++) {
            if (leases.isLive(slot)) {
                order[count++] = slot;
            }
        }
        return order;
    }

    private long[] sortedByExpiry() {
        long[] order = liveSlots();
        for (int i = 0; i < order.length; i++) {
            order[i] |= leases.effectiveTtlSeconds((int) order[i]) << SLOT_BITS;
        }
        Arrays.sort(order);
        return order;
    }

    void start(int slot, long nowNanos) {
        counted.set(slot);
        wheel.schedule(slot, addSeconds(nanosSinceStart(nowNanos), leases.ttlSeconds(slot)));
    }

    void remove(int slot) {
        wheel.remove(slot);
        checkpointing.clear(slot);
        clearing.clear(slot);
    }

    boolean isExpired(int slot, long nowNanos) {
        return wheel.expiry(slot) <= expiredUpTo(nowNanos);
    }

    /** Stands still during a grace, so what had expired before stays expired. */
    private long expiredUpTo(long nowNanos) {
        long now = nanosSinceStart(nowNanos);
        return now < graceUntil ? graceFrom : now;
    }

    /** Call it before any lease has expired. */
    void startGraceAfterRestart(Duration sinceRestart) {
        graceUntil = Math.max(graceUntil, Math.min(lastGrace, MAX_GRACE_AFTER_RESTART_NANOS) - sinceRestart.toNanos());
    }

    /** A renewal is late in the last sixth of the TTL. Most clients renew after a third, and some after 80%. */
    private void countIfLate(int slot, long nowNanos) {
        long now = nanosSinceStart(nowNanos);
        if (now < lastGrace
                && !counted.get(slot)
                && wheel.expiry(slot) - now < addSeconds(0, leases.effectiveTtlSeconds(slot)) / 6) {
            counted.set(slot);
            graceFrom = now < graceUntil ? graceFrom : now;
            long bought = Math.max(now - GRACE_THRESHOLD_NANOS, graceUntil) + GRACE_PER_LEASE_NANOS;
            graceUntil = Math.max(graceUntil, Math.min(bought, Math.min(now + MAX_GRACE_AHEAD_NANOS, lastGrace)));
        }
    }

    boolean needsCheckpointClear(int slot) {
        return leases.remainingSeconds(slot) > 0 || checkpointing.get(slot);
    }

    void markClearing(int slot) {
        clearing.set(slot);
    }

    void renew(int slot, long nowNanos) {
        countIfLate(slot, nowNanos);
        clearing.clear(slot);
        wheel.renew(slot, addSeconds(nanosSinceStart(nowNanos), leases.ttlSeconds(slot)));
    }

    /** Gives a lease that hasn't expired its full TTL again, regardless of what the log says. */
    void extend(int slot, long nowNanos) {
        long expiry = addSeconds(nanosSinceStart(nowNanos), leases.ttlSeconds(slot));
        if (!isExpired(slot, nowNanos) && expiry > wheel.expiry(slot)) {
            countIfLate(slot, nowNanos);
            wheel.renew(slot, expiry);
        }
    }

    /** Returns whole seconds, rounded toward zero; negative if the lease expired at least a second ago. */
    long remainingSeconds(int slot, long nowNanos) {
        long seconds = (wheel.expiry(slot) - nanosSinceStart(nowNanos)) / SECOND_NANOS;
        return isExpired(slot, nowNanos) ? seconds : Math.max(0, seconds);
    }

    long expiry(int slot) {
        return wheel.expiry(slot);
    }

    int[] pollExpired(long nowNanos, int max) {
        return wheel.pollExpired(expiredUpTo(nowNanos), max);
    }

    void putBack(int slot, long nowNanos) {
        if (isExpired(slot, nowNanos)) {
            wheel.putBack(slot);
        }
    }

    void checkpointApplied(int slot) {
        checkpointing.clear(slot);
    }

    /**
     * The entry may have been proposed by the previous leader and applied only now. The renewal was then confirmed to
     * the client, but this leader started the lease with less time.
     */
    void checkpointCleared(int slot, long nowNanos) {
        checkpointing.clear(slot);
        extend(slot, nowNanos);
    }

    /**
     * Returns the checkpoints that are due in a range of slots: for leases that have more than an interval left, and
     * whose remaining TTL is at least an interval less than the stored one. A lease that is renewed more often than
     * that gets no checkpoint, because every renewal would have to clear it.
     */
    List<RemainingTtl> dueCheckpoints(int fromSlot, int toSlot, long intervalSeconds, long nowNanos) {
        List<RemainingTtl> due = new ArrayList<>();
        for (int slot = fromSlot; slot < toSlot; slot++) {
            if (leases.isLive(slot) && !clearing.get(slot)) {
                long left = -Math.floorDiv(nanosSinceStart(nowNanos) - wheel.expiry(slot), SECOND_NANOS);
                if (left > intervalSeconds && leases.effectiveTtlSeconds(slot) - left >= intervalSeconds) {
                    checkpointing.set(slot);
                    due.add(new RemainingTtl(leases.id(slot), left));
                }
            }
        }
        return due;
    }

    private long nanosSinceStart(long nowNanos) {
        return Math.max(0, nowNanos - startNanos);
    }

    /** The maximum TTL in nanoseconds is close to the limit of a long. */
    private static long addSeconds(long nanos, long seconds) {
        long span = seconds * SECOND_NANOS;
        return span > Long.MAX_VALUE - nanos ? Long.MAX_VALUE : nanos + span;
    }
}
