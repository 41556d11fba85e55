package dev.pharos.recipes.topic;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.wire.value.Bytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The active consumer of a group: consumes from the group's offset on, as long as it holds the first position in the
 * queue of members, and stores the offset. One write is in flight at a time; the next one has whatever offset is the
 * newest then. If another client sets the offset or takes the position, the consumer stops, so that the offset is read
 * again. Thread-safe.
 */
final class ActiveConsumer {
    private final TopicStorage storage;
    private final Bytes key;
    private final QueuePosition position;
    private final TopicConsumer consumer;
    private final CompletableFuture<Void> result = new CompletableFuture<>();

    /** The revision of the last known write of the key. */
    @GuardedBy("this")
    private long revision;

    @GuardedBy("this")
    private long newest;

    /** Completes when the newest offset is stored. */
    @GuardedBy("this")
    private CompletableFuture<Void> whenStored = CompletableFuture.completedFuture(null);

    ActiveConsumer(TopicStorage storage, String group, QueuePosition position, TopicListener listener) {
        this.storage = storage;
        this.key = Bytes.fromUtf8(storage.keys().groupKey(group));
        this.position = position;
        this.consumer = new TopicConsumer(storage, listener, this::commit, result::completeExceptionally);
    }

    /**
     * Starts to consume. Completes when the listener has returned, the offset is stored, and the next member
     * can take over.
     */
    CompletableFuture<Void> start() {
        detach(position.lost().thenRun(this::stop));
        whenDone(readOffset(), (offset, failure) -> {
            if (failure == null) {
                consumer.start(offset);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result.exceptionally(reportedBelow -> null)
                .thenCompose(ended -> consumer.stop())
                .thenCompose(stopped -> whenStored())
                .thenRun(() -> detach(position.release()))
                .thenCompose(left -> result);
    }

    /** Stops calling the listener. */
    void stop() {
        detach(consumer.stop());
        result.complete(null);
    }

    private CompletableFuture<Long> readOffset() {
        return storage.commitWithRetries(Txn.of(Get.key(key))).thenApply(response -> {
            Optional<KeyValue> current = response.value().get(0).first();
            watch(response.value().revision() + 1);
            synchronized (this) {
                revision = current.map(KeyValue::modRevision).orElse(0L);
                newest = current.map(TopicKeys::offset).orElse(0L);
                return newest;
            }
        });
    }

    /**
     * Watches for offsets that were set manually. The watch also reports this consumer's own writes, which don't count.
     */
    private void watch(long first) {
        Watcher watcher = storage.client().watchAsync(WatchOptions.key(key).fromRevision(first), batch -> {
            if (batch.events().stream().anyMatch(event -> event.isPut() && TopicKeys.isManual(event.keyValue()))) {
                stop();
            }
        });
        whenDone(result, (ended, failure) -> watcher.close());
    }

    private void commit(long offset) {
        synchronized (this) {
            newest = offset;
            if (!whenStored.isDone()) {
                return;
            }
            whenStored = new CompletableFuture<>();
        }
        write();
    }

    private synchronized CompletableFuture<Void> whenStored() {
        return whenStored;
    }

    private void write() {
        long offset;
        Txn write;
        synchronized (this) {
            offset = newest;
            write = Txn.when(Compare.modRevision(key, Operator.EQUAL, revision))
                    .then(Put.of(key, Bytes.fromUtf8(Long.toString(offset))))
                    .otherwise(Get.key(key));
        }
        // A member that is leaving must not block its group.
        BooleanSupplier isRecent = Timeouts.notExpired(QueuePosition.RELEASE_TIMEOUT);
        Txn guarded = Txn.when(position.guard()).then(write);
        whenDone(
                RetryingCall.inBackground(
                        storage.client(),
                        () -> "the write of " + key.toUtf8(),
                        () -> !position.isLost() && (!result.isDone() || isRecent.getAsBoolean()),
                        () -> storage.kv().commit(guarded)),
                (response, failure) -> {
                    if (failure == null && isStored(response, offset)) {
                        afterWrite(offset);
                    } else {
                        whenStored().complete(null);
                        stop();
                    }
                });
    }

    private synchronized boolean isStored(RetryResult<TxnResult> response, long offset) {
        if (!response.value().succeeded()) {
            return false;
        }
        TxnResult write = response.value().txn(0);
        if (write.succeeded()) {
            revision = response.value().revision();
            return true;
        }
        Optional<KeyValue> current = write.get(0).first();
        revision = current.map(KeyValue::modRevision).orElse(0L);
        return response.ambiguous()
                && current.filter(pair -> pair.value().toUtf8().equals(Long.toString(offset)))
                        .isPresent();
    }

    private void afterWrite(long offset) {
        synchronized (this) {
            if (newest == offset) {
                whenStored.complete(null);
                return;
            }
        }
        write();
    }
}
