package dev.pharos.recipes.internal.retry;

import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.wire.internal.CompletionCause;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Commits one write that must not be applied twice. One request is in flight at a time; each step hands the
 * fields over to the next.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class NonIdempotentCommit<R> {
    private static final Duration MAX_DELAY = Duration.ofMillis(500);

    private final Client client;
    private final Executor executor;
    private final Function<WriteFence, CompletableFuture<R>> request;
    private final LongFunction<CompletableFuture<R>> resultAt;
    private final Optional<IdempotencyToken> token;
    private final WriteFence fence;
    private final CompletableFuture<R> response = new CompletableFuture<>();
    private final RetryBackoff backoff = new RetryBackoff(MAX_DELAY);
    private final BooleanSupplier mayRetry = Timeouts.notExpired(RetryingCommitter.TIMEOUT);

    /** Whether an attempt ended with an unknown outcome, so that the transaction may have been applied. */
    private boolean ambiguous;

    /**
     * Prepares the commit.
     *
     * @param request sends the write. With a token, it must include that, and must go through the fence
     * @param resultAt returns the result of a write that was applied at a revision, but whose response was lost
     */
    NonIdempotentCommit(
            Client client,
            Optional<IdempotencyToken> token,
            Function<WriteFence, CompletableFuture<R>> request,
            LongFunction<CompletableFuture<R>> resultAt) {
        this.client = client;
        this.executor = client.dispatcher().serialExecutor();
        this.request = request;
        this.resultAt = resultAt;
        this.token = token;
        this.fence = WriteFence.withoutSession(
                client, token.map(IdempotencyToken::sinceRevision).orElse(0L));
    }

    CompletableFuture<R> start() {
        send();
        return response;
    }

    private void send() {
        if (response.isDone()) {
            return;
        }
        client.dispatcher().dispatch(request.apply(fence)).whenComplete((result, failure) -> {
            if (failure == null) {
                response.complete(result);
            } else {
                handleFailure(CompletionCause.of(failure));
            }
        });
    }

    private void handleFailure(Throwable cause) {
        ambiguous |= cause instanceof CallOutcomeUnknownException;
        boolean isUnresolvable = ambiguous && token.isEmpty();
        if (!isUnresolvable
                && !response.isDone()
                && cause instanceof CallFailedException call
                && call.isTransient()
                && mayRetry.getAsBoolean()) {
            Runnable next = ambiguous ? this::findToken : this::send;
            backoff.after(call).thenRunAsync(next, executor);
        } else {
            fence.settleEventually();
            response.completeExceptionally(ambiguous ? RetryingCall.toUnknownOutcome(cause) : cause);
        }
    }

    /** Once the fence is settled, the token shows for certain whether the transaction was applied. */
    private void findToken() {
        client.dispatcher()
                .dispatch(fence.settle())
                .thenCompose(settled -> token.orElseThrow().findRevision(client))
                .thenCompose(revision -> revision.isPresent()
                        ? resultAt.apply(revision.get()).thenApply(Optional::of)
                        : CompletableFuture.completedFuture(Optional.<R>empty()))
                .whenComplete((found, failure) -> {
                    if (failure != null) {
                        handleFailure(CompletionCause.of(failure));
                    } else if (found.isPresent()) {
                        response.complete(found.get());
                    } else {
                        ambiguous = false;
                        send();
                    }
                });
    }
}
