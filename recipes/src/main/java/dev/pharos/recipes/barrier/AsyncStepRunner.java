package dev.pharos.recipes.barrier;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.recipes.session.InternalSessions;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs asynchronous steps sequentially, until a step completes the result or the caller cancels it.
 * Thread-safe.
 */
final class AsyncStepRunner<R> {
    private final CompletableFuture<R> result = new CompletableFuture<>();

    /** The write in flight, or the last one. */
    @GuardedBy("this")
    private CompletableFuture<?> lastWrite = CompletableFuture.completedFuture(null);

    CompletableFuture<R> result() {
        return result;
    }

    /** Completes when no write is in flight. No write follows after the result is complete. */
    synchronized CompletableFuture<Void> writesDone() {
        return lastWrite.handle((response, failure) -> null);
    }

    /** Starts a write, and then the next step. A write in flight is never cancelled. */
    <A> void write(Supplier<CompletableFuture<A>> write, Consumer<A> next) {
        CompletableFuture<A> response;
        synchronized (this) {
            if (result.isDone()) {
                return;
            }
            response = write.get();
            lastWrite = response;
        }
        then(response, next);
    }

    <A> void await(CompletableFuture<A> event, Consumer<A> next) {
        whenDone(result, (ignored, failure) -> event.cancel(false));
        then(event, next);
    }

    private <A> void then(CompletableFuture<A> step, Consumer<A> next) {
        step.thenAccept(value -> {
                    if (!result.isDone()) {
                        next.accept(value);
                    }
                })
                .exceptionally(failure -> {
                    result.completeExceptionally(InternalSessions.causeOf(failure));
                    return null;
                });
    }
}
