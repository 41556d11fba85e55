package dev.pharos.samples.demo;

import java.time.Duration;
import java.util.List;

/**
 * Waits until processes are ready, which can take long on a busy machine. It logs every ten seconds which processes are
 * not ready, and fails after ten minutes.
 */
record ReadinessWait(EventLog log) {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 200;

    /** Finds the processes that aren't ready. */
    interface ProcessCheck {
        /**
         * Describes each process that isn't ready.
         *
         * @throws DemoFailedException if a process will never be ready
         */
        List<String> findPending() throws InterruptedException;
    }

    /**
     * Returns when all processes are ready.
     *
     * @throws DemoFailedException after ten minutes
     */
    void awaitReady(ProcessCheck check) throws InterruptedException {
        long start = System.nanoTime();
        long loggedAt = start;
        List<String> pending = check.findPending();
        while (!pending.isEmpty()) {
            long now = System.nanoTime();
            if (now - start > TIMEOUT.toNanos()) {
                throw new DemoFailedException("these processes are still not ready after " + TIMEOUT.toMinutes()
                        + " minutes: " + String.join("; ", pending));
            }
            if (now - loggedAt > LOG_INTERVAL.toNanos()) {
                loggedAt = now;
                log.add("waiting for " + String.join("; ", pending));
            }
            Thread.sleep(POLL_MILLIS);
            pending = check.findPending();
        }
    }
}
