package dev.pharos.recipes.internal.retry;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.internal.CompletionCause;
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
    private static final long MAX_TRANSIENT_NANOS = TimeUnit.SECONDS.toNanos(1);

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
        return next(maxNanos);
    }

    /**
     * Completes when the next attempt after a failure may start. For transient failures the delay is at most a second,
     * so that a cluster is used again soon after it is back. Other failures last until an operator fixes the cause.
     */
    public CompletableFuture<Void> after(Throwable failure) {
        immediateRetriesLeft = 0;
        backoff.skipTo(DELAY_AFTER_FAILURE);
        boolean isTransient = CompletionCause.of(failure) instanceof CallFailedException call && call.isTransient();
        return next(isTransient ? Math.min(maxNanos, MAX_TRANSIENT_NANOS) : maxNanos);
    }

    private CompletableFuture<Void> next(long max) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        if (immediateRetriesLeft > 0) {
            immediateRetriesLeft--;
            end.complete(null);
            return end;
        }
        long limit = Math.min(backoff.nextDelay().toNanos(), max);
        long nanos = ThreadLocalRandom.current().nextLong(limit) + 1;
        return end.completeOnTimeout(null, nanos, TimeUnit.NANOSECONDS);
    }

    /** Starts again with the shortest delay. */
    public void reset() {
        immediateRetriesLeft = IMMEDIATE_RETRIES;
        backoff.reset();
    }
}
