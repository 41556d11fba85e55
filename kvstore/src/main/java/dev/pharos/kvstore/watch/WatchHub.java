package dev.pharos.kvstore.watch;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.ChangeBatch.ChangeBatchListener;
import dev.pharos.kvstore.model.EventHistory;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.watch.ChangeBatchQueue.PendingBatches;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Serves all watches of a member on one thread (etcd: watchableStore). Thread-safe; only {@link #close} blocks.
 *
 * <pre>
 *  apply thread ---> [change queue] --+
 *  RPC threads  ---> [task queue] ----+---> watch-hub: WatchEngine ---> WatchSink of each stream
 *                        ^                       |
 *                        +---- watch-history <---+  (older events, previous pairs)
 * </pre>
 *
 * <p>The thread {@code watch-hub} owns all watchers, so the {@link WatchEngine} needs no locks, and {@code
 * watch-history} reads from disk for it. The apply thread never waits for either: if the change queue is full, it is
 * dropped, because the history has the same events.
 *
 * <p>Create the hub and register it for changes before anything is written that {@code history.revision()} doesn't
 * include. If it misses changes anyway, it notices the gap with the next change and reads them from the history.
 */
public final class WatchHub implements ChangeBatchListener, AutoCloseable {
    private static final int MAX_QUEUED_EVENTS = 100_000;
    private static final long MIN_QUEUED_BYTES = 1 << 20;

    /**
     * The hub is much faster than the connections' threads. If it ran ahead, renewals would wait behind its responses,
     * and changes that it could have sent together would each need a separate response.
     */
    private static final int MAX_UNWRITTEN_EVENTS = 1000;

    /** How long clients may need to reconnect after a restart or an election has ended their streams. */
    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final WatchHubOptions options;
    private final WatchHubContext context;
    private final WatchTaskQueue tasks = new WatchTaskQueue();
    private final ChangeBatchQueue batchQueue;
    private final ExecutorService historyReader;
    private final WatchEngine engine;
    private final Thread thread;
    private final AtomicInteger streams = new AtomicInteger();

    /** Only the hub's thread uses this field. */
    private boolean failed;

    private volatile long reconnectDeadline;

    private WatchHub(EventHistory history, WatchHubOptions options, WatchHubContext context) {
        this.options = options;
        this.context = context;
        this.reconnectDeadline = context.nanoClock().getAsLong() + (history.revision() > 1 ? RECONNECT_NANOS : 0);
        this.batchQueue = new ChangeBatchQueue(MAX_QUEUED_EVENTS, Math.max(options.recentBytes(), MIN_QUEUED_BYTES));
        this.historyReader = Executors.newFixedThreadPool(
                UnsyncedDelivery.CONCURRENT_READS, job -> new Thread(job, "watch-history"));

        AsyncHistoryReader reader = new AsyncHistoryReader(history, this::runHistoryRead, this::postToHub, options);
        this.engine = new WatchEngine(reader, options, context.random(), context.metrics());
        this.thread = new Thread(this::runLoop, "watch-hub");
    }

    public static WatchHub start(EventHistory history, WatchHubOptions options, WatchHubContext context) {
        WatchHub hub = new WatchHub(history, options, context);
        hub.thread.start();
        return hub;
    }

    /**
     * Opens a stream. Its sink is called until {@link WatchStreamHandle#close} has taken effect or
     * {@link WatchSink#onEnd} was called.
     *
     * @throws RequestRejectedException TOO_MANY_REQUESTS if there are too many streams, STOPPED if the hub is closed
     */
    public WatchStreamHandle openStream(WatchSink sink, WatchStreamOptions streamOptions) {
        if (streams.incrementAndGet() > options.limits().streams()) {
            streams.decrementAndGet();
            throw new RequestRejectedException(EtcdError.TOO_MANY_REQUESTS);
        }
        WatchStreamHandle stream = new WatchStreamHandle(this, options.limits().pendingRequests());
        long now = context.nanoClock().getAsLong();
        if (!tasks.put(target -> stream.open(target, sink, streamOptions, now))) {
            streams.decrementAndGet();
            throw new RequestRejectedException(EtcdError.STOPPED);
        }
        return stream;
    }

    /** Without streams, there is no need to wake the hub's thread: new watchers read the history first. */
    @Override
    public void published(ChangeBatch batch) {
        if (streams.get() == 0) {
            batchQueue.discard(batch.revision());
            return;
        }
        batchQueue.put(batch);
        tasks.wake();
    }

    /** Existing watchers continue at their revision in the new history. */
    @Override
    public void restored(long revision) {
        batchQueue.discard(revision);
        tasks.wake();
    }

    /** Call it when the member has been without a leader for too long, or cannot keep up with its leader. */
    public void endStreamsThatRequireLeader(EtcdError why) {
        reconnectDeadline = context.nanoClock().getAsLong() + RECONNECT_NANOS;
        post(target -> target.endStreamsThatRequireLeader(why));
    }

    /** Completes with whether a range with this key is watched, or its watcher may be reconnecting. */
    public CompletableFuture<Boolean> isWatched(Bytes key) {
        return query(target -> context.nanoClock().getAsLong() - reconnectDeadline < 0 || target.isWatched(key));
    }

    /** Completes with the oldest of the revisions from {@code first} on that a lagging watcher needs; 0 if none. */
    public CompletableFuture<Long> oldestNeededRevision(long first) {
        return query(target -> target.oldestNeededRevision(first));
    }

    /** Completes with the watches of all streams, on the hub's thread. */
    public CompletableFuture<List<OpenWatches>> listWatches() {
        return query(WatchEngine::listWatches);
    }

    /** Completes with the number of watches that count against a quota. */
    public CompletableFuture<Integer> countWatches(Quota.Subject subject) {
        return query(target -> target.watchersOf(subject));
    }

    /** Returns the number of events that have been published, but that the hub's thread has not taken yet. */
    public int pendingEvents() {
        return batchQueue.eventCount();
    }

    private <T> CompletableFuture<T> query(Function<WatchEngine, T> function) {
        CompletableFuture<T> result = new CompletableFuture<>();
        if (!tasks.put(target -> result.complete(function.apply(target)))) {
            result.completeExceptionally(new RequestRejectedException(EtcdError.STOPPED));
        }
        return result;
    }

    /** Ends all open streams. New ones can still be opened. */
    public void endAll(EtcdError why) {
        reconnectDeadline = context.nanoClock().getAsLong() + RECONNECT_NANOS;
        post(target -> target.endAll(why));
    }

    void post(Consumer<WatchEngine> task) {
        tasks.put(task);
    }

    void streamClosed() {
        streams.decrementAndGet();
    }

    private void runLoop() {
        try {
            boolean more = false;
            long writtenEvents = 0;
            while (!tasks.isClosed()) {
                for (Consumer<WatchEngine> task : tasks.take(timeout(more))) {
                    task.accept(engine);
                }
                takeChanges();
                engine.tick(context.nanoClock().getAsLong());
                more = engine.turn();
                if (engine.sentEvents() - writtenEvents >= MAX_UNWRITTEN_EVENTS) {
                    context.awaitWritten().run();
                    writtenEvents = engine.sentEvents();
                }
            }
        } catch (InterruptedException unexpected) {
            Thread.currentThread().interrupt();
            fail(unexpected);
        } catch (RuntimeException | Error failure) {
            fail(failure);
        } finally {
            tasks.close();
            endStreams();
        }
    }

    private void takeChanges() {
        PendingBatches pending = batchQueue.drain();
        if (!pending.isEmpty()) {
            engine.addChanges(pending);
        }
    }

    private long timeout(boolean more) {
        long now = context.nanoClock().getAsLong();
        long toDeadline =
                engine.nextDeadline().isPresent() ? engine.nextDeadline().getAsLong() - now : Long.MAX_VALUE;
        return more ? 0 : Math.min(Math.max(toDeadline, 0), TimeUnit.HOURS.toNanos(1));
    }

    private void endStreams() {
        historyReader.shutdown();
        try {
            for (Consumer<WatchEngine> remaining : tasks.drain()) {
                remaining.accept(engine);
            }
        } finally {
            engine.endAll(EtcdError.STOPPED);
        }
    }

    private void runHistoryRead(Runnable job) {
        try {
            historyReader.execute(() -> {
                try {
                    job.run();
                } catch (RuntimeException | Error failure) {
                    // A closed hub drops this task. The result is not needed then, and the store may be closed too.
                    postToHub(() -> fail(failure));
                }
            });
        } catch (RejectedExecutionException closing) {
            // The hub is closing, so the result is no longer needed.
            return;
        }
    }

    private void postToHub(Runnable result) {
        tasks.put(target -> result.run());
    }

    private void fail(Throwable failure) {
        tasks.close();
        if (!failed) {
            failed = true;
            context.onFailure().accept(failure);
        }
    }

    /** Ends all streams with STOPPED and waits until the hub's thread has stopped. */
    @Override
    public void close() {
        tasks.close();
        historyReader.shutdown();
        if (Thread.currentThread() == thread) {
            return;
        }
        Uninterruptibles.joinUninterruptibly(thread);
    }

    /**
     * The environment of a watch hub: clock, random source and callbacks.
     *
     * @param nanoClock like {@link System#nanoTime}; only used for progress notifications
     * @param random only used on the hub's thread
     * @param onFailure called when the hub stops because of a bug or an unreadable history. The hub ends its streams
     *     itself.
     * @param awaitWritten waits until the threads of the connections have handled what the sinks were given
     */
    public record WatchHubContext(
            LongSupplier nanoClock,
            RandomGenerator random,
            WatchMetricsListener metrics,
            Consumer<Throwable> onFailure,
            Runnable awaitWritten) {

        public static WatchHubContext of(
                WatchMetricsListener metrics, Consumer<Throwable> onFailure, Runnable awaitWritten) {
            return new WatchHubContext(System::nanoTime, new SplittableRandom(), metrics, onFailure, awaitWritten);
        }
    }

    /**
     * The queue of tasks for the hub's thread. Bounded by its producers: each stream has a limited number of pending
     * requests, one notification that it is ready and one that it is closed, and the history has at most two results.
     */
    private static final class WatchTaskQueue {
        @GuardedBy("this")
        private final ArrayDeque<Consumer<WatchEngine>> tasks = new ArrayDeque<>();

        @GuardedBy("this")
        private boolean woken;

        @GuardedBy("this")
        private boolean closed;

        /** Adds a task. Returns false if the queue is closed. */
        synchronized boolean put(Consumer<WatchEngine> task) {
            if (closed) {
                return false;
            }
            tasks.add(task);
            notifyAll();
            return true;
        }

        /** Makes {@link #take} return even if there is no task. */
        synchronized void wake() {
            woken = true;
            notifyAll();
        }

        /** Waits for tasks until the timeout. */
        synchronized List<Consumer<WatchEngine>> take(long timeoutNanos) throws InterruptedException {
            long deadline = System.nanoTime() + timeoutNanos;
            long remaining = timeoutNanos;
            while (tasks.isEmpty() && !woken && !closed && remaining > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, remaining);
                remaining = deadline - System.nanoTime();
            }
            woken = false;
            return drain();
        }

        synchronized List<Consumer<WatchEngine>> drain() {
            List<Consumer<WatchEngine>> taken = new ArrayList<>(tasks);
            tasks.clear();
            return taken;
        }

        synchronized boolean isClosed() {
            return closed;
        }

        synchronized void close() {
            closed = true;
            notifyAll();
        }
    }

    /**
     * The watches of one stream at one moment.
     *
     * @param address empty for a stream inside the server
     * @param keys the first key of each watch
     */
    public record OpenWatches(Tenant tenant, String address, List<Bytes> keys) {}

    /** Receives watch metrics when they change. Called on the hub's thread; must not block. */
    public interface WatchMetricsListener {
        WatchMetricsListener NONE = new WatchMetricsListener() {};

        /** Events were sent; each one counts once per watcher. */
        default void eventsSent(long more) {}

        default void gauges(Gauges now) {}

        /**
         * The current number of streams and watchers.
         *
         * @param slowWatchers watchers that haven't received all their events yet
         */
        record Gauges(int streams, int watchers, int slowWatchers) {}
    }
}
