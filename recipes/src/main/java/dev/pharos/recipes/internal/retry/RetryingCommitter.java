package dev.pharos.recipes.internal.retry;

import com.google.protobuf.ByteString;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.pharospb.AddRequest;
import dev.pharos.wire.proto.pharospb.AddResponse;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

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
    /** The prefix of the receipts, which every user of this class may read and write. */
    public static final String SHARED_PREFIX = "pharos/receipt/";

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
        Txn withToken = txn.then(token.put());
        return new NonIdempotentCommit<>(
                        client,
                        Optional.of(token),
                        fence -> fence.send(WriteFence.NO_LEASE, withToken),
                        RetryingCommitter::appliedAt)
                .start();
    }

    private static CompletableFuture<TxnResult> appliedAt(long revision) {
        return CompletableFuture.completedFuture(new TxnResult(revision, true, List.of()));
    }

    /**
     * Lets a member of Pharos add a number to a counter, exactly once or not at all.
     *
     * @param turnPrefix nothing is added while a key has this prefix
     * @param since a revision that the store had before
     */
    public CompletableFuture<AddResponse> addExactlyOnce(Bytes key, long addend, Bytes turnPrefix, long since) {
        IdempotencyToken token = IdempotencyToken.create(since);
        AddRequest request = AddRequest.newBuilder()
                .setKey(key.toByteString())
                .setAddend(addend)
                .setReceiptKey(token.key().toByteString())
                .setReceipt(token.value().toByteString())
                .setFenceKey(ByteString.copyFromUtf8(WriteFence.permanentKey()))
                .setTurnPrefix(turnPrefix.toByteString())
                .build();
        LongFunction<CompletableFuture<AddResponse>> call = revision ->
                client.add(request.toBuilder().setFenceRevision(revision).build());
        return new NonIdempotentCommit<>(
                        client,
                        Optional.of(token),
                        fence -> fence.call(WriteFence.NO_LEASE, call),
                        revision -> readSum(key, revision))
                .start();
    }

    private CompletableFuture<AddResponse> readSum(Bytes key, long revision) {
        return client.kv()
                .async()
                .get(Get.key(key).atRevision(revision))
                .thenApply(then -> AddResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setRevision(revision))
                        .setApplied(true)
                        .setSum(Long.parseLong(
                                then.first().orElseThrow().value().toUtf8()))
                        .build());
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
        return new NonIdempotentCommit<>(
                        client, Optional.empty(), fence -> client.kv().async().send(txn), RetryingCommitter::appliedAt)
                .start();
    }
}
