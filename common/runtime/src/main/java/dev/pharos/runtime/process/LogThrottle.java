package dev.pharos.runtime.process;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;

/**
 * Rate limit for log messages that clients or peers can cause at any rate: the first event is logged at once, later
 * ones at most every ten seconds with the number of events. Thread-safe.
 */
public final class LogThrottle {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    @GuardedBy("this")
    private long nextLogNanos = System.nanoTime();

    @GuardedBy("this")
    private long events;

    /**
     * Counts an event. Returns the number of events since the last log message, or 0 if nothing should be logged now.
     */
    public synchronized long eventsToLog() {
        events++;
        long now = System.nanoTime();
        if (now - nextLogNanos < 0) {
            return 0;
        }
        nextLogNanos = now + INTERVAL_NANOS;
        long result = events;
        events = 0;
        return result;
    }
}
