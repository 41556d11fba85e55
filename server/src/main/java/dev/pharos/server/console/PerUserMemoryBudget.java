package dev.pharos.server.console;

import java.util.HashMap;
import java.util.Map;

/** A number of bytes that users share, so that none of them can take more than half. Thread-safe. */
final class PerUserMemoryBudget {
    private final long maxBytes;

    /** Guarded by {@code this}, like the field below. */
    private final Map<String, Long> byUser = new HashMap<>();

    private long usedBytes;

    PerUserMemoryBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Takes some bytes if there are enough. A user that has none may take more than its share at once.
     *
     * @param user empty without authentication; then there are no shares
     */
    synchronized boolean tryAcquire(String user, long bytes) {
        long own = byUser.getOrDefault(user, 0L);
        if (usedBytes + bytes > maxBytes || (!user.isEmpty() && own > 0 && own + bytes > maxBytes / 2)) {
            return false;
        }
        usedBytes += bytes;
        byUser.put(user, own + bytes);
        return true;
    }

    synchronized void release(String user, long bytes) {
        usedBytes -= bytes;
        byUser.computeIfPresent(user, (same, own) -> own == bytes ? null : own - bytes);
    }
}
