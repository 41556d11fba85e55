package dev.pharos.recipes.internal.contention;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.recipes.internal.retry.RetryBackoff;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Enters a {@link ContenderQueue} and waits until it is first, or until its {@link WaitLimit} is reached. At most one
 * step is under way at a time; each hands the fields over to the next. Once the future is completed or cancelled, no
 * further step follows.
 */
final class Contender {
    private static final Duration MAX_DELAY = Duration.ofSeconds(5);

    private final ContenderQueue queue;
    private final QueuePosition position;
    private final WaitLimit limit;
    private final CompletableFuture<Optional<QueuePosition>> result;

    /** The backoff after the servers cancel a watch on the predecessor. */
    private final RetryBackoff backoff = new RetryBackoff(MAX_DELAY);

    Contender(
            ContenderQueue queue,
            QueuePosition position,
            WaitLimit limit,
            CompletableFuture<Optional<QueuePosition>> result) {
        this.queue = queue;
        this.position = position;
        this.limit = limit;
        this.result = result;
    }

    /** @param onLeaseLost takes over if the lease is lost before the keys are written */
    void start(String value, Consumer<SessionLostException> onLeaseLost) {
        enter(value, limit.isReached() && !queue.isAdvisory(), onLeaseLost);
    }

    /**
     * Writes the keys, and counts the predecessors in the same transaction. If the server cannot wait on the
     * contender's behalf, the contender also reads the last predecessor. If an earlier attempt has written the keys,
     * they are found again. A contender that gives up deletes its keys only after the write has ended, because a write
     * in flight could be applied after the deletion.
     *
     * @param onlyIfEmpty for a contender that will not wait; its keys would only block others
     */
    private void enter(String value, boolean onlyIfEmpty, Consumer<SessionLostException> onLeaseLost) {
        Txn entry = Txn.when(Compare.absent(position.key()))
                .then(position.client().supportsExtensions() ? queue.count() : queue.getLast())
                .then(position.puts(value))
                .otherwise(Get.key(position.key()));
        if (onlyIfEmpty) {
            entry = entry.and(queue.isEmpty()).otherwise(queue.getLast());
        }
        CompletableFuture<TxnResult> written = handOver(position.write(entry, this::mayRetry));
        whenDone(result, (first, failure) -> {
            if (failure != null) {
                whenDone(written, (response, none) -> detach(position.releaseAndWake()));
            }
        });
        whenDone(written, (response, failure) -> {
            if (failure == null) {
                then(written, entered -> onEntered(entered, () -> enter(value, false, onLeaseLost)));
            } else if (CompletionCause.of(failure) instanceof SessionLostException lost) {
                detach(position.releaseAndWake());
                onLeaseLost.accept(lost);
            } else {
                fail(failure);
            }
        });
    }

    /** @param enterAnyway for a queue that is empty apart from the keys of nested queues */
    private void onEntered(TxnResult response, Runnable enterAnyway) {
        detach(position.lost().thenRun(() -> fail(position.lossException())));
        if (response.succeeded()) {
            position.onWritten(response.revision());
            awaitOlder(response.get(0));
        } else if (response.get(0).first().isPresent()) {
            position.onWritten(response.get(0).first().get().createRevision());
            checkPosition();
        } else if (queue.lastContender(response.get(1)).isPresent()) {
            position.discard();
            result.complete(Optional.empty());
        } else {
            enterAnyway.run();
        }
    }

    private <T> CompletableFuture<T> handOver(CompletableFuture<T> step) {
        return limit.isBlocking() ? step : position.client().dispatcher().dispatch(step);
    }

    private <T> void then(CompletableFuture<T> step, Consumer<T> next) {
        step.thenAccept(value -> {
                    if (!result.isDone()) {
                        next.accept(value);
                    }
                })
                .exceptionally(failure -> {
                    fail(failure);
                    return null;
                });
    }

    private boolean mayRetry() {
        return !result.isDone() && !limit.isReached();
    }

    private void fail(Throwable reason) {
        result.completeExceptionally(CompletionCause.of(reason));
    }

    private void succeed() {
        result.complete(Optional.of(position));
    }

    private void awaitOlder(GetResult older) {
        Optional<KeyValue> last = queue.lastContender(older);
        if (older.count() == 0) {
            succeed();
        } else if (limit.isReached()) {
            checkPosition();
        } else if (position.client().supportsExtensions()) {
            awaitTurn();
        } else if (last.isPresent()) {
            awaitPredecessor(last.get(), position.revision());
        } else {
            checkPosition();
        }
    }

    /** Usually the last older key is the predecessor. If it belongs to a nested queue, all older keys are read. */
    private void checkPosition() {
        detach(checkPosition(queue.getLast()));
    }

    /**
     * A contender is first if it has no predecessor and its own key exists. The key is gone if the lease ended
     * meanwhile (etcd#11456). The future completes normally when the read has ended.
     */
    private CompletableFuture<?> checkPosition(Get olderKeys) {
        if (result.isDone()) {
            return CompletableFuture.completedFuture(null);
        }
        boolean isLastCheck = limit.isReached();
        Txn request = Txn.of(Get.key(position.key()), olderKeys.createdBetween(0, position.revision() - 1));
        CompletableFuture<TxnResult> read = position.commitWithRetries(request, this::mayRetry);
        then(read, response -> {
            Optional<KeyValue> predecessor = queue.lastContender(response.get(1));
            if (!isOwnKey(response.get(0))) {
                fail(new SessionLostException("another client deleted the key " + position.key()
                        + " while this caller was waiting in the queue"));
            } else if (predecessor.isEmpty() && response.get(1).hasMore()) {
                detach(checkPosition(queue.getAllInReverse()));
            } else if (predecessor.isEmpty() || (isLastCheck && queue.isAdvisory())) {
                succeed();
            } else if (isLastCheck) {
                detach(position.leave().thenRun(() -> result.complete(Optional.empty())));
            } else {
                awaitPredecessor(predecessor.get(), response.revision());
            }
        });
        return read.handle((response, failure) -> null);
    }

    private boolean isOwnKey(GetResult response) {
        return response.first()
                .filter(key -> key.createRevision() == position.revision())
                .isPresent();
    }

    /** Waits on a Pharos server. If that call fails, the contender reads the queue and waits with a watch. */
    private void awaitTurn() {
        CompletableFuture<?> turn = queue.awaitTurn(position.key(), position.revision());
        cancelAtTheEnd(turn);
        whenDone(handOver(turn), (response, failure) -> {
            if (failure == null) {
                succeed();
            } else if (CompletionCause.of(failure) instanceof CallFailedException call
                    && call.is(EtcdError.TOO_MANY_REQUESTS)) {
                checkPositionInTurn();
            } else {
                checkPosition();
            }
        });
    }

    /** Each check scans the queue. Thousands of rejected waiters that check at once would all time out, repeatedly. */
    private void checkPositionInTurn() {
        CompletableFuture<Void> checked = new CompletableFuture<>();
        CompletableFuture<?> turn = queue.session().enqueueScan(queue.prefix(), checked);
        cancelAtTheEnd(turn);
        whenDone(
                position.client().dispatcher().dispatch(turn),
                (ready, cancelled) ->
                        whenDone(checkPosition(queue.getLast()), (response, failure) -> checked.complete(null)));
    }

    private void awaitPredecessor(KeyValue predecessor, long readRevision) {
        WatchOptions key = WatchOptions.key(predecessor.key()).fromRevision(readRevision + 1);
        CompletableFuture<Void> deletion = FirstMatchingEvent.await(position.client(), key, WatchEvent::isDelete);
        cancelAtTheEnd(deletion);
        whenDone(deletion, (nothing, failure) -> {
            if (failure == null || deletion.isCancelled()) {
                checkPosition();
            } else {
                CompletableFuture<Void> delay = backoff.after(failure);
                cancelAtTheEnd(delay);
                whenDone(handOver(delay), (elapsed, cancelled) -> checkPosition());
            }
        });
    }

    private void cancelAtTheEnd(CompletableFuture<?> wait) {
        whenDone(result, (first, failure) -> wait.cancel(false));
        limit.whenReached(() -> wait.cancel(false));
    }
}
