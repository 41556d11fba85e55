package dev.pharos.recipes.internal.retry;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Commits transactions, and retries for about ten seconds when servers fail.
 *
 * <p><b>Guarantee.</b> {@link #commitExactlyOnce} applies a transaction exactly once, even if the response is lost: the
 * transaction also writes a unique token, by which it is found again. The tokens are stored in sixteen keys under
 * {@code pharos/receipt/} that all users of the store share. Each key holds the token of the last transaction that
 * wrote it; earlier ones are found in the history of the store.
 *
 * <p><b>Limits.</b> If the cluster isn't back in time, or its history was compacted meanwhile, the future fails with
 * {@link CallOutcomeUnknownException}. A user whose permissions are limited to some keys needs access to these, too.
 *
 * <p>Thread-safe.
 */
public final class RetryingCommitter {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Client client;

    public RetryingCommitter(Client client) {
        this.client = client;
    }

    /**
     * Commits a transaction exactly once or not at all. If its response was lost and it was applied, the result has no
     * results of the single operations.
     *
     * @param txn its else branch must only read
     * @param since a revision that the store had before; a later one leaves less history to search
     */
    public CompletableFuture<TxnResult> commitExactlyOnce(Txn txn, long since) {
        IdempotencyToken token = IdempotencyToken.create(since);
        return new NonIdempotentCommit(client, txn.then(token.put()), Optional.of(token)).start();
    }

    /** Commits a transaction that may be applied twice: it only reads, or repeating it changes nothing. */
    public CompletableFuture<TxnResult> commitIdempotent(Txn txn) {
        CompletableFuture<RetryResult<TxnResult>> committed = RetryingCall.start(
                client, Timeouts.notExpired(TIMEOUT), () -> client.kv().async().commit(txn));
        return Futures.propagateCancellation(committed, committed.thenApply(RetryResult::value));
    }

    /**
     * Commits a transaction that could be applied twice but must not: it isn't retried after a lost response, and its
     * outcome stays unknown.
     */
    public CompletableFuture<TxnResult> commitAtMostOnce(Txn txn) {
        return new NonIdempotentCommit(client, txn, Optional.empty()).start();
    }
}
