package dev.pharos.recipes.internal.retry;

import dev.pharos.wire.internal.ExponentialBackoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Schedules the retries of one task, each at a random time within the delay of an {@link ExponentialBackoff}. The first
 * attempts after a conflict are repeated without a delay. Not thread-safe.
 */
public final class RetryBackoff {
    /** The number of retries without a delay after a conflict. */
    private static final int IMMEDIATE_RETRIES = 3;

    /** A failure skips the shorter delays, so that a failing server isn't called again at once. */
    private static final Duration DELAY_AFTER_FAILURE = Duration.ofMillis(32);

    private static final Duration INITIAL_DELAY = Duration.ofMillis(2);
    private static final Duration MAX_DELAY = Duration.ofMillis(1 << 20);

    private final long maxNanos;
    private final ExponentialBackoff backoff = new ExponentialBackoff(INITIAL_DELAY, MAX_DELAY);
    private int immediateRetriesLeft = IMMEDIATE_RETRIES;

    public RetryBackoff(Duration maxDelay) {
        this.maxNanos = maxDelay.toNanos();
    }

    /**
     * Completes when the next attempt after a write conflict may start. The first ones complete at once: the next
     * attempt is likely to win, and a delay would only make what was read older.
     */
    public CompletableFuture<Void> next() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        if (immediateRetriesLeft > 0) {
            immediateRetriesLeft--;
            end.complete(null);
            return end;
        }
        long limit = Math.min(backoff.nextDelay().toNanos(), maxNanos);
        long nanos = ThreadLocalRandom.current().nextLong(limit) + 1;
        return end.completeOnTimeout(null, nanos, TimeUnit.NANOSECONDS);
    }

    /** Completes when the next attempt after a failure may start, which is never at once. */
    public CompletableFuture<Void> afterFailure() {
        immediateRetriesLeft = 0;
        backoff.skipTo(DELAY_AFTER_FAILURE);
        return next();
    }

    /** Starts again with the shortest delay. */
    public void reset() {
        immediateRetriesLeft = IMMEDIATE_RETRIES;
        backoff.reset();
    }
}
