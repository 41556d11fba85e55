package dev.pharos.server.observation.log;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The bounded queue of lines for the log writer. Adding a line never blocks: if the queue is full, the line is dropped
 * and counted. Thread-safe: guarded by its lock, which is never held while something blocks.
 */
final class LogLineQueue {
    private final int maxLines;
    private final long maxChars;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<String> lines = new ArrayDeque<>();
    private long queuedChars;
    private long dropped;
    private boolean writing;
    private boolean closed;

    LogLineQueue(int maxLines, long maxChars) {
        this.maxLines = maxLines;
        this.maxChars = maxChars;
    }

    /** Returns false if the line was dropped. */
    boolean offer(String line) {
        lock.lock();
        try {
            // A single line may have any length; otherwise a long one could never be written.
            boolean full = lines.size() >= maxLines || (queuedChars + line.length() > maxChars && !lines.isEmpty());
            if (full || closed) {
                dropped++;
                return false;
            }
            lines.add(line);
            queuedChars += line.length();
            changed.signalAll();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Waits for lines and moves all of them to {@code target}. Returns false if the queue is closed and empty. */
    boolean take(List<String> target) throws InterruptedException {
        lock.lock();
        try {
            writing = false;
            changed.signalAll();
            while (lines.isEmpty() && !closed) {
                changed.await();
            }
            if (lines.isEmpty()) {
                return false;
            }
            writing = true;
            target.addAll(lines);
            lines.clear();
            queuedChars = 0;
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the number of lines dropped since the last call. */
    long takeDropped() {
        lock.lock();
        try {
            long count = dropped;
            dropped = 0;
            return count;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until all queued lines are written, or until the timeout. An interrupt doesn't end the wait; the thread's
     * interrupt status is set again afterwards.
     */
    boolean awaitWritten(long timeoutNanos) {
        long left = timeoutNanos;
        boolean interrupted = false;
        lock.lock();
        try {
            while (!lines.isEmpty() || writing) {
                if (left <= 0) {
                    return false;
                }
                long start = System.nanoTime();
                try {
                    changed.await(left, TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    // The last lines before an exit are worth the short wait.
                    interrupted = true;
                }
                left -= System.nanoTime() - start;
            }
            return true;
        } finally {
            lock.unlock();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    void close() {
        lock.lock();
        try {
            closed = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
