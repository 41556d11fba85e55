package dev.pharos.kvstore.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The queue of tasks for the hub's thread. Bounded by its producers: each stream has a limited number of pending
 * requests, one notification that it is ready and one that it is closed, and the history has at most two results.
 * Guarded by its own lock.
 */
final class WatchTaskQueue {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition notEmpty = lock.newCondition();
    private final ArrayDeque<Consumer<WatchEngine>> tasks = new ArrayDeque<>();
    private boolean woken;
    private boolean closed;

    /** Adds a task. Returns false if the queue is closed. */
    boolean put(Consumer<WatchEngine> task) {
        lock.lock();
        try {
            if (closed) {
                return false;
            }
            tasks.add(task);
            notEmpty.signal();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Makes {@link #take} return even if there is no task. */
    void wake() {
        lock.lock();
        try {
            woken = true;
            notEmpty.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Waits for tasks until the timeout. */
    List<Consumer<WatchEngine>> take(long timeoutNanos) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long remaining = timeoutNanos;
            while (tasks.isEmpty() && !woken && !closed && remaining > 0) {
                remaining = notEmpty.awaitNanos(remaining);
            }
            woken = false;
            return drain();
        } finally {
            lock.unlock();
        }
    }

    List<Consumer<WatchEngine>> drain() {
        lock.lock();
        try {
            List<Consumer<WatchEngine>> taken = new ArrayList<>(tasks);
            tasks.clear();
            return taken;
        } finally {
            lock.unlock();
        }
    }

    boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }

    void close() {
        lock.lock();
        try {
            closed = true;
            notEmpty.signalAll();
        } finally {
            lock.unlock();
        }
    }

    static long timeout(boolean moreToDo, long nanosToDeadline) {
        return moreToDo ? 0 : Math.min(Math.max(nanosToDeadline, 0), TimeUnit.HOURS.toNanos(1));
    }
}
