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
 * <p><b>Grace period.</b> After a restart of all members, many clients may need longer than a TTL to reconnect. No
 * lease expires in the first minute after such a restart, nor in the first three minutes of any term while many clients
 * renew late. Both periods are shorter if there are fewer leases.
 *
 * <p>Guarded by the lock of {@link LeaseStore}.
 */
final class LeaseDeadlines {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final int SLOT_BITS = 28;

    /** Each late renewal extends the grace period by this much, so twenty per second sustain it. */
    private static final long GRACE_PER_LEASE_NANOS = SECOND_NANOS / 20;

    /** The first twenty late renewals do not start a grace period. */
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
     * they are renewed: it could be applied after the clearing entry, without being noticed.
     */
    private final BitSet clearing = new BitSet();

    /**
     * New leases and those that were late before. They do not extend the grace period, so a few leases cannot sustain
     * it.
     */
    private final BitSet counted = new BitSet();

    /** The bounds of the current or last grace period, relative to the start of the term. */
    private long graceFrom;

    private long graceUntil = -GRACE_THRESHOLD_NANOS;

    /** The latest possible end of a grace period. Proportional to the number of leases at the start of the term. */
    private final long graceLimit;

    LeaseDeadlines(LeaseTable leases, long term, long nowNanos) {
        this.term = term;
        this.startNanos = nowNanos;
        this.leases = leases;
        this.graceLimit = Math.min(MAX_GRACE_NANOS, leases.size() * GRACE_PER_LEASE_NANOS);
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

    /** Returns the time for expiry checks. It is frozen during a grace period, and expired leases stay expired. */
    private long expiredUpTo(long nowNanos) {
        long now = nanosSinceStart(nowNanos);
        return now < graceUntil ? graceFrom : now;
    }

    /** Call it before any lease has expired. */
    void startGraceAfterRestart(Duration sinceRestart) {
        graceUntil = Math.max(graceUntil, Math.min(graceLimit, MAX_GRACE_AFTER_RESTART_NANOS) - sinceRestart.toNanos());
    }

    /** A renewal is late in the last sixth of the TTL. Most clients renew after a third, and some after 80%. */
    private void countIfLate(int slot, long nowNanos) {
        long now = nanosSinceStart(nowNanos);
        if (now < graceLimit
                && !counted.get(slot)
                && wheel.expiry(slot) - now < addSeconds(0, leases.effectiveTtlSeconds(slot)) / 6) {
            counted.set(slot);
            graceFrom = now < graceUntil ? graceFrom : now;
            long extended = Math.max(now - GRACE_THRESHOLD_NANOS, graceUntil) + GRACE_PER_LEASE_NANOS;
            graceUntil = Math.max(graceUntil, Math.min(extended, Math.min(now + MAX_GRACE_AHEAD_NANOS, graceLimit)));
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
