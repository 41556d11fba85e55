package dev.pharos.recipes.queue;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.recipes.session.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

/**
 * A distributed work queue: each item is processed by one consumer at a time, and stays in the queue until it is
 * acknowledged.
 *
 * <pre>{@code
 * WorkQueue mails = WorkQueue.of(session, "queues/mail");
 * mails.add("to anna");
 * WorkerPool workers = mails.startWorkers(4, item -> send(item.value()));
 * }</pre>
 *
 * <p><b>Guarantee.</b> At-least-once delivery: an item is delivered until a consumer acknowledges it, or until it
 * becomes a dead letter after too many attempts. One consumer at a time has it. When that dies, or its session loses
 * the lease, the next one gets the item. An addition is applied exactly once, even if its response is lost. What
 * {@link ClaimedItem#ack(Txn)} writes is written exactly once.
 *
 * <p><b>Order.</b> Lower priorities first, then first in, first out: if one addition ended before another one started,
 * its item is taken first. Items that failed, or whose consumer died, keep their positions.
 *
 * <p><b>Limits.</b> An item may be processed twice, because a consumer that is partitioned may continue to work. So
 * make the work idempotent, or guard it. Delays depend on the clocks of the machines: a delay is off by the difference
 * between the clocks of producer and consumer, and the clock that is furthest ahead decides. All items are stored in
 * the memory and on the disk of each member; the queue is meant for thousands of items a second, not for a data stream.
 *
 * <p><b>Design.</b> An item is a key whose name sorts in the order of delivery. A claim is a second key that is bound
 * to the consumer's lease, so the item of a dead consumer becomes available in its old position without any cleanup.
 * Each change of state is one transaction.
 *
 * <pre>
 *   add --&gt; waiting --poll--&gt; claimed --ack--&gt; gone
 *    |        ^  ^              | | |
 *    |        |  +--released----+ | +--failed too often--&gt; dead letter --requeue--&gt; waiting
 *    |        |  +--lease lost----+ |
 *    +--&gt; delayed &lt;--failed, retryAfter--+
 * </pre>
 *
 * <p>All polls of this object go through one dispatcher, which claims several items at once, so the workers of a
 * process don't compete with each other. Of the idle processes, only one watches the queue. Pending calls use no
 * thread, and handlers run on callback threads.
 *
 * <p>The name of a queue must not be that of another one plus a slash and more. Thread-safe.
 */
public final class WorkQueue implements AutoCloseable {
    private final QueueContext context;
    private final QueueWriter writer;
    private final ItemDispatcher dispatcher;

    /** Each ends one pending call when the queue is closed. */
    private final Set<Runnable> cancellations = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    private WorkQueue(QueueContext context) {
        this.context = context;
        this.writer = new QueueWriter(context);
        this.dispatcher = new ItemDispatcher(context);
    }

    public static WorkQueue of(Session session, String name) {
        return of(session, name, QueueOptions.defaults());
    }

    /**
     * Opens a queue. Writes nothing yet.
     *
     * @param session claims are bound to its lease
     * @param name the prefix of all keys of the queue
     */
    public static WorkQueue of(Session session, String name, QueueOptions options) {
        return new WorkQueue(new QueueContext(session, new QueueKeys(name), options));
    }

    public void add(String value) {
        add(QueueItem.of(value));
    }

    /**
     * Adds an item, and returns when it is stored.
     *
     * @throws QueueFullException if the queue is full
     * @throws dev.pharos.recipes.session.SessionLostException if the session has no lease; nothing was added
     * @throws dev.pharos.client.model.CallFailedException if there is no response as long as the lease lives
     */
    public void add(QueueItem item) {
        Futures.await(startAdding(item, Duration.ZERO));
    }

    /** Adds an item, and waits for space until the timeout if the queue is full. */
    public void add(QueueItem item, Duration timeout) throws InterruptedException {
        Futures.awaitInterruptibly(startAdding(item, timeout));
    }

    /**
     * Asynchronous variant of {@link #add(QueueItem, Duration)}. After a cancellation the item may have been added or
     * not.
     */
    public CompletableFuture<Void> addAsync(QueueItem item, Duration timeout) {
        return context.dispatch(startAdding(item, timeout));
    }

    /** Completes on the network thread. */
    private CompletableFuture<Void> startAdding(QueueItem item, Duration timeout) {
        return pending(timeout, deadline -> writer.add(item, deadline));
    }

    /**
     * Takes the first available item, and waits for one until the timeout. Returns empty if there is none by then.
     *
     * @throws dev.pharos.recipes.session.SessionLostException if the session has ended, or gets no lease within the
     *     timeout
     * @throws dev.pharos.client.model.CallFailedException if the servers refuse, or none answers within the timeout
     */
    public Optional<ClaimedItem> poll(Duration timeout) throws InterruptedException {
        CompletableFuture<Optional<ClaimedItem>> polling = pollAsync(timeout);
        try {
            return Futures.awaitInterruptibly(polling);
        } catch (InterruptedException interruption) {
            whenDone(polling, (late, failure) -> {
                if (failure == null) {
                    late.ifPresent(ClaimedItem::close);
                }
            });
            throw interruption;
        }
    }

    /** Asynchronous variant of {@link #poll}. After a cancellation no item stays claimed. */
    public CompletableFuture<Optional<ClaimedItem>> pollAsync(Duration timeout) {
        return pending(timeout, dispatcher::poll);
    }

    /**
     * Starts workers that process all items, until the pool or the queue is closed or the session ends.
     *
     * @param concurrency the number of workers
     * @param handler called on callback threads
     */
    public WorkerPool startWorkers(int concurrency, ItemHandler handler) {
        if (concurrency < 1) {
            throw new IllegalArgumentException("the number of workers must be at least 1, not " + concurrency);
        }
        return new WorkerPool(this, concurrency, handler);
    }

    public QueueSizes sizes() {
        QueueKeys keys = context.keys();
        Txn counts = Txn.of(
                Get.prefix(keys.itemsPrefix()).countOnly(),
                Get.prefix(keys.claimsPrefix()).countOnly(),
                Get.prefix(keys.delayedPrefix()).countOnly(),
                Get.prefix(keys.deadPrefix()).countOnly());
        TxnResult counted = context.client().kv().commit(counts);
        long claimed = counted.get(1).count();
        return new QueueSizes(
                counted.get(0).count() - claimed,
                claimed,
                counted.get(2).count(),
                counted.get(3).count());
    }

    /** The items that were given up after too many attempts. */
    public DeadLetterQueue deadLetters() {
        return new DeadLetterQueue(context);
    }

    private <A> CompletableFuture<A> pending(Duration timeout, LongFunction<CompletableFuture<A>> start) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("the timeout must not be negative: " + timeout);
        }
        if (closed) {
            return CompletableFuture.failedFuture(closedException());
        }
        long nanos = timeout.compareTo(QueueOptions.FOREVER) < 0 ? timeout.toNanos() : QueueOptions.FOREVER.toNanos();
        CompletableFuture<A> started = start.apply(System.nanoTime() + nanos);
        Runnable cancellation = () -> started.completeExceptionally(closedException());
        cancellations.add(cancellation);
        whenDone(started, (result, failure) -> cancellations.remove(cancellation));
        if (closed) {
            cancellation.run();
        }
        return started;
    }

    private IllegalStateException closedException() {
        return new IllegalStateException(
                "the queue is closed: " + context.keys().name());
    }

    /** Completes when the items are released that were claimed for cancelled polls. */
    CompletableFuture<Void> settled() {
        return dispatcher.settled();
    }

    Session session() {
        return context.session();
    }

    boolean isClosed() {
        return closed;
    }

    /** Ends all pending calls of this object. Items and claims stay as they are. Idempotent. */
    @Override
    public void close() {
        closed = true;
        cancellations.forEach(Runnable::run);
    }

    @Override
    public String toString() {
        return "WorkQueue[" + context.keys().name() + (closed ? ", closed]" : "]");
    }
}
