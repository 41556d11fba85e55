package dev.pharos.haproxy.sync;

import dev.pharos.haproxy.sync.Synchronizer.RoundResult;
import dev.pharos.wire.internal.ExponentialBackoff;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Runs the {@link Synchronizer} when the registry or a template has changed, and to retry after a failure. It also
 * checks regularly whether the running target still matches its configuration. Runs on the thread that calls
 * {@link #run}.
 */
public final class SyncLoop {
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);
    private static final Duration DRIFT_CHECK_INTERVAL = Duration.ofSeconds(30);

    private final Debouncer debouncer;
    private final Synchronizer synchronizer;
    private final ReloadRateLimiter rateLimiter;
    private final Consumer<RoundResult> whenDone;

    private final ExponentialBackoff backoff = new ExponentialBackoff(TICK, MAX_PAUSE);
    private long nextTry;
    private long nextDriftCheck;
    private boolean needsRetry = true;
    private RoundResult last = RoundResult.WAITING;

    /** @param whenDone is called after each round and each regular check */
    public SyncLoop(
            Debouncer debouncer,
            Synchronizer synchronizer,
            ReloadRateLimiter rateLimiter,
            Consumer<RoundResult> whenDone) {
        this.debouncer = debouncer;
        this.synchronizer = synchronizer;
        this.rateLimiter = rateLimiter;
        this.whenDone = whenDone;
    }

    /** Runs until its thread is interrupted. */
    public void run() throws InterruptedException {
        nextTry = System.nanoTime();
        nextDriftCheck = nextTry + DRIFT_CHECK_INTERVAL.toNanos();
        while (true) {
            long now = System.nanoTime();
            long timeout = needsRetry ? Math.min(TICK.toNanos(), nextTry - now) : TICK.toNanos();
            boolean isSignaled = debouncer.await(Duration.ofNanos(Math.max(0, timeout)));
            boolean isRetryDue = needsRetry && System.nanoTime() - nextTry >= 0;
            boolean isDriftCheckDue = System.nanoTime() - nextDriftCheck >= 0;
            if (isSignaled || isRetryDue || synchronizer.isOutdated() || (isDriftCheckDue && hasDrifted())) {
                last = round();
                whenDone.accept(last);
            } else if (isDriftCheckDue) {
                whenDone.accept(last);
            }
        }
    }

    private RoundResult round() throws InterruptedException {
        RoundResult result = synchronizer.round();
        long now = System.nanoTime();
        needsRetry = result != RoundResult.IN_SYNC;
        if (result == RoundResult.FAILED) {
            nextTry = now + backoff.nextDelay().toNanos();
        } else {
            backoff.reset();
            nextTry = now + (result == RoundResult.WAITING ? TICK : rateLimiter.untilNext(now)).toNanos();
        }
        return result;
    }

    private boolean hasDrifted() {
        nextDriftCheck = System.nanoTime() + DRIFT_CHECK_INTERVAL.toNanos();
        return synchronizer.hasDrifted();
    }
}
