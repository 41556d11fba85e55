package dev.pharos.spring.coordination;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.LogFactory;

/**
 * Counts work that a lock or a leadership protects, so that a stopping application does not release the lock or
 * leadership too early. Spring's schedulers don't always wait for their jobs. Thread-safe.
 */
final class InFlightCounter {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    /** How deep each thread's work is nested. */
    @GuardedBy("this")
    private final Map<Thread, Integer> depths = new HashMap<>();

    @GuardedBy("this")
    private boolean isClosed;

    /**
     * After {@link #close}, only nested work may begin: rejecting it would break the work that the shutdown waits for.
     */
    synchronized boolean mayBegin() {
        return !isClosed || depths.containsKey(Thread.currentThread());
    }

    /** Counts work of this thread, if it {@linkplain #mayBegin may begin}. */
    synchronized boolean tryBegin() {
        if (!mayBegin()) {
            return false;
        }
        depths.merge(Thread.currentThread(), 1, Integer::sum);
        return true;
    }

    synchronized void end() {
        depths.computeIfPresent(Thread.currentThread(), (thread, depth) -> depth == 1 ? null : depth - 1);
        notifyAll();
    }

    synchronized void open() {
        isClosed = false;
    }

    synchronized void rejectNewWork() {
        isClosed = true;
    }

    /** Whether no work runs, and none can begin. */
    synchronized boolean isFinished() {
        return isClosed && depths.isEmpty();
    }

    /** Waits without a timeout until no work runs. */
    synchronized void awaitIdle() {
        try {
            while (!depths.isEmpty()) {
                wait();
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    /** Rejects new work, and waits for running work. Logs a warning if work is still running after the timeout. */
    synchronized void close(String protection) {
        isClosed = true;
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        try {
            while (!depths.isEmpty() && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
        if (!depths.isEmpty()) {
            LogFactory.getLog(InFlightCounter.class)
                    .warn("The application is shutting down, but work protected by " + protection
                            + " is still running. Another instance may start the same work concurrently.");
        }
    }
}
