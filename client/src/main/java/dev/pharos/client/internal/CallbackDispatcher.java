package dev.pharos.client.internal;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Runs listeners and completes futures on the callback executor, so that user code may block without stopping network
 * I/O. Thread-safe.
 */
public final class CallbackDispatcher {
    private final Executor executor;

    public CallbackDispatcher(Executor executor) {
        this.executor = executor;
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
        private static final System.Logger LOG = System.getLogger(SerialExecutor.class.getName());

        private final Executor threads;
        private final Queue<Runnable> tasks = new ArrayDeque<>();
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
