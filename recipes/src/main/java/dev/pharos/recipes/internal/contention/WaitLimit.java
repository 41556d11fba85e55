package dev.pharos.recipes.internal.contention;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.Futures;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.SessionLostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Tells an operation when to stop waiting for other contenders. It never interrupts a request to the cluster, which has
 * the client's call timeout. When the limit is reached, the operation queries the cluster once more, so its result is
 * the cluster's response or an exception, however short the timeout was. Thread-safe.
 */
public final class WaitLimit {
    private final CompletableFuture<Void> reached = new CompletableFuture<>();
    private final Optional<Thread> thread;
    private final long nanos;
    private volatile Runnable entryListener = () -> {};

    private WaitLimit(boolean isBlocking, long nanos) {
        if (isBlocking) {
            Futures.rejectTransportThread();
        }
        this.thread = isBlocking ? Optional.of(Thread.currentThread()) : Optional.empty();
        this.nanos = nanos;
        if (nanos == 0) {
            reached.complete(null);
        }
    }

    /** For an asynchronous operation that waits until it is cancelled. */
    public static WaitLimit none() {
        return new WaitLimit(false, Long.MAX_VALUE);
    }

    /** For an asynchronous operation that doesn't wait for others. */
    public static WaitLimit zero() {
        return new WaitLimit(false, 0);
    }

    /**
     * Starts an operation with a timeout, and waits for its result. An interruption cancels the operation.
     *
     * @param release releases a result that comes after an interruption
     * @throws IllegalArgumentException if the timeout is negative; then nothing is started
     */
    public static <T> T await(
            Duration timeout, Function<WaitLimit, CompletableFuture<T>> start, Consumer<? super T> release)
            throws InterruptedException {
        long nanos = Timeouts.toNanos(timeout);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        WaitLimit limit = new WaitLimit(true, nanos);
        CompletableFuture<T> result = start.apply(limit);
        try {
            limit.awaitUntilReached(result);
            return Futures.awaitInterruptibly(result);
        } catch (InterruptedException interruption) {
            result.cancel(false);
            whenDone(result, (late, failure) -> {
                if (failure == null) {
                    release.accept(late);
                }
            });
            throw interruption;
        } catch (SessionLostException lost) {
            throw InternalSessions.rethrown(lost);
        }
    }

    private void awaitUntilReached(CompletableFuture<?> result) throws InterruptedException {
        try {
            result.get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException | ExecutionException timedOutOrFailed) {
            reached.complete(null);
        }
    }

    /** Starts an operation that waits for others either indefinitely or not at all, and ignores interruptions. */
    public static <T> T awaitUninterruptibly(boolean mayWait, Function<WaitLimit, CompletableFuture<T>> start) {
        try {
            return Futures.awaitUninterruptibly(start.apply(new WaitLimit(true, mayWait ? Long.MAX_VALUE : 0)));
        } catch (SessionLostException lost) {
            throw InternalSessions.rethrown(lost);
        }
    }

    /**
     * Runs an action whenever the operation has entered its queue, which shows a standby that the cluster accepts it.
     */
    public WaitLimit onEntered(Runnable action) {
        entryListener = action;
        return this;
    }

    void entered() {
        entryListener.run();
    }

    public boolean isReached() {
        return reached.isDone();
    }

    /** Runs the action when the limit is reached, or now if it has been reached. */
    public void whenReached(Runnable action) {
        detach(reached.thenRun(action));
    }

    /**
     * Returns the thread that waits for the result, if any. No code of the application follows the operation then, so
     * it may complete on the network thread, which saves a thread switch.
     */
    Optional<Thread> thread() {
        return thread;
    }

    boolean blocksIndefinitely() {
        return thread.isPresent() && nanos == Long.MAX_VALUE;
    }
}
