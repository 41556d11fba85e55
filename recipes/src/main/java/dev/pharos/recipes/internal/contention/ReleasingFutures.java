package dev.pharos.recipes.internal.contention;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.recipes.session.InternalSessions;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Maps futures whose results must be released, such as locks, if no caller is waiting for them. Without this, a result
 * would leak if the future completes at the moment when it is cancelled.
 */
public final class ReleasingFutures {
    private ReleasingFutures() {}

    /**
     * Maps the result of a future. Cancelling the new future cancels the given one.
     *
     * @param release releases a result that comes after the new future is done
     */
    public static <S, T> CompletableFuture<T> map(
            CompletableFuture<S> future, Function<? super S, ? extends T> mapper, Consumer<? super T> release) {
        CompletableFuture<T> mapped = new CompletableFuture<>();
        whenDone(future, (value, failure) -> {
            if (failure != null) {
                mapped.completeExceptionally(InternalSessions.causeOf(failure));
                return;
            }
            T result = mapper.apply(value);
            if (!mapped.complete(result)) {
                release.accept(result);
            }
        });
        whenDone(mapped, (ignored, failure) -> future.cancel(false));
        return mapped;
    }
}
