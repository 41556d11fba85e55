package dev.pharos.server.observation.log;

import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Limits repeated messages: of each message, it passes the first hundred within a second, then every hundredth.
 * Messages are identified by a hash in a table of fixed size, so two messages that collide share one limit.
 *
 * <p>Thread-safe. If two threads start a new second at the same time, the count may be off by one.
 */
final class LogSampler {
    private static final int SLOTS = 4096;
    private static final int FIRST = 100;
    private static final int THEREAFTER = 100;
    private static final long WINDOW_MILLIS = 1000;

    private final AtomicIntegerArray counts = new AtomicIntegerArray(SLOTS);
    private final AtomicLongArray windowEnds = new AtomicLongArray(SLOTS);

    boolean shouldLog(LogLevel level, String message, long nowMillis) {
        int slot = Math.floorMod(message.hashCode() * 31 + level.label().hashCode(), SLOTS);
        long end = windowEnds.get(slot);
        int count;
        if (nowMillis >= end && windowEnds.compareAndSet(slot, end, nowMillis + WINDOW_MILLIS)) {
            counts.set(slot, 1);
            count = 1;
        } else {
            count = counts.incrementAndGet(slot);
        }
        return count <= FIRST || (count - FIRST) % THEREAFTER == 0;
    }
}
