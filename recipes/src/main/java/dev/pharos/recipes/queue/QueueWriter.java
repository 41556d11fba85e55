package dev.pharos.recipes.queue;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.wire.value.Bytes;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Adds items to a queue, several at a time.
 *
 * <p><b>Order.</b> An id starts with a revision that was read before. If one addition ended before another one started,
 * its revision is lower. Producers need no coordination. A busy producer saves the read: it takes the revision of its
 * last addition, on the condition that no later item is in the queue.
 *
 * <p><b>Capacity.</b> Each addition to a bounded queue writes one key, with a condition on its version that tolerates
 * other additions: if there was space for N items when the version was V, there is still space while the version is
 * lower than V + N. Items that were removed meanwhile make this too strict, never too lax; the space is then counted
 * again.
 */
final class QueueWriter {
    private static final long POLL_MILLIS = 100;

    private static final long CONTENTION_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final QueueContext context;
    private final QueueKeys keys;
    private final long capacity;

    /** One marker for each addition that was ever pending at the same time. */
    private final Deque<ProducerMarker> markers = new ConcurrentLinkedDeque<>();

    /** Completes when the last call that waits for space is done. */
    private final AtomicReference<CompletableFuture<Void>> last = new AtomicReference<>(completed());

    /** Being overtaken costs a write, so additions read first for a while after that. */
    private volatile long overtakenAt = System.nanoTime() - CONTENTION_NANOS;

    QueueWriter(QueueContext context) {
        this.context = context;
        this.keys = context.keys();
        this.capacity = context.options().capacity();
    }

    /**
     * Adds an item. Cancelling the future ends the wait for space.
     *
     * @param deadline until when to wait for space, in terms of {@link System#nanoTime}
     */
    CompletableFuture<Void> add(QueueItem item, long deadline) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        whenDone(
                tryAdd(item).thenCompose(added -> added ? completed() : waitForSpace(item, deadline, result)),
                (completed, failure) -> {
                    if (failure == null) {
                        result.complete(null);
                    } else {
                        result.completeExceptionally(InternalSessions.causeOf(failure));
                    }
                });
        return result;
    }

    /** Completes with false if there is no space. */
    private CompletableFuture<Boolean> tryAdd(QueueItem item) {
        return context.session().tryLeaseAsync().thenCompose(lease -> {
            ProducerMarker marker = takeMarker(lease);
            if (marker.isRecent() && mayAppend(item)) {
                return append(item, lease, marker);
            }
            markers.push(marker);
            return context.commitWithRetries(lease, view())
                    .thenCompose(view -> space(view.value()) <= 0
                            ? CompletableFuture.completedFuture(false)
                            : write(item, lease, view.value()));
        });
    }

    private boolean mayAppend(QueueItem item) {
        return !context.options().isBounded()
                && item.delay().isZero()
                && System.nanoTime() - overtakenAt > CONTENTION_NANOS;
    }

    /** Calls that wait for space form a queue, and only the first one polls. */
    private CompletableFuture<Void> waitForSpace(QueueItem item, long deadline, CompletableFuture<Void> result) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        return last.getAndSet(done)
                .copy()
                .completeOnTimeout(null, deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                .thenCompose(first -> pollForSpace(item, deadline, result))
                .whenComplete((completed, failure) -> done.complete(null));
    }

    private CompletableFuture<Void> pollForSpace(QueueItem item, long deadline, CompletableFuture<Void> result) {
        if (deadline - System.nanoTime() <= 0) {
            return CompletableFuture.failedFuture(new QueueFullException(keys.name(), capacity));
        }
        if (result.isDone()) {
            return completed();
        }
        return tryAdd(item)
                .thenCompose(added ->
                        added ? completed() : pause().thenCompose(elapsed -> pollForSpace(item, deadline, result)));
    }

    private static CompletableFuture<Void> completed() {
        return CompletableFuture.completedFuture(null);
    }

    private static CompletableFuture<Void> pause() {
        long millis = POLL_MILLIS + ThreadLocalRandom.current().nextLong(POLL_MILLIS);
        return new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS);
    }

    private Txn view() {
        Txn revision = Txn.of(Get.key(keys.additionsKey()));
        return context.options().isBounded()
                ? revision.then(
                        Get.prefix(keys.itemsPrefix()).countOnly(),
                        Get.prefix(keys.delayedPrefix()).countOnly())
                : revision;
    }

    private long space(TxnResult view) {
        return context.options().isBounded()
                ? capacity - view.get(1).count() - view.get(2).count()
                : capacity;
    }

    /** Adds the item without a read. A failure changes the marker, so that no late copy of the request can succeed. */
    private CompletableFuture<Boolean> append(QueueItem item, KeepAliveLease lease, ProducerMarker marker) {
        String id = QueueKeys.id(item.priority(), marker.revision());
        // The item's put isn't nested, because etcd 3.4 wouldn't count it against its quota.
        Txn addition = Txn.when(
                        marker.isUnchanged(), Compare.absent(keys.itemKey(id)).forAll(keys.samePriorityFrom(id)))
                .then(marker.put(id), put(item, id))
                .otherwise(marker.ifUnchanged(marker.put("")));
        ProducerMarker sent = marker.sentNow();
        return context.commitWithRetries(lease, addition).thenCompose(response -> {
            TxnResult result = response.value();
            TxnResult branch = result.succeeded() ? result : result.txn(0);
            if (!result.succeeded() && branch.succeeded()) {
                overtakenAt = System.nanoTime();
                markers.push(sent.withRevision(result.revision()));
                return write(item, lease, result);
            }
            return isApplied(new RetryResult<>(branch, response.ambiguous()), id, sent)
                    ? CompletableFuture.completedFuture(true)
                    : tryAdd(item);
        });
    }

    /** @param view from after the start of the addition; of a queue without a bound, only its revision is used */
    private CompletableFuture<Boolean> write(QueueItem item, KeepAliveLease lease, TxnResult view) {
        String id = QueueKeys.id(item.priority(), view.revision());
        ProducerMarker marker = takeMarker(lease).sentNow();
        Txn addition = marker.ifUnchanged(marker.put(id), put(item, id));
        if (context.options().isBounded()) {
            long version = view.get(0).first().map(KeyValue::version).orElse(0L);
            Bytes additions = Bytes.fromUtf8(keys.additionsKey());
            addition = addition.and(Compare.version(additions, Operator.LESS, version + space(view)))
                    .then(Put.of(additions, Bytes.EMPTY));
        }
        return context.commitWithRetries(lease, addition)
                .thenCompose(response ->
                        isApplied(response, id, marker) ? CompletableFuture.completedFuture(true) : tryAdd(item));
    }

    private Put put(QueueItem item, String id) {
        long due = System.currentTimeMillis() + item.delay().toMillis();
        String key = item.delay().isZero() ? keys.itemKey(id) : keys.delayedKey(id, due);
        return Put.of(Bytes.fromUtf8(key), item.value());
    }

    private ProducerMarker takeMarker(KeepAliveLease lease) {
        ProducerMarker marker = markers.poll();
        while (marker != null && marker.lease() != lease.id()) {
            marker = markers.poll();
        }
        return marker == null
                ? new ProducerMarker(keys.producerKey(QueueKeys.randomToken()), lease.id(), 0, 0)
                : marker;
    }

    private boolean isApplied(RetryResult<TxnResult> response, String id, ProducerMarker marker) {
        TxnResult result = response.value();
        if (result.succeeded()) {
            markers.push(marker.withRevision(result.revision()));
            return true;
        }
        Optional<KeyValue> current = result.get(0).first();
        if (current.isPresent()) {
            markers.push(marker.withRevision(current.get().modRevision()));
            return current.get().value().equals(Bytes.fromUtf8(id));
        }
        if (response.ambiguous() && marker.revision() != 0) {
            throw RetryingCall.unknownOutcome(
                    "and the marker that shows whether the item was added has disappeared with its lease");
        }
        return false;
    }

    /**
     * A key that a producer writes with each addition, on the condition that it is unchanged since the last one. So an
     * addition is applied once, however often it is sent, and the producer finds out whether it was applied, even if
     * the item is gone by then. For one addition at a time.
     *
     * @param lease the lease that the key is bound to
     * @param revision the revision of its last write; 0 before the first one
     * @param sentAt when that write was sent, in terms of {@link System#nanoTime}
     */
    private record ProducerMarker(String key, long lease, long revision, long sentAt) {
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

        /** Whether few items can have been added since the last write. A condition on those items scans them all. */
        boolean isRecent() {
            return revision != 0 && System.nanoTime() - sentAt < RECENT_NANOS;
        }
    }
}
