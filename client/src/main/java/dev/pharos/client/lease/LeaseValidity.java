package dev.pharos.client.lease;

import java.util.concurrent.TimeUnit;

/**
 * How long a lease is certainly valid. A server counts the TTL from the arrival of a renewal, and the client from its
 * sending, which is earlier. With a margin for clock drift, the client therefore never considers a lease valid for
 * longer than the servers do.
 *
 * <pre>
 *   sent -------- renewed again -------- half ---------------------- end -- + TTL
 *     |          (by a third of TTL)       |                          |margin|
 *     +------------ HELD ------------------+------- UNCERTAIN --------+- LOST
 * </pre>
 *
 * @param renewedAt when the last successful renewal was sent, by the clock of the {@code SerialScheduler}
 * @param ttlNanos the granted TTL
 */
record LeaseValidity(long renewedAt, long ttlNanos) {
    /** The validity of a lost lease, at any time. */
    static final LeaseValidity EXPIRED = new LeaseValidity(0, 0);

    /**
     * The margin for clock drift: 1 %. A synchronised clock is slewed by at most 1 in 2,000, and its crystal is off by
     * less. Between two machines that makes at most 1 in 500; the margin is five times that.
     */
    private static final int MARGIN_DIVISOR = 100;

    private static final int RENEWALS_PER_TTL = 3;
    private static final int CHECKS_PER_TTL = 6;

    /** 146 years, so that sums don't overflow. */
    private static final long MAX_TTL_NANOS = Long.MAX_VALUE / 2;

    /**
     * 2^64 divided by the golden ratio. The low 64 bits of its multiples are spread very evenly (Fibonacci hashing).
     */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    static LeaseValidity ofSeconds(long since, long seconds) {
        return new LeaseValidity(since, Math.min(TimeUnit.SECONDS.toNanos(seconds), MAX_TTL_NANOS));
    }

    boolean isExpired() {
        return ttlNanos == 0;
    }

    long expiresAt() {
        return renewedAt + ttlNanos - ttlNanos / MARGIN_DIVISOR;
    }

    long remainingAt(long now) {
        return Math.max(0, expiresAt() - now);
    }

    LeaseState stateAt(long now) {
        if (now >= expiresAt()) {
            return LeaseState.LOST;
        }
        return now - renewedAt < ttlNanos / 2 ? LeaseState.HELD : LeaseState.UNCERTAIN;
    }

    /**
     * Returns when the lease should be renewed: within a third of its TTL. The lease's id determines the moment within
     * that third, so that thousands of leases that were granted or renewed together spread out.
     */
    long nextRenewal(long lease) {
        long period = ttlNanos / RENEWALS_PER_TTL;
        long offset = Math.multiplyHigh((lease * GOLDEN_RATIO) >>> 1, period << 1);
        return renewedAt + period - Math.floorMod(renewedAt - offset, period);
    }

    /** Returns how long a server may take to respond before another one is tried. */
    long responseTimeout() {
        return ttlNanos / CHECKS_PER_TTL;
    }

    /** Returns when to check a lease again whose renewal is still unanswered. */
    long nextCheck(long now) {
        return Math.min(expiresAt(), now + responseTimeout() - (now - renewedAt) % responseTimeout());
    }
}
