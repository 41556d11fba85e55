package dev.pharos.recipes.internal.contention;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.Client;
import dev.pharos.client.kv.AsyncKv;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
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
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionListener;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The position of one contender in a {@link ContenderQueue}: its keys, from before they are written until they are
 * certainly deleted, and the lease that they are bound to.
 *
 * <p>Other packages get a position when it is the first, and hold it until it is released or lost. A process that
 * continues after the loss isn't stopped, so guard its writes with {@link #guard}. Thread-safe.
 */
public final class QueuePosition implements SessionListener {
    private static final int LEAVE_SECONDS = 5;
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

    /** Set when the keys are known to be written. */
    private volatile long revision;

    private boolean releasing;

    private QueuePosition(Session session, KeepAliveLease lease, List<String> keys, WriteFence fence) {
        this.session = session;
        this.lease = lease;
        this.keys = keys;
        this.fence = fence;
    }

    static QueuePosition create(Session session, KeepAliveLease lease, List<String> keys, WriteFence fence) {
        QueuePosition position = new QueuePosition(session, lease, keys, fence);
        position.subscription = session.addListener(position, lease);
        if (position.remaining().isZero()) {
            position.lost.complete(null);
        }
        return position;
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

    public Session session() {
        return session;
    }

    Client client() {
        return session.client();
    }

    public KeepAliveLease lease() {
        return lease;
    }

    /** All keys of the contender, one for each key prefix of the queue. */
    public List<String> keys() {
        return keys;
    }

    /** The first of the keys, which represents them all. */
    public String key() {
        return keys.get(0);
    }

    /** The create revision of the keys. It grows from each first contender to the next, so it is a fencing token. */
    public long revision() {
        return revision;
    }

    void onWritten(long createRevision) {
        revision = createRevision;
    }

    /** A condition for transactions that holds as long as the key exists; no other contender is first then. */
    public Compare guard() {
        return guard(key());
    }

    /** Like {@link #guard()}, for another one of the keys. */
    public Compare guard(String key) {
        return Compare.createRevision(Bytes.fromUtf8(key), Operator.EQUAL, revision);
    }

    Operation[] puts(String value) {
        Operation[] puts = new Operation[keys.size()];
        Arrays.setAll(puts, index -> Put.of(keys.get(index), value).withLease(lease.id()));
        return puts;
    }

    /** Returns the operations that delete the keys. Call {@link #onDeleted} when they are committed. */
    public Operation[] deletions() {
        return keys.stream().map(Delete::key).toArray(Operation[]::new);
    }

    /**
     * Returns the minimum remaining time of the lease, or zero after the session was closed. During that time no later
     * contender can be first, unless the key is deleted manually.
     */
    public Duration remaining() {
        return session.state() == LeaseState.LOST ? Duration.ZERO : lease.remaining();
    }

    /**
     * Completes when the lease is lost or the session closed, on a callback thread; not after {@link #release}.
     * Cancelling the future affects no other caller.
     */
    public CompletableFuture<Void> lost() {
        return client().dispatcher().dispatch(lost.copy());
    }

    /** The exception for callers that wait for a key whose lease is lost. */
    public SessionLostException lossException() {
        String next = session.isEnded() ? "; open a new session" : "; retry the operation";
        return new SessionLostException("the key " + key() + " was lost with its lease: " + reason + next);
    }

    /**
     * Commits an idempotent transaction, and retries it as long as the lease lives. When the future is done, no request
     * is in flight.
     *
     * @param mayRetry whether to retry after a transient failure
     */
    public CompletableFuture<TxnResult> commitWithRetries(Txn txn, BooleanSupplier mayRetry) {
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
     * Deletes the keys, so that the next contender is first. Completes when that is certain, by a response or by the
     * end of the lease, and retries until then. Fails if the servers reject the deletion. Idempotent. Must not be
     * called while a write of the keys is in flight.
     */
    public CompletableFuture<Void> release() {
        return client().dispatcher().dispatch(releaseAndWake());
    }

    /** Like {@link #release}, but completes on the network thread, where nothing may block. */
    public CompletableFuture<Void> releaseAndWake() {
        return releaseBy(this::delete);
    }

    /**
     * Releases the position of a caller that gives up, so that its next attempt isn't blocked by its own keys. Never
     * fails. If the cluster doesn't respond within 5 seconds, the release continues in the background.
     */
    public CompletableFuture<Void> leave() {
        CompletableFuture<Void> left = releaseAndWake().exceptionally(rejected -> null);
        return client().dispatcher().dispatch(left.completeOnTimeout(null, LEAVE_SECONDS, TimeUnit.SECONDS));
    }

    /**
     * Like {@link #releaseAndWake}, but a Pharos member lets the next contender be first before the deletion is
     * committed. No write with the {@link #guard} may be in flight or be sent afterwards, because the guard holds
     * until the commit.
     */
    public CompletableFuture<Void> releaseEarly() {
        return releaseBy(() -> client().supportsExtensions() ? announceAndDelete() : delete());
    }

    /** Records that a transaction has deleted the keys, so that a release needs no request. */
    public synchronized void onDeleted() {
        releasing = true;
        subscription.close();
        released.complete(null);
    }

    private synchronized CompletableFuture<Void> releaseBy(Supplier<CompletableFuture<Boolean>> deletion) {
        if (!releasing) {
            releasing = true;
            subscription.close();
            whenDone(
                    RetryingCall.start(client(), () -> true, () -> explainFailure(deletion.get())),
                    (result, failure) -> {
                        if (failure == null) {
                            wasMissing = !result.value() && !result.ambiguous();
                            released.complete(null);
                        } else if (remaining().isZero()) {
                            released.complete(null);
                            deleteAfterLoss();
                        } else {
                            released.completeExceptionally(failure);
                        }
                    });
        }
        return released.copy();
    }

    /** Whether a release has found that the keys were deleted, or their lease revoked, by another client. */
    public boolean wasDeletedByOthers() {
        return wasMissing;
    }

    /**
     * Completes with whether there was a key. A write with an unknown outcome is settled first, because it could
     * recreate the keys and block all other contenders.
     */
    private CompletableFuture<Boolean> delete() {
        AsyncKv kv = client().kv().async();
        return fence.settle()
                .thenCompose(settled -> keys.size() == 1
                        ? kv.send(Delete.key(key())).thenApply(QueuePosition::hasDeleted)
                        : kv.send(Txn.of(deletions()))
                                .thenApply(all -> all.results().stream().anyMatch(QueuePosition::hasDeleted)));
    }

    /**
     * The ordinary deletion follows if an older member does not implement the RPC, or if one of the keys is missing.
     */
    private CompletableFuture<Boolean> announceAndDelete() {
        return client().release(keys, revision)
                .exceptionallyCompose(
                        failure -> CompletionCause.of(failure) instanceof CallFailedException call && call.isRejection()
                                ? CompletableFuture.completedFuture(false)
                                : CompletableFuture.failedFuture(failure))
                .thenCompose(isDeleted -> isDeleted ? CompletableFuture.completedFuture(true) : delete());
    }

    private static boolean hasDeleted(OperationResult deletion) {
        return ((DeleteResult) deletion).deleted() > 0;
    }

    /** After an outage, the cluster keeps a lease for up to minutes, and its keys would block all other contenders. */
    private void deleteAfterLoss() {
        detach(RetryingCall.start(client(), Timeouts.notExpired(MAX_OUTAGE), this::delete));
    }
}
