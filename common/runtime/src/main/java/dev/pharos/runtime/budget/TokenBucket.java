package dev.pharos.runtime.budget;

/**
 * A rate limit that allows bursts. The bucket starts full and is refilled at a constant rate. A caller may take more
 * tokens than there are, which leaves a debt. Not thread-safe; the caller passes the time in.
 */
public final class TokenBucket {
    private final double capacity;
    private final double nanosPerToken;
    private double tokens;
    private long filledAtNanos;

    public TokenBucket(double capacity, double nanosPerToken, long nowNanos) {
        this.capacity = capacity;
        this.nanosPerToken = nanosPerToken;
        this.tokens = capacity;
        this.filledAtNanos = nowNanos;
    }

    /** Returns the number of tokens, which is negative while there is a debt. */
    public double available(long nowNanos) {
        tokens = Math.min(capacity, tokens + (double) (nowNanos - filledAtNanos) / nanosPerToken);
        filledAtNanos = nowNanos;
        return tokens;
    }

    /** Returns how long it takes until the bucket has this many tokens; 0 if it has them now. */
    public long nanosUntil(double wanted, long nowNanos) {
        return Math.max(0, Math.round((wanted - available(nowNanos)) * nanosPerToken));
    }

    /** Removes tokens. A negative count returns them. */
    public void take(double count, long nowNanos) {
        tokens = Math.min(capacity, available(nowNanos) - count);
    }
}
