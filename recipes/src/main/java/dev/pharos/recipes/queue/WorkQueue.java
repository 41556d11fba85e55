package dev.pharos.recipes.queue;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.Codec;
import dev.pharos.recipes.internal.contention.ReleasingFutures;
import dev.pharos.recipes.internal.contention.SessionPositions;
import dev.pharos.recipes.internal.telemetry.Telemetry;
import dev.pharos.recipes.session.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

/**
 * A distributed work queue. Each item is processed by one consumer at a time, and stays in the queue until it is
 * acknowledged.
 *
 * <pre>{@code
 * WorkQueue mails = WorkQueue.of(session, "queues/mail");
 * mails.add("to anna");
 * WorkerPool workers = mails.startWorkers(4, item -> send(item.value()));
 * }</pre>
 *
 * <p><b>Guarantee.</b> Delivery is at least once: an item is redelivered until a consumer acknowledges it, or until it
 * becomes a dead letter after too many attempts. Only one consumer has a claim on an item at a time. If that consumer
 * crashes, or its session loses the lease, another consumer receives the item. An item is added exactly once, even if
 * the response is lost. The writes passed to {@link ClaimedItem#ack(Txn)} are applied exactly once.
 *
 * <p><b>Order.</b> Items with lower priority numbers are delivered first. Within a priority, the order is first in,
 * first out: if one {@code add} call completed before another started, its item is delivered first. An item keeps its
 * position if an attempt fails or its consumer crashes.
 *
 * <p><b>Limits.</b> An item may be processed twice, because a partitioned consumer may continue to work. Therefore,
 * make the work idempotent, or guard its writes. Delays depend on the clocks of the machines. A delay is off by the
 * clock skew between producer and consumer, and the clock that is furthest ahead determines when an item is due. All
 * items are stored in memory and on disk on every member. The queue is designed for thousands of items per second, not
 * for data streaming.
 *
 * <p><b>Design.</b> An item is a key whose name sorts in the order of delivery. A claim is a second key that is bound
 * to the consumer's lease, so the item of a crashed consumer becomes available in its original position without any
 * cleanup. Each state change is one transaction.
 *
 * <pre>
 *   add --&gt; waiting --poll--&gt; claimed --ack--&gt; gone
 *    |        ^  ^              | | |
 *    |        |  +--released----+ | +--failed too often--&gt; dead letter --requeue--&gt; waiting
 *    |        |  +--lease lost----+ |
 *    +--&gt; delayed &lt;--failed, retryAfter--+
 * </pre>
 *
 * <p>All polls of one instance go through a dispatcher that claims several items at once, so the workers of a process
 * don't compete with each other. Only one of the idle processes watches the queue. Pending calls do not occupy a
 * thread, and handlers run on callback threads.
 *
 * <p>Queue names must not be nested: if {@code mail} is a queue, {@code mail/urgent} must not be one. This class is
 * thread-safe.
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
        QueueGauges.add(context);
    }

    public static WorkQueue of(Session session, String name) {
        return of(session, name, QueueOptions.defaults());
    }

    /**
     * Returns the queue with this name. This method writes nothing to the store.
     *
     * @param session the session to whose lease the claims are bound
     * @param name the prefix of all keys of the queue
     */
    public static WorkQueue of(Session session, String name, QueueOptions options) {
        return new WorkQueue(new QueueContext(session, new QueueKeys(name), options));
    }

    /** Returns a view of this queue whose items are objects. */
    public <T> TypedQueue<T> withCodec(Codec<T> codec) {
        return new TypedQueue<>(this, codec);
    }

    public void add(String value) {
        add(QueueItem.of(value));
    }

    /**
     * Adds an item, and waits until the item is stored.
     *
     * @throws QueueFullException if the queue is full
     * @throws dev.pharos.recipes.session.SessionLostException if the session has no lease. Nothing was added
     * @throws dev.pharos.client.model.CallFailedException if no response arrives while the lease is alive
     */
    public void add(QueueItem item) {
        Futures.await(startAdding(item, Duration.ZERO));
    }

    /** Adds an item. If the queue is full, waits up to the timeout for space. */
    public void add(QueueItem item, Duration timeout) throws InterruptedException {
        Futures.awaitInterruptibly(startAdding(item, timeout));
    }

    /**
     * Asynchronous variant of {@link #add(QueueItem, Duration)}. If the future is cancelled, the item may or may not
     * have been added.
     */
    public CompletableFuture<Void> addAsync(QueueItem item, Duration timeout) {
        return context.dispatch(startAdding(item, timeout));
    }

    /** Completes on the network thread. */
    private CompletableFuture<Void> startAdding(QueueItem item, Duration timeout) {
        return pending(
                timeout,
                deadline -> context.telemetry()
                        .send(
                                item.value(),
                                stored -> writer.add(new QueueItem(stored, item.priority(), item.delay()), deadline)));
    }

    /**
     * Claims the first available item, waiting up to the timeout. Returns empty if no item becomes available in time.
     *
     * @throws dev.pharos.recipes.session.SessionLostException if the session has ended, or obtains no lease within the
     *     timeout
     * @throws dev.pharos.client.model.CallFailedException if the servers reject the request, or no server responds
     *     within the timeout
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

    /** Asynchronous variant of {@link #poll}. Cancelling the future leaves no item claimed. */
    public CompletableFuture<Optional<ClaimedItem>> pollAsync(Duration timeout) {
        Thread caller = Thread.currentThread();
        return ReleasingFutures.map(
                claim(timeout),
                found -> {
                    found.ifPresent(item -> item.assignTo(caller, SessionPositions.of(session())));
                    return found;
                },
                late -> late.ifPresent(item -> detach(item.releaseUndelivered())));
    }

    CompletableFuture<Optional<ClaimedItem>> claim(Duration timeout) {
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
        return Futures.await(context::sizes);
    }

    /** Returns the dead-letter queue, which holds the items that have failed too many times. */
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

    Telemetry telemetry() {
        return context.telemetry();
    }

    Session session() {
        return context.session();
    }

    boolean isClosed() {
        return closed;
    }

    /** Fails all pending calls of this instance. Items and claims are not affected. This method is idempotent. */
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
