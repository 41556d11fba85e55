package dev.pharos.client.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The default executor for callbacks: a thread pool that grows when callbacks block. Most callbacks return at once, so
 * two threads share them: waking one thread for each of thousands of responses costs more than the callbacks. As long
 * as tasks wait in the queue, more threads are added, so a blocking callback doesn't delay others.
 *
 * <p>The queue is bounded by the number of watches, leases and calls, each of which has at most one task in it.
 * Thread-safe.
 */
public final class CallbackThreadPool implements Executor {
    private static final int MIN_THREADS = 2;
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);
    private static final long CHECK_MILLIS = 10;

    private final AtomicInteger number = new AtomicInteger();
    private final ThreadPoolExecutor threads;
    private final AtomicBoolean isCheckScheduled = new AtomicBoolean();

    /** Tasks submitted up to the last check. Owner: the running check. */
    private long submittedTasks;

    /** The largest size that was needed since {@link #trimmedAtNanos}. Owner: the running check. */
    private int peakSize;

    private long trimmedAtNanos = System.nanoTime();

    CallbackThreadPool(Duration idleTimeout) {
        threads = new ThreadPoolExecutor(
                MIN_THREADS,
                MIN_THREADS,
                idleTimeout.toNanos(),
                TimeUnit.NANOSECONDS,
                new LinkedBlockingQueue<>(),
                this::newThread);
        threads.allowCoreThreadTimeOut(true);
    }

    /** Creates a pool. Its threads are daemons and exit when idle, so it need not be closed. */
    public static Executor create() {
        return new CallbackThreadPool(IDLE_TIMEOUT);
    }

    private Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "pharos-callback-" + number.incrementAndGet());
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(task);
        if (!threads.getQueue().isEmpty()) {
            scheduleCheck();
        }
    }

    private void scheduleCheck() {
        if (!isCheckScheduled.get() && isCheckScheduled.compareAndSet(false, true)) {
            CompletableFuture.delayedExecutor(CHECK_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(this::adjustThreads);
        }
    }

    /** Doubles the busy threads if a task has waited since the last check; otherwise keeps one spare thread. */
    private void adjustThreads() {
        int queued = threads.getQueue().size();
        long startedTasks = threads.getTaskCount() - queued;
        boolean isStuck = queued > 0 && startedTasks < submittedTasks;
        int busy = threads.getActiveCount();
        resize(Math.max(MIN_THREADS, isStuck ? 2 * busy : busy + 1));
        submittedTasks = startedTasks + queued;
        isCheckScheduled.set(false);
        if (!threads.getQueue().isEmpty()) {
            scheduleCheck();
        }
    }

    /**
     * Waiting threads take tasks in turn, so none of them reaches the idle timeout in a busy client. The threads that
     * were not needed for that long are therefore ended by lowering the maximum.
     */
    private void resize(int size) {
        if (size > threads.getMaximumPoolSize()) {
            threads.setMaximumPoolSize(size);
        }
        threads.setCorePoolSize(size);
        peakSize = Math.max(peakSize, size);
        long now = System.nanoTime();
        if (now - trimmedAtNanos > threads.getKeepAliveTime(TimeUnit.NANOSECONDS)) {
            threads.setMaximumPoolSize(peakSize);
            peakSize = size;
            trimmedAtNanos = now;
        }
    }
}
