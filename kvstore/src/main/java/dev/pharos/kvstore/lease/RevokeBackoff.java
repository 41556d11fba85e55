package dev.pharos.kvstore.lease;

import dev.pharos.wire.internal.ExponentialBackoff;
import java.time.Duration;

/**
 * Exponential backoff for revokes while an alarm rejects them, so that the log doesn't fill up with entries that have
 * no effect. Owned by the reaper's thread.
 */
final class RevokeBackoff {
    static final Duration INITIAL_DELAY = Duration.ofMillis(500);
    static final Duration MAX_DELAY = Duration.ofSeconds(8);

    private static final System.Logger LOG = System.getLogger(RevokeBackoff.class.getName());

    private final ExponentialBackoff backoff = new ExponentialBackoff(INITIAL_DELAY, MAX_DELAY);
    private boolean isActive;

    private long nextAttemptNanos;

    /** Many revokes may be in flight and rejected together; only the first rejection extends the delay. */
    void rejected(long nowNanos) {
        if (!isActive()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "expired leases can't be revoked while an alarm is active; retrying until the alarm is cleared"
                            + " (see 'etcdctl alarm list')");
            start(nowNanos);
        } else if (mayRetry(nowNanos)) {
            start(nowNanos);
        }
    }

    private void start(long nowNanos) {
        isActive = true;
        nextAttemptNanos = nowNanos + backoff.nextDelay().toNanos();
    }

    void applied() {
        isActive = false;
        backoff.reset();
    }

    /**
     * Returns whether the last revokes were rejected. One revoke is then enough to test whether the alarm is cleared.
     */
    boolean isActive() {
        return isActive;
    }

    boolean mayRetry(long nowNanos) {
        return !isActive() || nowNanos - nextAttemptNanos >= 0;
    }
}
