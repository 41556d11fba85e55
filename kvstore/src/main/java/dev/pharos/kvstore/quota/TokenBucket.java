package dev.pharos.kvstore.quota;

/** A rate limit that allows a burst of one second. A larger cost is allowed too, and leaves a debt. Not thread-safe. */
final class TokenBucket {
    /** Each member may have allowed a large cost at the same moment. */
    private static final int MAX_MEMBERS = 7;

    private double perSecond;
    private double tokens;
    private long filledNanos;

    /** A new rate starts without a debt. */
    void setRate(long newPerSecond, long nowNanos) {
        if ((double) newPerSecond != perSecond) {
            perSecond = (double) newPerSecond;
            tokens = perSecond;
            filledNanos = nowNanos;
        }
    }

    boolean has(long cost, long nowNanos) {
        fill(nowNanos);
        return cost == 0 || (perSecond > 0 && tokens >= Math.min((double) cost, perSecond));
    }

    /** The debt is bounded, because a member that catches up takes for minutes of writes at once. */
    void take(long cost, long nowNanos) {
        fill(nowNanos);
        tokens =
                Math.min(tokens, Math.max(tokens - (double) cost, -Math.max(perSecond, (double) (MAX_MEMBERS * cost))));
    }

    private void fill(long nowNanos) {
        tokens = Math.min(perSecond, tokens + perSecond * (double) (nowNanos - filledNanos) / 1e9);
        filledNanos = nowNanos;
    }
}
