package dev.pharos.client.internal.failover;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a call has waited for a response, and whether that is too long. Some responses take long: each time
 * the member passes a health check, the threshold doubles. Thread-safe.
 */
public final class ResponseTimer {
    static final long DEFAULT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private volatile @Nullable Object connectionId;
    private volatile long startedAt;
    private volatile long thresholdNanos = DEFAULT_NANOS;

    /** Starts when a request was sent on this connection. */
    void start(Object connection, long now) {
        startedAt = now;
        thresholdNanos = DEFAULT_NANOS;
        connectionId = connection;
    }

    /** Stops when the response has arrived, or if nothing can be done about the delay. */
    public void stop() {
        connectionId = null;
    }

    public boolean isStopped() {
        return connectionId == null;
    }

    /** Returns the connection on which the response is overdue, or null. */
    @Nullable
    Object overdueOn(long now) {
        return now - startedAt > thresholdNanos ? connectionId : null;
    }

    void extend() {
        thresholdNanos *= 2;
    }
}
