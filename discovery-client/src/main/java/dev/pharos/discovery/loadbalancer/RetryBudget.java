package dev.pharos.discovery.loadbalancer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;

/**
 * Limits retries to a tenth of the recent successful calls, plus a small reserve. Only successes refill the reserve,
 * because a refill by time would let many quiet callers overload a service together. Thread-safe.
 */
final class RetryBudget {
    private static final double RESERVE = 5;
    private static final double RETRIES_PER_SUCCESS = 0.1;
    private static final double DECAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    @GuardedBy("this")
    private double balance = RESERVE;

    @GuardedBy("this")
    private long updatedAt;

    synchronized void recordSuccess(long now) {
        decay(now);
        balance += RETRIES_PER_SUCCESS;
    }

    /** Charges a retry a second time, because it added load without helping. */
    synchronized void recordFailedRetry() {
        balance = Math.max(0, balance - 1);
    }

    synchronized boolean tryRetry(long now) {
        decay(now);
        if (balance < 1) {
            return false;
        }
        balance--;
        return true;
    }

    @GuardedBy("this")
    private void decay(long now) {
        if (balance > RESERVE) {
            balance = RESERVE + (balance - RESERVE) * Math.exp(Math.min(0, updatedAt - now) / DECAY_NANOS);
        }
        updatedAt = now;
    }
}
