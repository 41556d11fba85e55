package dev.pharos.server.chaos;

import java.util.concurrent.TimeUnit;

/**
 * Counts the completed requests of the clients, so that tests can end a server after a number of requests instead of a
 * time. Thread-safe.
 */
final class RequestCounter {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(90);

    private int done;
    private boolean isOver;
    private String lastRejection = "none";

    synchronized void oneMore() {
        done++;
        notifyAll();
    }

    /** Notes why a client was rejected, for error messages. */
    synchronized void rejected(Throwable reason) {
        lastRejection = String.valueOf(reason);
    }

    /** Ends the load. */
    synchronized void end() {
        isOver = true;
        notifyAll();
    }

    synchronized boolean isOver() {
        return isOver;
    }

    synchronized int done() {
        return done;
    }

    /** Waits until this many requests are completed. Returns false if the load ends before that. */
    synchronized boolean await(int count) {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (done < count && !isOver) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) {
                throw new AssertionError("only " + done + " of " + count + " requests were answered; the last refusal: "
                        + lastRejection);
            }
            try {
                wait(left);
            } catch (InterruptedException interruption) {
                Thread.currentThread().interrupt();
                throw new AssertionError(interruption);
            }
        }
        return done >= count;
    }
}
