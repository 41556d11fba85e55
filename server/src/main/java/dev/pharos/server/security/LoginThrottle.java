package dev.pharos.server.security;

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

    private final long intervalNanos;
    private final long burstNanos;
    private final LongSupplier nanoClock;

    /** When each source's bucket will be full again. */
    private final Cache<String, Long> fullAtNanos = Caffeine.newBuilder()
            .maximumSize(MAX_SOURCES)
            .executor(Runnable::run)
            .build();

    /** Allows {@code burst} failures at once, and then one per interval. */
    LoginThrottle(int burst, Duration interval, LongSupplier nanoClock) {
        this.intervalNanos = interval.toNanos();
        this.burstNanos = burst * intervalNanos;
        this.nanoClock = nanoClock;
    }

    /**
     * Charges an attempt, and returns how many nanoseconds it must wait.
     *
     * @throws RequestRejectedException if that would be too long; nothing is charged then
     */
    synchronized long charge(String source) {
        long now = nanoClock.getAsLong();
        long debt = Math.max(0, fullAtNanos.asMap().getOrDefault(source, now) - now) + intervalNanos;
        if (debt - burstNanos > MAX_DELAY.toNanos()) {
            throw new RequestRejectedException(
                    EtcdError.TOO_MANY_REQUESTS,
                    "too many failed logins from this address; try again in a few seconds");
        }
        fullAtNanos.put(source, now + debt);
        return Math.max(0, debt - burstNanos);
    }

    synchronized void refund(String source) {
        fullAtNanos.asMap().computeIfPresent(source, (same, at) -> at - intervalNanos);
    }
}
