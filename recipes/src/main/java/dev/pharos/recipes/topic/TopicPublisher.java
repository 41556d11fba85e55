package dev.pharos.recipes.topic;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.wire.value.Bytes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Publishes messages to the current segment. Publishers don't conflict with each other, because the only condition is
 * that the segment isn't closed. If it is, a message that wasn't written by then never will be, and goes to the next
 * segment.
 */
final class TopicPublisher {
    private final TopicStorage storage;
    private final TopicKeys keys;

    /** The number of the last known current segment; 0 if it isn't known. */
    private volatile long segment;

    TopicPublisher(TopicStorage storage) {
        this.storage = storage;
        this.keys = storage.keys();
    }

    CompletableFuture<Long> publish(Bytes value) {
        long current = segment;
        if (current == 0) {
            return findSegment().thenCompose(found -> publish(value));
        }
        Bytes key = Bytes.fromUtf8(keys.newMessageKey(current));
        Txn txn = Txn.when(storage.isCurrent(current))
                .and(Compare.absent(key))
                .then(Put.of(key, value))
                .otherwise(
                        Get.key(key).keysOnly(), Get.key(keys.segment(current)).keysOnly());
        return storage.commitWithRetries(txn).thenCompose(response -> {
            Optional<Long> offset = offset(response);
            if (offset.isPresent()) {
                return CompletableFuture.completedFuture(offset.get());
            }
            segment = 0;
            return publish(value);
        });
    }

    /** Empty if the message wasn't published and won't be. */
    private static Optional<Long> offset(RetryResult<TxnResult> response) {
        TxnResult result = response.value();
        if (result.succeeded()) {
            return Optional.of(result.revision());
        }
        Optional<Long> earlier = result.get(0).first().map(KeyValue::createRevision);
        if (earlier.isEmpty() && response.ambiguous() && result.get(1).first().isEmpty()) {
            throw RetryingCall.unknownOutcome(
                    "and the segment that would show whether the message was published has been deleted");
        }
        return earlier;
    }

    private CompletableFuture<?> findSegment() {
        return storage.commitWithRetries(Txn.of(storage.allSegments().keysOnly()))
                .thenCompose(response -> {
                    segment = response.value().get(0).keyValues().stream()
                            .mapToLong(keys::segment)
                            .max()
                            .orElse(0);
                    return segment == 0 ? storage.startSegment(1) : CompletableFuture.completedFuture(null);
                });
    }
}
