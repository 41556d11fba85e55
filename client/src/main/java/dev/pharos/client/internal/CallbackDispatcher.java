package dev.pharos.client.internal;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs listeners and completes futures on the callback executor, so that user code may block without stopping network
 * I/O. Thread-safe.
 */
public final class CallbackDispatcher {
    private static final System.Logger LOG = System.getLogger(CallbackDispatcher.class.getName());

    private final Executor executor;

    @GuardedBy("this")
    private @Nullable Executor fallback;

    public CallbackDispatcher(Executor executor) {
        this.executor = task -> {
            try {
                executor.execute(task);
            } catch (RejectedExecutionException rejection) {
                fallback(rejection).execute(task);
            }
        };
    }

    /** A dropped task could be the one that reports the loss of a lock. */
    private synchronized Executor fallback(RejectedExecutionException rejection) {
        if (fallback == null) {
            fallback = CallbackThreadPool.create();
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the callback executor rejected a task; such tasks run on the client's own threads",
                    rejection);
        }
        return fallback;
    }

    /**
     * Returns a future that completes like the source, but on the callback executor. Cancelling the result cancels the
     * source.
     */
    public <A> CompletableFuture<A> dispatch(CompletableFuture<A> source) {
        CompletableFuture<A> dispatched = new CompletableFuture<>();
        whenDone(
                source,
                (value, failure) -> {
                    if (failure == null) {
                        dispatched.complete(value);
                    } else {
                        dispatched.completeExceptionally(failure);
                    }
                },
                executor);
        return Futures.propagateCancellation(source, dispatched);
    }

    /** Returns an executor that runs its tasks one after the other, in the order of submission. */
    public Executor serialExecutor() {
        return new SerialExecutor(executor);
    }

    /**
     * An executor that runs its tasks one after the other on the threads of another executor. Thread-safe. The queue is
     * unbounded; callers limit what they submit.
     */
    private static final class SerialExecutor implements Executor {

        private final Executor threads;

        @GuardedBy("this")
        private final Queue<Runnable> tasks = new ArrayDeque<>();

        @GuardedBy("this")
        private boolean isRunning;

        SerialExecutor(Executor threads) {
            this.threads = threads;
        }

        @Override
        public void execute(Runnable task) {
            synchronized (this) {
                tasks.add(task);
                if (isRunning) {
                    return;
                }
                isRunning = true;
            }
            threads.execute(this::runAll);
        }

        private void runAll() {
            for (Runnable task = next(); task != null; task = next()) {
                try {
                    task.run();
                } catch (RuntimeException | Error failure) {
                    LOG.log(
                            System.Logger.Level.ERROR,
                            "a callback threw an exception; later callbacks still run",
                            failure);
                }
            }
        }

        private synchronized Runnable next() {
            Runnable task = tasks.poll();
            isRunning = task != null;
            return task;
        }
    }
}
