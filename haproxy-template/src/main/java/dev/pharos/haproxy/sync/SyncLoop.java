package dev.pharos.haproxy.sync;

import dev.pharos.haproxy.sync.Synchronizer.RoundResult;
import dev.pharos.wire.internal.ExponentialBackoff;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Runs the {@link Synchronizer} when the registry or a template has changed, and to retry after a failure. It also
 * checks regularly whether the running program still matches its configuration. Runs on the thread that calls
 * {@link #run}.
 */
public final class SyncLoop {
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(30);

    private final Debouncer debouncer;
    private final Synchronizer synchronizer;
    private final ReloadRateLimiter budget;
    private final Consumer<RoundResult> whenDone;

    private final ExponentialBackoff backoff = new ExponentialBackoff(TICK, MAX_PAUSE);
    private long nextTry;
    private long nextLook;
    private boolean owes = true;
    private RoundResult last = RoundResult.WAITING;

    /**
     * Creates a loop that isn't running yet.
     *
     * @param whenDone is called after each round and each regular check
     */
    public SyncLoop(
            Debouncer debouncer, Synchronizer synchronizer, ReloadRateLimiter budget, Consumer<RoundResult> whenDone) {
        this.debouncer = debouncer;
        this.synchronizer = synchronizer;
        this.budget = budget;
        this.whenDone = whenDone;
    }

    /** Runs until its thread is interrupted. */
    public void run() throws InterruptedException {
        nextTry = System.nanoTime();
        nextLook = nextTry + LOOK_EVERY.toNanos();
        while (true) {
            long now = System.nanoTime();
            long timeout = owes ? Math.min(TICK.toNanos(), nextTry - now) : TICK.toNanos();
            boolean heard = debouncer.listen(Duration.ofNanos(Math.max(0, timeout)));
            boolean isTime = owes && System.nanoTime() - nextTry >= 0;
            boolean isTimeToLook = System.nanoTime() - nextLook >= 0;
            if (heard || isTime || synchronizer.isOutdated() || (isTimeToLook && hasDrifted())) {
                last = round();
                whenDone.accept(last);
            } else if (isTimeToLook) {
                whenDone.accept(last);
            }
        }
    }

    private RoundResult round() throws InterruptedException {
        RoundResult result = synchronizer.round();
        long now = System.nanoTime();
        owes = result != RoundResult.WELL;
        if (result == RoundResult.FAILED) {
            nextTry = now + backoff.nextDelay().toNanos();
        } else {
            backoff.reset();
            nextTry = now + (result == RoundResult.WAITING ? TICK : budget.untilNext(now)).toNanos();
        }
        return result;
    }

    private boolean hasDrifted() {
        nextLook = System.nanoTime() + LOOK_EVERY.toNanos();
        return synchronizer.hasDrifted();
    }
}
