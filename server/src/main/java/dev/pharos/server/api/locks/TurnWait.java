package dev.pharos.server.api.locks;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.KvOperations.Freshness;
import dev.pharos.server.api.locks.LockQueueKeys.QueuedKey;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Waits until a key is the oldest of its queue, and fails if the key is deleted. All steps run in one synchronization
 * context, so the fields need no lock.
 */
final class TurnWait {
    private static final long BUSY_MILLIS = 100;

    private final LocalKvClient store;
    private final LockQueueKeys queue;
    private final QueuedKey own;
    private final Freshness freshness;
    private final CompletableFuture<ResponseHeader> outcome = new CompletableFuture<>();
    private final SynchronizationContext syncContext = new SynchronizationContext((thread, bug) -> fail(bug));
    private final List<LocalKvClient.OpenWatch> watches = new ArrayList<>();

    /** Number of checks so far. Events from watches that were opened before the last check are ignored. */
    private int checks;

    private TurnWait(LocalKvClient store, LockQueueKeys queue, QueuedKey own, Freshness freshness) {
        this.store = store;
        this.queue = queue;
        this.own = own;
        this.freshness = freshness;
    }

    /** The result is the header of the read that showed the key as the oldest. */
    static CancellableResult<ResponseHeader> start(
            LocalKvClient store, LockQueueKeys queue, QueuedKey own, Freshness freshness) {
        TurnWait wait = new TurnWait(store, queue, own, freshness);
        wait.syncContext.execute(() -> wait.check(freshness));
        return new CancellableResult<>(
                wait.outcome,
                () -> wait.syncContext.execute(() -> wait.fail(EtcdError.CONTEXT_CANCELED.toException())));
    }

    private void check(Freshness read) {
        checks++;
        closeWatches();
        store.txn(queue.checkRequest(own, read))
                .whenComplete((response, failure) -> syncContext.execute(() -> {
                    if (failure != null) {
                        fail(failure);
                    } else if (!outcome.isDone()) {
                        onChecked(response, read);
                    }
                }));
    }

    private void onChecked(TxnResponse response, Freshness read) {
        List<KeyValue> older = response.getResponses(0).getResponseRange().getKvsList();
        List<KeyValue> current = response.getResponses(1).getResponseRange().getKvsList();
        long revision = response.getHeader().getRevision();
        if (revision < own.createRevision() && read == Freshness.SERIALIZABLE) {
            // The key was written through another member, and this one lags.
            check(Freshness.LINEARIZABLE);
        } else if (current.isEmpty() || current.get(0).getCreateRevision() != own.createRevision()) {
            fail(new RequestRejectedException(EtcdError.LOCK_SESSION_EXPIRED));
        } else if (older.isEmpty()) {
            outcome.complete(response.getHeader());
        } else {
            watches.add(store.watch(LockQueueKeys.rangeOf(older.get(0)), revision + 1, new DeleteWatcher()));
            watches.add(store.watch(LockQueueKeys.rangeOf(current.get(0)), revision + 1, new DeleteWatcher()));
        }
    }

    private void closeWatches() {
        watches.forEach(LocalKvClient.OpenWatch::close);
        watches.clear();
    }

    private void fail(Throwable failure) {
        closeWatches();
        outcome.completeExceptionally(failure);
    }

    /** Repeats the check when a watched key is deleted, or when a compaction may have hidden the deletion. */
    private final class DeleteWatcher implements LocalKvClient.Watcher {
        private final int openedAtCheck = checks;

        @Override
        public void onEvents(List<Event> events) {
            if (events.stream().anyMatch(event -> event.getType() == Event.EventType.DELETE)) {
                ifCurrent(this::checkOnWorker);
            }
        }

        @Override
        public void onCanceled(long compactRevision, String reason) {
            ifCurrent(
                    compactRevision > 0
                            ? this::checkOnWorker
                            : () -> fail(Status.UNKNOWN.withDescription(reason).asRuntimeException()));
        }

        /** A check reads the whole queue, and one deletion may wake any number of waits. */
        private void checkOnWorker() {
            try {
                store.worker().execute(() -> ifCurrent(() -> check(freshness)));
            } catch (RejectedExecutionException tenantIsBusy) {
                CompletableFuture.delayedExecutor(BUSY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> ifCurrent(this::checkOnWorker));
            }
        }

        private void ifCurrent(Runnable step) {
            syncContext.execute(() -> {
                if (!outcome.isDone() && openedAtCheck == checks) {
                    step.run();
                }
            });
        }
    }
}
