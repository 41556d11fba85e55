package dev.pharos.recipes.topic;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.internal.contention.HeadPosition;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.wire.value.Bytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Stores the offset of a consumer group. Only the active consumer writes it. One write is in flight at a time; the next
 * one has whatever offset is the newest then. Thread-safe.
 */
final class OffsetCommitter {
    private final TopicStorage storage;
    private final Bytes key;
    private final HeadPosition position;
    private final Runnable onLost;

    /** The revision of the last known write of the key. */
    private long revision;

    private long newest;
    private long stored;

    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Completes when the newest offset is stored. */
    private CompletableFuture<Void> whenStored = CompletableFuture.completedFuture(null);

    /**
     * Creates a committer.
     *
     * @param onLost called when somebody else has set the offset or taken the position; the offset must be read again
     *     then
     */
    OffsetCommitter(TopicStorage storage, String group, HeadPosition position, Runnable onLost) {
        this.storage = storage;
        this.key = Bytes.fromUtf8(storage.keys().groupKey(group));
        this.position = position;
        this.onLost = onLost;
    }

    /** Reads the stored offset. Must be called first. */
    CompletableFuture<Long> read() {
        return storage.commitWithRetries(Txn.of(Get.key(key))).thenApply(response -> {
            Optional<KeyValue> current = response.value().get(0).first();
            watch(response.value().revision() + 1);
            synchronized (this) {
                revision = current.map(KeyValue::modRevision).orElse(0L);
                stored = current.map(TopicKeys::offset).orElse(0L);
                newest = stored;
                return stored;
            }
        });
    }

    /**
     * Watches for offsets that were set by hand. The watch also reports this consumer's own writes, which don't count.
     */
    private void watch(long first) {
        Watcher watcher = storage.client().watchAsync(WatchOptions.key(key).fromRevision(first), batch -> {
            if (batch.events().stream().anyMatch(event -> event.isPut() && TopicKeys.isManual(event.keyValue()))) {
                onLost.run();
            }
        });
        detach(closed.thenRun(watcher::close));
    }

    /** Ends the watch. */
    void close() {
        closed.complete(null);
    }

    void commit(long offset) {
        synchronized (this) {
            newest = offset;
            if (!whenStored.isDone()) {
                return;
            }
            whenStored = new CompletableFuture<>();
        }
        write();
    }

    synchronized CompletableFuture<Void> whenStored() {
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
        detach(RetryingCall.start(
                        storage.client(),
                        () -> !position.remaining().isZero(),
                        () -> storage.client()
                                .kv()
                                .async()
                                .commit(Txn.when(position.guard()).then(write)))
                .whenComplete((response, failure) -> {
                    if (failure == null && isStored(response, offset)) {
                        afterWrite(offset);
                    } else {
                        whenStored().complete(null);
                        onLost.run();
                    }
                }));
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
            stored = offset;
            if (newest == stored) {
                whenStored.complete(null);
                return;
            }
        }
        write();
    }
}
