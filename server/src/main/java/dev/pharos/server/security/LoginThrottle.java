package dev.pharos.server.security;

import dev.pharos.runtime.budget.TokenBucket;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits the rate of failed logins per source, with a token bucket. An attempt is charged before its password is
 * checked, so parallel guesses count too, and a success is refunded. Thread-safe.
 */
final class LoginThrottle {
    private static final Duration MAX_DELAY = Duration.ofSeconds(3);
    private static final int MAX_SOURCES = 10_000;

    private final int burst;
    private final Duration interval;
    private final LongSupplier nanoClock;

    private final Cache<String, TokenBucket> buckets = Caffeine.newBuilder()
            .maximumSize(MAX_SOURCES)
            .executor(Runnable::run)
            .build();

    /** Allows {@code burst} failures at once, and then one per interval. */
    LoginThrottle(int burst, Duration interval, LongSupplier nanoClock) {
        this.burst = burst;
        this.interval = interval;
        this.nanoClock = nanoClock;
    }

    /**
     * Charges an attempt, and returns how many nanoseconds it must wait.
     *
     * @throws RequestRejectedException if that would be too long; nothing is charged then
     */
    synchronized long charge(String source) {
        long now = nanoClock.getAsLong();
        TokenBucket bucket = buckets.get(source, first -> new TokenBucket(burst, (double) interval.toNanos(), now));
        long delay = bucket.nanosUntil(1, now);
        if (delay > MAX_DELAY.toNanos()) {
            throw new RequestRejectedException(
                    EtcdError.TOO_MANY_REQUESTS,
                    "too many failed logins from this address; try again in a few seconds");
        }
        bucket.take(1, now);
        return delay;
    }

    synchronized void refund(String source) {
        TokenBucket bucket = buckets.getIfPresent(source);
        if (bucket != null) {
            bucket.take(-1, nanoClock.getAsLong());
        }
    }
}
