package dev.pharos.recipes.internal.contention;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.client.Client;
import dev.pharos.client.kv.AsyncKv;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.DeleteResult;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.OperationResult;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionListener;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.CompletionCause;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The keys of one contender, from before they are written until they are certainly deleted, and the lease that they are
 * bound to. Thread-safe.
 */
final class ContenderKeys implements SessionListener {
    private static final Duration MAX_OUTAGE = Duration.ofHours(1);

    private final Session session;
    private final KeepAliveLease lease;
    private final List<String> keys;
    private final WriteFence fence;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Why the lease was lost, for messages. */
    private volatile String reason = "the session was closed";

    /** Set before other threads see this object. */
    private volatile Subscription subscription = () -> {};

    /** Whether the release found no key, although no earlier attempt can have deleted it. */
    private volatile boolean wasMissing;

    private boolean releasing;

    private ContenderKeys(Session session, KeepAliveLease lease, List<String> keys, WriteFence fence) {
        this.session = session;
        this.lease = lease;
        this.keys = keys;
        this.fence = fence;
    }

    static ContenderKeys create(Session session, KeepAliveLease lease, List<String> keys, WriteFence fence) {
        ContenderKeys contenderKeys = new ContenderKeys(session, lease, keys, fence);
        contenderKeys.subscription = session.addListener(contenderKeys, lease);
        if (contenderKeys.remaining().isZero()) {
            contenderKeys.lost.complete(null);
        }
        return contenderKeys;
    }

    @Override
    public void onLeaseGranted(KeepAliveLease current) {
        if (current != lease) {
            lost.complete(null);
        }
    }

    @Override
    public void onLeaseLost(KeepAliveLease lostLease, LeaseLossReason lossReason) {
        if (lostLease == lease) {
            reason = lossReason.description();
            lost.complete(null);
        }
    }

    @Override
    public void onSessionEnded() {
        lost.complete(null);
    }

    Session session() {
        return session;
    }

    Client client() {
        return session.client();
    }

    KeepAliveLease lease() {
        return lease;
    }

    List<String> keys() {
        return keys;
    }

    /** The first of the keys, which represents them all. */
    String key() {
        return keys.get(0);
    }

    Operation[] puts(String value) {
        Operation[] puts = new Operation[keys.size()];
        Arrays.setAll(puts, index -> Put.of(keys.get(index), value).withLease(lease.id()));
        return puts;
    }

    Operation[] deletions() {
        return keys.stream().map(Delete::key).toArray(Operation[]::new);
    }

    /** How long the lease certainly lives; zero also after the session was closed. */
    Duration remaining() {
        return session.state() == LeaseState.LOST ? Duration.ZERO : lease.remaining();
    }

    /** Completes when the lease is lost, on a callback thread. Cancelling the future affects no other caller. */
    CompletableFuture<Void> lost() {
        return client().dispatcher().dispatch(lost.copy());
    }

    /** The exception for callers that wait for a key whose lease is lost. */
    SessionLostException lossException() {
        String next = session.isEnded() ? "; open another session" : "; try again";
        return new SessionLostException("lost " + key() + " with its lease: " + reason + next);
    }

    /**
     * Commits an idempotent transaction, and retries it as long as the lease lives. When the future is done, no request
     * is in flight.
     *
     * @param mayRetry whether to retry after a transient failure
     */
    CompletableFuture<TxnResult> commitWithRetries(Txn txn, BooleanSupplier mayRetry) {
        return client().dispatcher()
                .dispatch(retry(mayRetry, () -> client().kv().async().send(txn)));
    }

    /** Like {@link #commitWithRetries}, for the transaction that creates the keys. Completes on the network thread. */
    CompletableFuture<TxnResult> write(Txn txn, BooleanSupplier mayRetry) {
        return retry(mayRetry, () -> fence.send(lease.id(), txn));
    }

    private <T> CompletableFuture<T> retry(BooleanSupplier mayRetry, Supplier<CompletableFuture<T>> request) {
        return RetryingCall.start(client(), mayRetry, () -> explainFailure(request.get()))
                .thenApply(RetryResult::value);
    }

    /** A failure after the lease's end is reported as its loss. */
    private <T> CompletableFuture<T> explainFailure(CompletableFuture<T> request) {
        return request.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                remaining().isZero() ? lossException() : SessionLostException.causeOf(failure)));
    }

    /** Stops listening to the session; nothing was written. */
    void discard() {
        subscription.close();
    }

    /**
     * Deletes the keys, and retries until they are certainly deleted or their lease has ended. Must not be called while
     * a write of the keys is in flight. The future fails if the servers refuse, and completes on the network thread.
     */
    CompletableFuture<Void> release() {
        return release(this::delete);
    }

    /**
     * Like {@link #release()}, but a member of Pharos lets the next contender begin before the deletion is committed.
     */
    CompletableFuture<Void> releaseEarly(long createRevision) {
        return release(() -> client().hasOwnCalls() ? announceAndDelete(createRevision) : delete());
    }

    /** Takes note that a transaction has deleted the keys, so that a release needs no request. */
    synchronized void onDeleted() {
        releasing = true;
        subscription.close();
        released.complete(null);
    }

    private synchronized CompletableFuture<Void> release(Supplier<CompletableFuture<Boolean>> deletion) {
        if (!releasing) {
            releasing = true;
            subscription.close();
            detach(RetryingCall.start(client(), () -> true, () -> explainFailure(deletion.get()))
                    .whenComplete((result, failure) -> {
                        if (failure == null) {
                            wasMissing = !result.value() && !result.ambiguous();
                            released.complete(null);
                        } else if (remaining().isZero()) {
                            released.complete(null);
                            deleteAfterLoss();
                        } else {
                            released.completeExceptionally(failure);
                        }
                    }));
        }
        return released.copy();
    }

    boolean wasMissing() {
        return wasMissing;
    }

    /**
     * Completes with whether there was a key. An unanswered write is settled first, because it could bring the keys
     * back and block all other contenders.
     */
    private CompletableFuture<Boolean> delete() {
        AsyncKv kv = client().kv().async();
        return fence.settle()
                .thenCompose(settled -> keys.size() == 1
                        ? kv.send(Delete.key(key())).thenApply(ContenderKeys::hasDeleted)
                        : kv.send(Txn.of(deletions()))
                                .thenApply(all -> all.results().stream().anyMatch(ContenderKeys::hasDeleted)));
    }

    /** The ordinary deletion follows if an older member does not know the call, or if one of the keys is missing. */
    private CompletableFuture<Boolean> announceAndDelete(long createRevision) {
        return client().release(keys, createRevision)
                .exceptionallyCompose(
                        failure -> CompletionCause.of(failure) instanceof CallFailedException call && call.isRefusal()
                                ? CompletableFuture.completedFuture(false)
                                : CompletableFuture.failedFuture(failure))
                .thenCompose(isDeleted -> isDeleted ? CompletableFuture.completedFuture(true) : delete());
    }

    private static boolean hasDeleted(OperationResult deletion) {
        return ((DeleteResult) deletion).deleted() > 0;
    }

    /** After an outage, the cluster keeps a lease for up to minutes, and its keys would block all other contenders. */
    private void deleteAfterLoss() {
        long deadline = System.nanoTime() + MAX_OUTAGE.toNanos();
        detach(RetryingCall.start(client(), () -> System.nanoTime() - deadline < 0, this::delete));
    }
}
