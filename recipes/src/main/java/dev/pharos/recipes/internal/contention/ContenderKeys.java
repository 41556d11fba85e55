package dev.pharos.recipes.internal.contention;

import dev.pharos.client.Client;
import dev.pharos.client.kv.AsyncKv;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionListener;
import dev.pharos.recipes.session.SessionLostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The keys of one contender, from before they are written until they are certainly deleted, and the lease that they are
 * bound to. Thread-safe.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class ContenderKeys implements SessionListener {
    /** Longer than a write can be in flight between members before they drop it. */
    private static final long LATE_WRITE_SECONDS = 30;

    private static final Duration MAX_OUTAGE = Duration.ofHours(1);

    private final Session session;
    private final KeepAliveLease lease;
    private final List<String> keys;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** Why the lease was lost, for messages. */
    private volatile String reason = "the session was closed";

    /** Set before other threads see this object. */
    private volatile Subscription subscription = () -> {};

    /** Whether an unanswered write of the keys may still be in flight. */
    private volatile boolean ambiguous;

    private boolean releasing;

    private ContenderKeys(Session session, KeepAliveLease lease, List<String> keys) {
        this.session = session;
        this.lease = lease;
        this.keys = keys;
    }

    static ContenderKeys create(Session session, KeepAliveLease lease, List<String> keys) {
        ContenderKeys contenderKeys = new ContenderKeys(session, lease, keys);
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

    /** How long the lease certainly lives; zero also after the session was closed. */
    Duration remaining() {
        return session.state() == LeaseState.LOST ? Duration.ZERO : lease.remaining();
    }

    /** Completes when the lease is lost, on a callback thread. */
    CompletableFuture<Void> lost() {
        return client().dispatcher().dispatch(lost);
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
        return client().dispatcher().dispatch(sendWithRetries(txn, mayRetry));
    }

    /** Like {@link #commitWithRetries}, but completes on the network thread. */
    CompletableFuture<TxnResult> sendWithRetries(Txn txn, BooleanSupplier mayRetry) {
        return RetryingCall.start(client(), mayRetry, () -> send(txn)).thenApply(RetryResult::value);
    }

    /** Sends once, and completes on the network thread. A failure after the lease's end is reported as its loss. */
    CompletableFuture<TxnResult> send(Txn txn) {
        return explainFailure(client().kv().async().send(txn));
    }

    private <T> CompletableFuture<T> explainFailure(CompletableFuture<T> request) {
        return request.exceptionallyCompose(failure -> {
            ambiguous = true;
            return CompletableFuture.failedFuture(
                    remaining().isZero() ? lossException() : SessionLostException.causeOf(failure));
        });
    }

    /** Stops listening to the session; nothing was written. */
    void discard() {
        subscription.close();
    }

    /**
     * Deletes the keys, and retries until they are certainly deleted or their lease has ended. Must not be called while
     * a write of the keys is in flight. The future fails if the servers refuse, and completes on the network thread.
     */
    synchronized CompletableFuture<Void> release() {
        if (!releasing) {
            releasing = true;
            subscription.close();
            delete().whenComplete((result, failure) -> {
                if (failure == null) {
                    released.complete(null);
                } else if (remaining().isZero()) {
                    released.complete(null);
                    deleteAfterLoss();
                } else {
                    released.completeExceptionally(failure);
                }
                if (ambiguous) {
                    CompletableFuture.delayedExecutor(
                                    LATE_WRITE_SECONDS,
                                    TimeUnit.SECONDS,
                                    client().dispatcher().serialExecutor())
                            .execute(this::deleteLateWrite);
                }
            });
        }
        return released.copy();
    }

    private CompletableFuture<?> delete() {
        return RetryingCall.start(client(), () -> true, () -> explainFailure(sendDeletion()));
    }

    private CompletableFuture<?> sendDeletion() {
        AsyncKv kv = client().kv().async();
        return keys.size() == 1
                ? kv.send(Delete.key(key()))
                : kv.send(Txn.of(keys.stream().map(Delete::key).toArray(Operation[]::new)));
    }

    /** After an outage, the cluster keeps a lease for up to minutes, and its keys would block all other contenders. */
    private void deleteAfterLoss() {
        long deadline = System.nanoTime() + MAX_OUTAGE.toNanos();
        RetryingCall.start(client(), () -> System.nanoTime() - deadline < 0, this::sendDeletion);
    }

    /**
     * A write that is applied after the deletion would keep the keys as long as the lease, and block all other
     * contenders.
     */
    private void deleteLateWrite() {
        if (!remaining().isZero()) {
            delete();
        }
    }
}
