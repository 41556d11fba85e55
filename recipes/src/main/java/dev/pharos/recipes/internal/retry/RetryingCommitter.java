package dev.pharos.recipes.internal.retry;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.protobuf.ByteString;
import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.InternalKv;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.pharospb.AddRequest;
import dev.pharos.wire.proto.pharospb.AddResponse;
import dev.pharos.wire.value.Bytes;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Commits transactions, and retries for about ten seconds when servers fail.
 *
 * <p><b>Guarantee.</b> {@link #commitExactlyOnce} applies a transaction exactly once, even if the response is lost: the
 * transaction also writes a unique token, by which it is found again. The tokens are stored in sixteen keys under
 * the prefix of the client's application. Each key holds the token of the last transaction that wrote it; earlier ones
 * are found in the history of the store.
 *
 * <p><b>Limits.</b> If the cluster isn't back in time, or its history was compacted meanwhile, the future fails with
 * {@link CallOutcomeUnknownException}.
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
     * @param since a past revision of the store. A more recent revision leaves less history to search
     */
    public CompletableFuture<TxnResult> commitExactlyOnce(Txn txn, long since) {
        IdempotencyToken token = IdempotencyToken.create(client, since);
        Txn withToken = txn.then(token.put());
        return new NonIdempotentCommit<>(
                        Optional.of(token),
                        fence -> fence.send(WriteFence.NO_LEASE, withToken),
                        RetryingCommitter::appliedAt)
                .start();
    }

    private static CompletableFuture<TxnResult> appliedAt(long revision) {
        return CompletableFuture.completedFuture(new TxnResult(revision, true, List.of()));
    }

    /**
     * Adds a number to a counter on a Pharos member, exactly once or not at all.
     *
     * @param turnPrefix nothing is added while a key has this prefix
     * @param since a past revision of the store
     */
    public CompletableFuture<AddResponse> addExactlyOnce(Bytes key, long addend, Bytes turnPrefix, long since) {
        IdempotencyToken token = IdempotencyToken.create(client, since);
        AddRequest request = AddRequest.newBuilder()
                .setKey(key.toByteString())
                .setAddend(addend)
                .setReceiptKey(token.key().toByteString())
                .setReceipt(token.value().toByteString())
                .setFenceKey(ByteString.copyFromUtf8(WriteFence.permanentKey(client)))
                .setTurnPrefix(turnPrefix.toByteString())
                .build();
        LongFunction<CompletableFuture<AddResponse>> call = revision -> InternalClients.recipeRpc(client)
                .add(request.toBuilder().setFenceRevision(revision).build());
        return new NonIdempotentCommit<>(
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
                        Optional.empty(),
                        fence -> InternalKv.send(client.kv().async(), txn),
                        RetryingCommitter::appliedAt)
                .start();
    }

    /**
     * A unique value that is written together with a transaction, so that the transaction can be recognised later.
     *
     * @param value unique to this transaction
     * @param sinceRevision a revision of the store before the transaction
     */
    private record IdempotencyToken(Bytes key, Bytes value, long sinceRevision) {
        /** The first digit selects one of sixteen keys, so that a search doesn't read the tokens of all writers. */
        static IdempotencyToken create(Client client, long revision) {
            String number = UUID.randomUUID().toString();
            return new IdempotencyToken(
                    Bytes.fromUtf8(WriteFence.ownerOf(client).receiptPrefix() + number.charAt(0)),
                    Bytes.fromUtf8(number),
                    revision);
        }

        Put put() {
            return Put.of(key, value);
        }

        /** Returns the revision at which the transaction was applied; empty if it hasn't been applied by now. */
        CompletableFuture<Optional<Long>> findRevision(Client client) {
            // A missing key may have been deleted with the token in it. Creating the key gives the search its end.
            Txn read = Txn.when(Compare.absent(key))
                    .then(Put.of(key, Bytes.EMPTY), Get.key(key))
                    .otherwise(Get.key(key));
            return client.kv().async().commit(read).thenCompose(response -> {
                Optional<KeyValue> latest = response.get(response.succeeded() ? 1 : 0)
                        .first()
                        .filter(pair -> pair.modRevision() > sinceRevision);
                if (latest.isEmpty() || latest.get().value().equals(value)) {
                    return CompletableFuture.completedFuture(latest.map(KeyValue::modRevision));
                }
                CompletableFuture<Optional<Long>> result = new CompletableFuture<>();
                Watcher watcher = client.watchAsync(
                        WatchOptions.key(key).fromRevision(sinceRevision + 1).failOnRejection(),
                        new TokenHistorySearch(value, latest.get().modRevision(), result));
                whenDone(result, (revision, failure) -> watcher.close());
                return result;
            });
        }
    }

    /**
     * Commits one write that must not be applied twice. One request is in flight at a time; each step hands the
     * fields over to the next.
     */
    private final class NonIdempotentCommit<R> {
        private static final Duration MAX_DELAY = Duration.ofMillis(500);

        private final Executor executor = InternalClients.dispatcher(client).serialExecutor();
        private final Function<WriteFence, CompletableFuture<R>> request;
        private final LongFunction<CompletableFuture<R>> resultAt;
        private final Optional<IdempotencyToken> token;
        private final WriteFence fence;
        private final CompletableFuture<R> response = new CompletableFuture<>();
        private final RetryBackoff backoff = new RetryBackoff(MAX_DELAY);
        private final BooleanSupplier mayRetry = Timeouts.notExpired(TIMEOUT);

        /** Whether an attempt ended with an unknown outcome, so that the transaction may have been applied. */
        private boolean ambiguous;

        /**
         * Prepares the commit.
         *
         * @param request sends the write. If there is a token, the write must include it and must use the fence
         * @param resultAt returns the result of a write that was applied at a revision, but whose response was lost
         */
        NonIdempotentCommit(
                Optional<IdempotencyToken> token,
                Function<WriteFence, CompletableFuture<R>> request,
                LongFunction<CompletableFuture<R>> resultAt) {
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
            whenDone(InternalClients.dispatcher(client).dispatch(request.apply(fence)), (result, failure) -> {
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
                detach(backoff.afterFailure().thenRunAsync(next, executor));
            } else {
                fence.settleEventually();
                response.completeExceptionally(ambiguous ? RetryingCall.toUnknownOutcome(cause) : cause);
            }
        }

        /** Once the fence is settled, the token shows for certain whether the transaction was applied. */
        private void findToken() {
            whenDone(
                    InternalClients.dispatcher(client)
                            .dispatch(fence.settle())
                            .thenCompose(settled -> token.orElseThrow().findRevision(client))
                            .thenCompose(revision -> revision.isPresent()
                                    ? resultAt.apply(revision.get()).thenApply(Optional::of)
                                    : CompletableFuture.completedFuture(Optional.<R>empty())),
                    (found, failure) -> {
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

    /**
     * Searches the history of a key for a token that others have overwritten since.
     *
     * @param lastRevision the search ends at this revision of the key
     * @param result the revision at which the token was written; empty if it never was
     */
    private record TokenHistorySearch(Bytes token, long lastRevision, CompletableFuture<Optional<Long>> result)
            implements WatchListener {
        @Override
        public void onEvents(WatchBatch batch) {
            if (batch.origin() != Origin.EVENTS) {
                result.completeExceptionally(unknown("the history of the store was compacted"));
            }
            for (WatchEvent event : batch.events()) {
                if (event.isPut() && event.keyValue().value().equals(token)) {
                    result.complete(Optional.of(event.keyValue().modRevision()));
                } else if (event.keyValue().modRevision() >= lastRevision) {
                    result.complete(Optional.empty());
                }
            }
        }

        @Override
        public void onEnd(CallFailedException reason) {
            result.completeExceptionally(unknown("the history of the store cannot be read: " + reason.description()));
        }

        /** An unknown outcome that isn't transient: another search would fail, too. */
        private static CallFailedException unknown(String reason) {
            return CallFailedException.of(Status.OUT_OF_RANGE.withDescription(reason), Outcome.UNKNOWN);
        }
    }
}
