package dev.pharos.server.api.locks;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The result of an operation that may wait for a long time, and can be canceled. Thread-safe. */
final class CancellableResult<T> {
    private final CompletionStage<T> outcome;
    private final Runnable cancellation;

    CancellableResult(CompletionStage<T> outcome, Runnable cancellation) {
        this.outcome = outcome;
        this.cancellation = cancellation;
    }

    CompletionStage<T> outcome() {
        return outcome;
    }

    /** Cancels the operation; does nothing once it is complete. */
    void cancel() {
        cancellation.run();
    }

    <U> CancellableResult<U> map(Function<? super T, ? extends U> mapper) {
        return new CancellableResult<>(outcome.thenApply(mapper), cancellation);
    }
}
