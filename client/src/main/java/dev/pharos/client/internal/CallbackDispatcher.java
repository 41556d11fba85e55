package dev.pharos.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Runs listeners and completes futures on the callback executor, so that user code may block without stopping network
 * I/O. Thread-safe.
 */
public final class CallbackDispatcher {
    private final Executor executor;

    public CallbackDispatcher(Executor executor) {
        this.executor = executor;
    }

    /**
     * Returns a future that completes like the given one, but on the callback executor. Cancelling it cancels the given
     * one.
     */
    // The ignored future is the last stage of its chain.
    @SuppressWarnings("FutureReturnValueIgnored")
    public <A> CompletableFuture<A> dispatch(CompletableFuture<A> source) {
        CompletableFuture<A> dispatched = new CompletableFuture<>();
        source.whenCompleteAsync(
                (value, failure) -> {
                    if (failure == null) {
                        dispatched.complete(value);
                    } else {
                        dispatched.completeExceptionally(failure);
                    }
                },
                executor);
        return Futures.propagateCancellation(source, dispatched);
    }

    /** Returns an executor that runs its tasks one after the other, in the order of submission. */
    public Executor serialExecutor() {
        return new SerialExecutor(executor);
    }
}
