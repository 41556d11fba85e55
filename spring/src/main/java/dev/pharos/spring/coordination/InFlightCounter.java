package dev.pharos.spring.coordination;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.LogFactory;

/**
 * Counts work that a lock or a leadership protects, so that a stopping application doesn't pass these on too early.
 * Spring's schedulers don't always wait for their jobs. Thread-safe.
 */
final class InFlightCounter {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private int count;
    private boolean isClosed;

    /** Returns false, and counts nothing, after {@link #close}. */
    synchronized boolean tryBegin() {
        if (isClosed) {
            return false;
        }
        count++;
        return true;
    }

    synchronized void open() {
        isClosed = false;
    }

    synchronized void end() {
        count--;
        notifyAll();
    }

    /** Refuses new work, and waits for the rest. Returns false, and warns, if some still runs after the timeout. */
    synchronized boolean close(String protection) {
        isClosed = true;
        long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
        try {
            while (count > 0 && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
        if (count > 0) {
            LogFactory.getLog(InFlightCounter.class)
                    .warn("The application stops while work under " + protection
                            + " still runs. Another instance may begin before it has ended.");
        }
        return count == 0;
    }
}
