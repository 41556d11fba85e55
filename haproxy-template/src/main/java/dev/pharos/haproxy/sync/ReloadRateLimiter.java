package dev.pharos.haproxy.sync;

import dev.pharos.runtime.budget.TokenBucket;
import java.time.Duration;

/**
 * A token bucket that limits reloads: some in a burst, then one per interval. Each reload of HAProxy leaves an old
 * process until its last connection ends. Not thread-safe; the caller passes the time in.
 */
public final class ReloadRateLimiter {
    private final TokenBucket reloads;
    private final long gapNanos;
    private long taken;
    private long postponedUntil;

    /**
     * Creates a limiter with a full burst.
     *
     * @param burst how many reloads may follow each other, with only the gap between them
     * @param every the interval after which another one is allowed, up to the burst
     */
    public ReloadRateLimiter(int burst, Duration every, Duration gap, long now) {
        this.reloads = new TokenBucket(burst, (double) Math.max(1, every.toNanos()), now);
        this.gapNanos = gap.toNanos();
        this.taken = now - gapNanos;
        this.postponedUntil = now;
    }

    /** Returns how long the next reload has to wait; zero if it is allowed now. */
    Duration untilNext(long now) {
        return Duration.ofNanos(
                Math.max(reloads.nanosUntil(1, now), Math.max(taken + gapNanos - now, postponedUntil - now)));
    }

    /** Allows no reload for a while. The same time must pass before the next postponement, so reloads cannot starve. */
    void postpone(long now, Duration time) {
        if (now - postponedUntil >= time.toNanos()) {
            postponedUntil = now + time.toNanos();
        }
    }

    /** Records a reload. */
    void take(long now) {
        reloads.take(1, now);
        taken = now;
    }
}
