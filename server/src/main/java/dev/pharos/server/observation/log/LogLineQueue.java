package dev.pharos.server.observation.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The bounded queue of lines for the log writer. Adding a line never blocks: if the queue is full, the line is dropped
 * and counted. Thread-safe; its lock is never held while something blocks.
 */
final class LogLineQueue {
    private final int maxLines;
    private final long maxChars;

    @GuardedBy("this")
    private final ArrayDeque<String> lines = new ArrayDeque<>();

    @GuardedBy("this")
    private long queuedChars;

    @GuardedBy("this")
    private long dropped;

    @GuardedBy("this")
    private boolean writing;

    @GuardedBy("this")
    private boolean closed;

    LogLineQueue(int maxLines, long maxChars) {
        this.maxLines = maxLines;
        this.maxChars = maxChars;
    }

    /** Returns false if the line was dropped. */
    synchronized boolean offer(String line) {
        // A single line may have any length; otherwise a long one could never be written.
        boolean full = lines.size() >= maxLines || (queuedChars + line.length() > maxChars && !lines.isEmpty());
        if (full || closed) {
            dropped++;
            return false;
        }
        lines.add(line);
        queuedChars += line.length();
        notifyAll();
        return true;
    }

    /** Waits for lines and moves all of them to {@code target}. Returns false if the queue is closed and empty. */
    synchronized boolean take(List<String> target) throws InterruptedException {
        writing = false;
        notifyAll();
        while (lines.isEmpty() && !closed) {
            wait();
        }
        if (lines.isEmpty()) {
            return false;
        }
        writing = true;
        target.addAll(lines);
        lines.clear();
        queuedChars = 0;
        return true;
    }

    /** Returns the number of lines dropped since the last call. */
    synchronized long takeDropped() {
        long count = dropped;
        dropped = 0;
        return count;
    }

    /**
     * Waits until all queued lines are written, or until the timeout. An interrupt doesn't end the wait; the thread's
     * interrupt status is set again afterwards.
     */
    synchronized boolean awaitWritten(long timeoutNanos) {
        long left = timeoutNanos;
        boolean interrupted = false;
        try {
            while (!lines.isEmpty() || writing) {
                if (left <= 0) {
                    return false;
                }
                long start = System.nanoTime();
                try {
                    TimeUnit.NANOSECONDS.timedWait(this, left);
                } catch (InterruptedException e) {
                    // The last lines before an exit are worth the short wait.
                    interrupted = true;
                }
                left -= System.nanoTime() - start;
            }
            return true;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    synchronized void close() {
        closed = true;
        notifyAll();
    }
}
