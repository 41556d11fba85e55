package dev.pharos.recipes.queue;

import java.time.Duration;

/**
 * The options of a {@link WorkQueue}. All processes that use a queue should use the same options.
 *
 * @param capacity the maximum number of unfinished items; {@link Long#MAX_VALUE} for no limit
 * @param maxAttempts the number of attempts after which an item becomes a dead letter
 * @param retryDelay the delay after the first failure. The delay doubles with each further failure, up to 12 times
 * @param claimTimeout the time after which a claimed item is given to another consumer, even if its current consumer is
 *     still alive
 */
public record QueueOptions(long capacity, int maxAttempts, Duration retryDelay, Duration claimTimeout) {
    /** About a hundred years. */
    static final Duration FOREVER = Duration.ofDays(100 * 365);

    private static final QueueOptions DEFAULT = new QueueOptions(Long.MAX_VALUE, 10, Duration.ofSeconds(1), FOREVER);

    /** Returns the defaults: no capacity limit, 10 attempts, a retry delay of one second, and no claim timeout. */
    public static QueueOptions defaults() {
        return DEFAULT;
    }

    public QueueOptions {
        if (capacity < 1 || maxAttempts < 1) {
            throw new IllegalArgumentException("capacity and maxAttempts must be at least 1");
        }
        if (retryDelay.isNegative() || claimTimeout.isNegative() || claimTimeout.isZero()) {
            throw new IllegalArgumentException("retryDelay must not be negative, and claimTimeout must be positive");
        }
    }

    public QueueOptions withCapacity(long max) {
        return new QueueOptions(max, maxAttempts, retryDelay, claimTimeout);
    }

    public QueueOptions withMaxAttempts(int max) {
        return new QueueOptions(capacity, max, retryDelay, claimTimeout);
    }

    public QueueOptions withRetryDelay(Duration delay) {
        return new QueueOptions(capacity, maxAttempts, delay, claimTimeout);
    }

    public QueueOptions withClaimTimeout(Duration timeout) {
        return new QueueOptions(capacity, maxAttempts, retryDelay, timeout);
    }

    boolean isBounded() {
        return capacity < Long.MAX_VALUE;
    }
}
