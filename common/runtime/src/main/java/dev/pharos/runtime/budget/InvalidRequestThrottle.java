package dev.pharos.runtime.budget;

import java.util.concurrent.TimeUnit;

/**
 * Limits one connection to a megabyte of long invalid requests per second. Such requests are rejected immediately, so
 * nothing else slows down a client that repeats them. A single request causes no pause. Owned by the event loop of the
 * connection.
 */
public final class InvalidRequestThrottle {
    private static final long UNCOUNTED_BYTES = 64 * 1024;
    private static final long NANOS_PER_BYTE = 1_000;
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final TokenBucket bytes;

    public InvalidRequestThrottle(long nowNanos) {
        this.bytes = new TokenBucket(0, NANOS_PER_BYTE, nowNanos);
    }

    /** Counts an invalid request, and returns how long to wait before the next request is read. */
    public long pauseNanos(long requestBytes, long nowNanos) {
        if (requestBytes <= UNCOUNTED_BYTES) {
            return 0;
        }
        long debt = bytes.nanosUntil(0, nowNanos);
        long pause = Math.min(MAX_PAUSE_NANOS, debt);
        // The debt beyond the longest pause is forgiven.
        bytes.take((double) requestBytes - (double) (debt - pause) / NANOS_PER_BYTE, nowNanos);
        return pause;
    }
}
