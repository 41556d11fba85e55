package dev.pharos.wire.internal;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** Exponential backoff: the delays between the attempts of one task, which double up to a maximum. Not thread-safe. */
public final class ExponentialBackoff {
    private final long initialNanos;
    private final long maxNanos;
    private long nextNanos;

    /** @throws IllegalArgumentException if the initial delay isn't positive, or is longer than the maximum */
    public ExponentialBackoff(Duration initialDelay, Duration maxDelay) {
        this.initialNanos = initialDelay.toNanos();
        this.maxNanos = maxDelay.toNanos();
        this.nextNanos = initialNanos;
        if (initialNanos <= 0 || initialNanos > maxNanos) {
            throw new IllegalArgumentException(
                    "the initial delay must be positive and at most " + maxDelay + ", but is " + initialDelay);
        }
    }

    /** Returns the delay before the next attempt, and doubles the following delay. */
    public Duration nextDelay() {
        long nanos = nextNanos;
        nextNanos = nanos > maxNanos / 2 ? maxNanos : 2 * nanos;
        return Duration.ofNanos(nanos);
    }

    /**
     * Returns a random number of milliseconds between half of {@link #nextDelay} and all of it. The jitter keeps
     * clients that failed together from retrying together.
     */
    public long nextMillisWithJitter(RandomGenerator random) {
        int half = Math.toIntExact(nextDelay().toMillis() / 2);
        return (long) half + random.nextInt(half + 1);
    }

    /** Skips the delays that are shorter than the given delay. The maximum still applies. */
    public void skipTo(Duration delay) {
        nextNanos = Math.max(nextNanos, Math.min(delay.toNanos(), maxNanos));
    }

    /** Starts again with the initial delay. */
    public void reset() {
        nextNanos = initialNanos;
    }
}
