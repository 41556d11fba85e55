package dev.pharos.recipes.queue;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import java.util.concurrent.TimeUnit;

/**
 * A key that a producer writes with each addition, on the condition that it is unchanged since the last one. So an
 * addition is applied once, however often it is sent, and the producer finds out whether it was applied, even if the
 * item is gone by then. For one addition at a time.
 *
 * @param lease the lease that the key is bound to
 * @param revision the revision of its last write; 0 before the first one
 * @param sentAt when that write was sent, in terms of {@link System#nanoTime}
 */
record ProducerMarker(String key, long lease, long revision, long sentAt) {

    private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    Compare isUnchanged() {
        return Compare.modRevision(key, Operator.EQUAL, revision);
    }

    /** Reads the marker if it has changed. */
    Txn ifUnchanged(Operation... operations) {
        return Txn.when(isUnchanged()).then(operations).otherwise(Get.key(key));
    }

    Put put(String id) {
        return Put.of(key, id).withLease(lease);
    }

    ProducerMarker sentNow() {
        return new ProducerMarker(key, lease, revision, System.nanoTime());
    }

    ProducerMarker withRevision(long newRevision) {
        return new ProducerMarker(key, lease, newRevision, sentAt);
    }

    /** Whether few items can have been added since the last write. A condition on them makes the server read all. */
    boolean isRecent() {
        return revision != 0 && System.nanoTime() - sentAt < RECENT_NANOS;
    }
}
