package dev.pharos.recipes.internal.contention;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.recipes.internal.retry.RetryBackoff;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.CompletionCause;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * Enters a {@link ContenderQueue} and waits until it is first. At most one step is under way at a time; each hands the
 * fields over to the next. When the future is completed, by anybody, no further step follows.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class Contender {
    private static final Duration MAX_DELAY = Duration.ofSeconds(5);

    private final ContenderQueue queue;
    private final ContenderKeys keys;
    private final CompletableFuture<HeadPosition> result;

    /** Whether the usual steps run on the network thread, because no code of the application follows them. */
    private final boolean isDirect;

    /** The create revision of the keys. */
    private long revision;

    /** For watches of the predecessor that the servers ended. */
    private final RetryBackoff backoff = new RetryBackoff(MAX_DELAY);

    Contender(ContenderQueue queue, ContenderKeys keys, CompletableFuture<HeadPosition> result, boolean isDirect) {
        this.queue = queue;
        this.keys = keys;
        this.result = result;
        this.isDirect = isDirect;
    }

    /**
     * Writes the keys, and counts the predecessors in the same transaction; without a server that waits for it, the
     * contender also reads the last one. If an earlier attempt has written the keys, they are found again. A contender
     * that gives up deletes its keys only after the write has ended, because a write in flight could be applied after
     * the deletion.
     */
    void enter(String value, LongConsumer entered) {
        Txn entry = Txn.when(Compare.absent(keys.key()))
                .then(keys.client().hasOwnCalls() ? queue.count() : queue.getLast())
                .then(keys.puts(value))
                .otherwise(Get.key(keys.key()));
        CompletableFuture<TxnResult> written = handOver(keys.sendWithRetries(entry, this::isWaiting));
        result.whenComplete((position, failure) -> {
            if (failure != null) {
                written.whenComplete((result, none) -> keys.release());
            }
        });
        keys.lost().thenRun(() -> fail(keys.lossException()));
        written.whenComplete((response, failure) -> {
            if (failure != null) {
                fail(failure);
            } else if (response.succeeded()) {
                revision = response.revision();
                entered.accept(revision);
                awaitOlder(response.get(0));
            } else {
                revision = response.get(0).first().orElseThrow().createRevision();
                entered.accept(revision);
                checkPosition();
            }
        });
    }

    private <T> CompletableFuture<T> handOver(CompletableFuture<T> step) {
        return isDirect ? step : keys.client().dispatcher().dispatch(step);
    }

    private boolean isWaiting() {
        return !result.isDone();
    }

    private void fail(Throwable reason) {
        result.completeExceptionally(CompletionCause.of(reason));
    }

    /**
     * A contender is first if it has no predecessor and its own key exists. The key is gone if the lease ended
     * meanwhile (etcd#11456).
     */
    private void checkPosition() {
        Txn request = Txn.of(Get.key(keys.key()), queue.getLast().createdBetween(0, revision - 1));
        keys.commitWithRetries(request, this::isWaiting).whenComplete((response, failure) -> {
            if (failure != null) {
                fail(failure);
            } else if (isOwnKey(response.get(0))) {
                awaitPredecessor(response.get(1).first(), response.revision());
            } else {
                fail(new SessionLostException(
                        "somebody deleted the key while it was waiting in the queue: " + keys.key()));
            }
        });
    }

    private boolean isOwnKey(GetResult response) {
        return response.first().filter(key -> key.createRevision() == revision).isPresent();
    }

    private void awaitOlder(GetResult older) {
        if (older.count() == 0) {
            result.complete(new HeadPosition(keys, revision));
        } else if (isWaiting() && keys.client().hasOwnCalls()) {
            awaitTurn();
        } else if (older.first().isPresent()) {
            awaitPredecessor(older.first(), revision);
        } else if (isWaiting()) {
            checkPosition();
        }
    }

    /** A Pharos server waits for the contender. If that fails, the contender finds out why, and waits by itself. */
    private void awaitTurn() {
        CompletableFuture<?> turn = keys.client().awaitTurn(queue.name(), keys.key(), revision);
        result.whenComplete((position, failure) -> turn.cancel(false));
        handOver(turn).whenComplete((response, failure) -> {
            if (failure == null) {
                result.complete(new HeadPosition(keys, revision));
            } else if (isWaiting()) {
                checkPosition();
            }
        });
    }

    private void awaitPredecessor(Optional<KeyValue> predecessor, long readRevision) {
        if (predecessor.isEmpty()) {
            result.complete(new HeadPosition(keys, revision));
        } else if (isWaiting()) {
            WatchOptions key = WatchOptions.key(predecessor.get().key()).fromRevision(readRevision + 1);
            CompletableFuture<Void> deletion = FirstMatchingEvent.await(keys.client(), key, WatchEvent::isDelete);
            result.whenComplete((position, failure) -> deletion.cancel(false));
            deletion.whenComplete((nothing, failure) -> {
                if (failure == null) {
                    checkPosition();
                } else if (isWaiting()) {
                    backoff.after(failure)
                            .thenRunAsync(
                                    this::checkPosition,
                                    keys.client().dispatcher().serialExecutor());
                }
            });
        }
    }
}
