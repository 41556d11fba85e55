package dev.pharos.testkit.await;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits for conditions that become true asynchronously. */
public final class Await {
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final long POLL_INTERVAL_NANOS = 2_000_000;

    private Await() {}

    /** A condition whose check may fail with an exception. */
    @FunctionalInterface
    public interface Condition<E extends Exception> {
        boolean isTrue() throws E;
    }

    public static <E extends Exception> void until(Condition<E> condition) throws E {
        until("see the stack trace", condition);
    }

    public static <E extends Exception> void until(String description, Condition<E> condition) throws E {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.isTrue()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("timed out while waiting: " + description);
            }
            LockSupport.parkNanos(POLL_INTERVAL_NANOS);
        }
    }
}
