package dev.pharos.recipes.internal.retry;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.wire.internal.CompletionCause;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Commits one transaction that must not be applied twice. One request is in flight at a time; each step hands the
 * fields over to the next.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class NonIdempotentCommit {
    private static final Duration MAX_DELAY = Duration.ofMillis(500);

    private final Client client;
    private final Executor executor;
    private final Txn txn;
    private final Optional<IdempotencyToken> token;
    private final CompletableFuture<TxnResult> response = new CompletableFuture<>();
    private final RetryBackoff backoff = new RetryBackoff(MAX_DELAY);
    private final BooleanSupplier mayRetry = Timeouts.notExpired(RetryingCommitter.TIMEOUT);

    /** Whether an attempt ended with an unknown outcome, so that the transaction may have been applied. */
    private boolean ambiguous;

    NonIdempotentCommit(Client client, Txn txn, Optional<IdempotencyToken> token) {
        this.client = client;
        this.executor = client.dispatcher().serialExecutor();
        this.txn = txn;
        this.token = token;
    }

    CompletableFuture<TxnResult> start() {
        send();
        return response;
    }

    private void send() {
        if (response.isDone()) {
            return;
        }
        CompletableFuture<TxnResult> sent = client.kv().async().commit(txn);
        Futures.propagateCancellation(sent, response);
        sent.whenComplete((result, failure) -> {
            if (failure != null) {
                handleFailure(CompletionCause.of(failure));
            } else if (result.succeeded() || !ambiguous) {
                response.complete(result);
            } else {
                findToken(Optional.of(result));
            }
        });
    }

    private void handleFailure(Throwable cause) {
        ambiguous |= cause instanceof CallOutcomeUnknownException;
        boolean isUnresolvable = ambiguous && token.isEmpty();
        if (!isUnresolvable
                && cause instanceof CallFailedException call
                && call.isTransient()
                && mayRetry.getAsBoolean()) {
            Runnable next = ambiguous ? () -> findToken(Optional.empty()) : this::send;
            backoff.after(call).thenRunAsync(next, executor);
        } else {
            response.completeExceptionally(ambiguous ? RetryingCall.toUnknownOutcome(cause) : cause);
        }
    }

    /**
     * Checks whether the transaction was applied. This comes before each new attempt: if it was applied and somebody
     * has undone it since, its conditions could hold again.
     *
     * @param refusal the response if the conditions failed; after it the transaction can't be applied any more
     */
    private void findToken(Optional<TxnResult> refusal) {
        token.orElseThrow().findRevision(client).whenComplete((found, failure) -> {
            if (failure != null) {
                handleFailure(CompletionCause.of(failure));
            } else if (found.isPresent()) {
                response.complete(new TxnResult(found.get(), true, List.of()));
            } else {
                refusal.ifPresentOrElse(response::complete, this::send);
            }
        });
    }
}
