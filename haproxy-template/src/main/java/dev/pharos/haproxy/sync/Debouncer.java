package dev.pharos.haproxy.sync;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Combines many signals into one: it is delivered after a quiet period, or at the latest some time after the first
 * signal. Any thread may signal; one thread waits.
 */
public final class Debouncer {
    private final long quietNanos;
    private final long maxNanos;

    @GuardedBy("this")
    private boolean isSignaled;

    @GuardedBy("this")
    private long first;

    @GuardedBy("this")
    private long last;

    /**
     * @param quiet how long to wait after the last signal
     * @param max how long to wait after the first signal at most
     */
    public Debouncer(Duration quiet, Duration max) {
        this.quietNanos = quiet.toNanos();
        this.maxNanos = max.toNanos();
    }

    /** Signals a change; returns at once. */
    public synchronized void signal() {
        last = System.nanoTime();
        first = isSignaled ? first : last;
        isSignaled = true;
        notifyAll();
    }

    /** Waits for a combined signal, at most for the timeout; returns whether there was one. */
    public synchronized boolean await(Duration timeout) throws InterruptedException {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            long now = System.nanoTime();
            long left = isSignaled ? Math.min(last + quietNanos, first + maxNanos) - now : end - now;
            if (left <= 0) {
                boolean wasSignaled = isSignaled;
                isSignaled = false;
                return wasSignaled;
            }
            TimeUnit.NANOSECONDS.timedWait(this, Math.max(left, TimeUnit.MILLISECONDS.toNanos(1)));
        }
    }
}
