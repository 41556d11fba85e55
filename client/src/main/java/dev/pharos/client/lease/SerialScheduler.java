package dev.pharos.client.lease;

import java.util.concurrent.Future;

/** Runs tasks one after the other, schedules them and provides the clock. Thread-safe. */
interface SerialScheduler {
    /** Returns monotonic time in nanoseconds, which adjustments of the system clock don't change. */
    long now();

    /**
     * Runs a task after those submitted before. Returns false if the client is closed and the task will not run.
     */
    boolean execute(Runnable task);

    /** Runs a task at this time of {@link #now}. Cancel the future if it is no longer needed. */
    Future<?> schedule(long when, Runnable task);
}
