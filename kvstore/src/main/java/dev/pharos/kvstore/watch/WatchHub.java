package dev.pharos.kvstore.watch;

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
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Serves all watches of a member on one thread (etcd: watchableStore). Thread-safe; only {@link #close} blocks.
 *
 * <p>Create the hub and register it for changes before anything is written that {@code history.revision()} doesn't
 * include. If it misses changes anyway, it notices the gap with the next change and reads them from the history.
 */
public final class WatchHub implements ChangeBatchListener, AutoCloseable {
    private static final int MAX_QUEUED_EVENTS = 100_000;
    private static final long MIN_QUEUED_BYTES = 1 << 20;

    /**
     * The hub is much faster than the connections' threads. If it ran ahead, renewals would wait behind its responses,
     * and changes that it could have sent together would each have their own.
     */
    private static final int MAX_UNWRITTEN_EVENTS = 1000;

    /** How long clients may need to come back after a restart or an election has ended their streams. */
    private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(10);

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

    private volatile long returnedAt;

    private WatchHub(EventHistory history, WatchHubOptions options, WatchHubContext context) {
        this.options = options;
        this.context = context;
        this.returnedAt = context.nanoClock().getAsLong() + (history.revision() > 1 ? RETURN_NANOS : 0);
        this.batchQueue = new ChangeBatchQueue(MAX_QUEUED_EVENTS, Math.max(options.recentBytes(), MIN_QUEUED_BYTES));
        this.historyReader = Executors.newSingleThreadExecutor(job -> new Thread(job, "watch-history"));

        AsyncHistoryReader reader =
                new AsyncHistoryReader(history, this::runHistoryRead, this::postToHub, options.revisionBytes());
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
        if (!tasks.put(to -> stream.open(to, sink, streamOptions, now))) {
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

    /** Ends the streams that require a leader. Call it when the member has been without a leader for too long. */
    public void leaderLost() {
        returnedAt = context.nanoClock().getAsLong() + RETURN_NANOS;
        post(WatchEngine::leaderLost);
    }

    /** Completes with whether a range with this key is watched, or its watcher may be reconnecting. */
    public CompletableFuture<Boolean> isWatched(Bytes key) {
        return ask(to -> context.nanoClock().getAsLong() - returnedAt < 0 || to.isWatched(key));
    }

    /** Completes with the watches of all streams, on the hub's thread. */
    public CompletableFuture<List<OpenWatches>> listWatches() {
        return ask(WatchEngine::listWatches);
    }

    /** Completes with the number of watches that count against a quota. */
    public CompletableFuture<Integer> countWatches(Quota.Subject subject) {
        return ask(to -> to.watchersOf(subject));
    }

    private <T> CompletableFuture<T> ask(Function<WatchEngine, T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (!tasks.put(to -> answer.complete(question.apply(to)))) {
            answer.completeExceptionally(new RequestRejectedException(EtcdError.STOPPED));
        }
        return answer;
    }

    /** Ends all open streams. New ones can still be opened. */
    public void endAll(EtcdError why) {
        post(to -> to.endAll(why));
    }

    /** Makes the hub check the clock. Only needed for clocks that don't advance by themselves. */
    public void tick() {
        tasks.wake();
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
        return WatchTaskQueue.timeout(more, toDeadline);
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
                    // A closed hub drops this task. Nobody needs the result then, and the store may be closed too.
                    postToHub(() -> fail(failure));
                }
            });
        } catch (RejectedExecutionException closing) {
            // The hub is closing, so the result is no longer needed.
            return;
        }
    }

    private void postToHub(Runnable answer) {
        tasks.put(to -> answer.run());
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
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException interruption) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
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
     * Guarded by its own lock.
     */
    private static final class WatchTaskQueue {
        private final ReentrantLock lock = new ReentrantLock();
        private final Condition notEmpty = lock.newCondition();
        private final ArrayDeque<Consumer<WatchEngine>> tasks = new ArrayDeque<>();
        private boolean woken;
        private boolean closed;

        /** Adds a task. Returns false if the queue is closed. */
        boolean put(Consumer<WatchEngine> task) {
            lock.lock();
            try {
                if (closed) {
                    return false;
                }
                tasks.add(task);
                notEmpty.signal();
                return true;
            } finally {
                lock.unlock();
            }
        }

        /** Makes {@link #take} return even if there is no task. */
        void wake() {
            lock.lock();
            try {
                woken = true;
                notEmpty.signal();
            } finally {
                lock.unlock();
            }
        }

        /** Waits for tasks until the timeout. */
        List<Consumer<WatchEngine>> take(long timeoutNanos) throws InterruptedException {
            lock.lockInterruptibly();
            try {
                long remaining = timeoutNanos;
                while (tasks.isEmpty() && !woken && !closed && remaining > 0) {
                    remaining = notEmpty.awaitNanos(remaining);
                }
                woken = false;
                return drain();
            } finally {
                lock.unlock();
            }
        }

        List<Consumer<WatchEngine>> drain() {
            lock.lock();
            try {
                List<Consumer<WatchEngine>> taken = new ArrayList<>(tasks);
                tasks.clear();
                return taken;
            } finally {
                lock.unlock();
            }
        }

        boolean isClosed() {
            lock.lock();
            try {
                return closed;
            } finally {
                lock.unlock();
            }
        }

        void close() {
            lock.lock();
            try {
                closed = true;
                notEmpty.signalAll();
            } finally {
                lock.unlock();
            }
        }

        static long timeout(boolean moreToDo, long nanosToDeadline) {
            return moreToDo ? 0 : Math.min(Math.max(nanosToDeadline, 0), TimeUnit.HOURS.toNanos(1));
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
        WatchMetricsListener NONE = new WatchMetricsListener() {
            @Override
            public void eventsSent(long more) {}

            @Override
            public void gauges(Gauges now) {}
        };

        /** Events were sent; each one counts once per watcher. */
        void eventsSent(long more);

        void gauges(Gauges now);

        /**
         * The current number of streams, watchers and events.
         *
         * @param slowWatchers watchers that haven't received all their events yet
         * @param pendingEvents events that the hub has received but not dispatched
         */
        record Gauges(int streams, int watchers, int slowWatchers, long pendingEvents) {}
    }
}
