package dev.pharos.server.config.resources;

import dev.pharos.runtime.budget.FairExecutor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The shared threads of a member: a few for long reads, one timer, one for leases, and one that prepares WAL segments.
 */
public record WorkerPools(
        ExecutorService readerThreads,
        FairExecutor readers,
        ScheduledExecutorService timer,
        ScheduledExecutorService leases,
        ExecutorService segments)
        implements AutoCloseable {
    private static final int READERS_PER_TENANT = 2;

    /** A read of an old revision can take seconds, so one tenant must not be able to occupy all threads. */
    private static final int READER_THREADS = READERS_PER_TENANT + 1;

    private static final int MAX_QUEUED_READS = 1024;
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    /** Enough for transactions that are nested 500 levels deep. */
    private static final long STACK_BYTES = 8L << 20;

    public static WorkerPools start() {
        ExecutorService readerThreads = Executors.newFixedThreadPool(READER_THREADS, named("long-read"));
        return new WorkerPools(
                readerThreads,
                new FairExecutor(readerThreads, MAX_QUEUED_READS, READERS_PER_TENANT),
                Executors.newSingleThreadScheduledExecutor(named("timer")),
                Executors.newSingleThreadScheduledExecutor(named("lease-reaper")),
                Executors.newSingleThreadExecutor(named("log-segments")));
    }

    private static ThreadFactory named(String name) {
        AtomicInteger number = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(null, task, name + "-" + number.incrementAndGet(), STACK_BYTES);
            thread.setDaemon(true);
            return thread;
        };
    }

    @Override
    public void close() {
        timer.shutdownNow();
        leases.shutdownNow();
        readerThreads.shutdownNow();
        segments.shutdown();
        try {
            segments.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
