package dev.pharos.server.api.locks;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.LockWaiters;
import dev.pharos.server.api.locks.LockQueueKeys.QueuedKey;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import io.grpc.SynchronizationContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to acquire a lock or to win an election: enqueues a key and waits until it is the oldest.
 *
 * <pre>
 *   no lease ---granted---> enqueuing ---older keys---> waiting ---none older---> acquired
 *                              |                       |     ^
 *                              |                       +--+--+ one of them deleted: check again
 *                              +---none older---> acquired
 * </pre>
 *
 * <p>Each contender puts a key under a prefix; the oldest key by create revision holds the lock or leads. As in etcd,
 * the attempt waits through outages, and notices the expiry of its lease only when the older keys are gone. If it fails
 * or is canceled before its turn, it deletes its key.
 *
 * <p>Nothing blocks. The steps run one at a time in a synchronization context, on the threads that deliver the
 * responses, so the fields need no lock.
 */
final class AcquisitionAttempt {
    /** TTL of the lease that is created for a caller that provides none. */
    static final long TTL_SECONDS = 60;

    private final LocalKvClient store;
    private final QueueEntry entry;
    private final CompletableFuture<Acquired> outcome = new CompletableFuture<>();
    private final SynchronizationContext syncContext = new SynchronizationContext((thread, bug) -> fail(bug));

    private boolean done;

    /** The caller is charged for its value until the outcome completes, so the outcome waits for this stage. */
    private CompletionStage<?> enqueuing = CompletableFuture.completedFuture(null);

    private @Nullable QueuedKey queuedKey;
    private @Nullable CompletableFuture<ResponseHeader> wait;

    /** What happens to the value of a key that the lease has enqueued before. */
    enum ExistingValue {
        KEEP,
        REPLACE
    }

    /** What to enqueue. With lease 0, a lease is created that is never renewed. */
    record QueueEntry(LockQueueKeys keys, long lease, ByteString value, ExistingValue existingValue) {}

    /**
     * The key is the oldest in the queue.
     *
     * @param enqueueHeader the response header of the enqueuing transaction
     * @param acquireHeader the header of the response that showed the key as the oldest
     */
    record Acquired(QueuedKey key, long lease, ResponseHeader enqueueHeader, ResponseHeader acquireHeader) {}

    private record Enqueued(long lease, ResponseHeader header) {}

    private AcquisitionAttempt(LocalKvClient store, QueueEntry entry) {
        this.store = store;
        this.entry = entry;
    }

    static CancellableResult<Acquired> start(LocalKvClient store, QueueEntry entry) {
        AcquisitionAttempt attempt = new AcquisitionAttempt(store, entry);
        attempt.syncContext.execute(attempt::ensureLease);
        return new CancellableResult<>(attempt.outcome, attempt::cancel);
    }

    private void cancel() {
        syncContext.execute(() -> fail(EtcdError.CONTEXT_CANCELED.toException()));
    }

    private void ensureLease() {
        if (entry.lease() != 0) {
            enqueue(entry.lease());
        } else {
            onResult(store.grantLease(TTL_SECONDS), granted -> enqueue(granted.getID()));
        }
    }

    private void enqueue(long lease) {
        ByteString key = entry.keys().keyOf(lease);
        enqueuing = store.txn(entry.keys().enqueueRequest(key, entry.value(), lease))
                .whenComplete((response, failure) -> syncContext.execute(() -> {
                    if (failure != null) {
                        fail(failure);
                    } else {
                        onEnqueued(new Enqueued(lease, response.getHeader()), key, response);
                    }
                }))
                // Drops the response: it may have the value of the lock's owner, which a waiter isn't charged for.
                .thenRun(() -> {});
    }

    private void onEnqueued(Enqueued enqueued, ByteString key, TxnResponse response) {
        KeyValue existing = response.getSucceeded()
                ? KeyValue.getDefaultInstance()
                : response.getResponses(0).getResponseRange().getKvs(0);
        QueuedKey own = new QueuedKey(
                key, response.getSucceeded() ? response.getHeader().getRevision() : existing.getCreateRevision());
        if (done) {
            if (response.getSucceeded()) {
                deleteKey(own);
            }
            return;
        }
        queuedKey = own;
        RangeResponse queue = response.getResponses(1).getResponseRange();
        boolean isFirst = response.getSucceeded()
                ? queue.getCount() == 1
                : queue.getKvs(0).getCreateRevision() == own.createRevision();
        Runnable next = isFirst
                ? () -> succeed(new Acquired(own, enqueued.lease(), enqueued.header(), enqueued.header()))
                : () -> awaitTurn(enqueued, own);
        boolean needsUpdate = !response.getSucceeded()
                && entry.existingValue() == ExistingValue.REPLACE
                && !existing.getValue().equals(entry.value());
        if (needsUpdate) {
            replaceValue(own, enqueued.lease(), next);
        } else {
            next.run();
        }
    }

    private void replaceValue(QueuedKey own, long lease, Runnable next) {
        onResult(store.txn(own.updateRequest(entry.value(), lease)), response -> {
            if (response.getSucceeded()) {
                next.run();
            } else {
                fail(new RequestRejectedException(EtcdError.ELECTION_NOT_LEADER));
            }
        });
    }

    private void awaitTurn(Enqueued enqueued, QueuedKey own) {
        wait = store.awaitTurn(entry.keys().contender(own), LockWaiters.Service.ETCD);
        onResult(wait, header -> succeed(new Acquired(own, enqueued.lease(), enqueued.header(), header)));
    }

    private void succeed(Acquired acquired) {
        done = true;
        outcome.complete(acquired);
    }

    private void fail(Throwable failure) {
        if (done) {
            return;
        }
        done = true;
        if (wait != null) {
            wait.cancel(false);
        }
        if (queuedKey == null) {
            enqueuing.whenComplete((enqueued, ignored) -> outcome.completeExceptionally(failure));
        } else {
            deleteKey(queuedKey).whenComplete((deleted, ignored) -> outcome.completeExceptionally(failure));
        }
    }

    /** Deletes the key. If that fails, the key disappears when its lease expires. */
    private CompletionStage<?> deleteKey(QueuedKey own) {
        try {
            return store.txn(own.deleteRequest());
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    private <R> void onResult(CompletionStage<R> stage, Consumer<R> next) {
        stage.whenComplete((response, failure) -> syncContext.execute(() -> {
            if (done) {
                return;
            }
            if (failure != null) {
                fail(failure);
            } else {
                next.accept(response);
            }
        }));
    }
}
