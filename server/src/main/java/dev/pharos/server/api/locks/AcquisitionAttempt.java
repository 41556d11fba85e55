package dev.pharos.server.api.locks;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.operations.LockWaiters;
import dev.pharos.server.api.locks.LockQueueKeys.QueuedKey;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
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
 * <p>That deletion can be late, for example on a member that was paused. Meanwhile the caller may have repeated its
 * call on another member, and may hold the lock with the same key. An attempt therefore deletes only the version of the
 * key that it has written, and a repeated call rewrites a key that has had to wait.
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

    /** Deletes what this attempt has written; null until it has to wait. */
    private @Nullable TxnRequest cleanup;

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
        RangeResponse queue = response.getResponses(1).getResponseRange();
        if (response.getSucceeded()) {
            long revision = response.getHeader().getRevision();
            onWritten(enqueued, new QueuedKey(key, revision), revision, queue.getCount() == 1 && !done);
            return;
        }
        if (done) {
            return;
        }
        KeyValue existing = response.getResponses(0).getResponseRange().getKvs(0);
        QueuedKey own = new QueuedKey(key, existing.getCreateRevision());
        boolean isFirst = queue.getKvs(0).getCreateRevision() == own.createRevision();
        ByteString value = entry.existingValue() == ExistingValue.REPLACE ? entry.value() : existing.getValue();
        if (!isFirst || !value.equals(existing.getValue())) {
            rewrite(enqueued, own, value, isFirst);
            return;
        }
        // As in etcd, repeating a call that did not wait changes nothing. The revision may have been compacted.
        onResult(
                store.range(entry.keys().countRequest(own.createRevision()))
                        .handle((then, failure) -> failure == null && then.getCount() == 1),
                wasFirst -> {
                    if (wasFirst) {
                        acquireAtOnce(enqueued, own);
                    } else {
                        rewrite(enqueued, own, value, true);
                    }
                });
    }

    private void rewrite(Enqueued enqueued, QueuedKey own, ByteString value, boolean isFirst) {
        store.txn(own.updateRequest(value, enqueued.lease()))
                .whenComplete((response, failure) -> syncContext.execute(() -> {
                    if (failure != null) {
                        fail(failure);
                    } else if (response.getSucceeded()) {
                        onWritten(enqueued, own, response.getHeader().getRevision(), isFirst);
                    } else if (!done) {
                        enqueue(enqueued.lease());
                    }
                }));
    }

    /** Continues with a key that this attempt has written at a revision, even if it has been canceled meanwhile. */
    private void onWritten(Enqueued enqueued, QueuedKey own, long revision, boolean holdsLock) {
        if (holdsLock) {
            acquireAtOnce(enqueued, own);
        } else if (done) {
            deleteKey(own.deleteIfWrittenAt(revision));
        } else {
            cleanup = own.deleteIfWrittenAt(revision);
            awaitTurn(enqueued, own);
        }
    }

    private void acquireAtOnce(Enqueued enqueued, QueuedKey own) {
        if (!done) {
            succeed(new Acquired(own, enqueued.lease(), enqueued.header(), enqueued.header()));
        }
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
        if (cleanup == null) {
            enqueuing.whenComplete((enqueued, ignored) -> outcome.completeExceptionally(failure));
        } else {
            deleteKey(cleanup).whenComplete((deleted, ignored) -> outcome.completeExceptionally(failure));
        }
    }

    /** Deletes the key. If that fails, the key disappears when its lease expires. */
    private CompletionStage<?> deleteKey(TxnRequest deletion) {
        try {
            return store.txn(deletion);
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
