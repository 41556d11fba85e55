package dev.pharos.server.console;

import dev.pharos.server.console.page.PageException;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs renderings on a few threads. Users take turns, and the memory of waiting requests is limited. Thread-safe. */
final class RenderQueue implements AutoCloseable {
    private static final long MAX_WAITING_BYTES = 8L << 20;

    private final PerUserMemoryBudget waiting = new PerUserMemoryBudget(MAX_WAITING_BYTES);
    private final ThreadPoolExecutor threads;

    /** The last task of each user. Only its first one is in the threads' queue. */
    private final Map<String, CompletableFuture<?>> lastTasks = new ConcurrentHashMap<>();

    RenderQueue(String name, int threadCount) {
        this.threads = new ThreadPoolExecutor(
                threadCount,
                threadCount,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory(name, true));
        threads.allowCoreThreadTimeOut(true);
    }

    /**
     * Queues a task.
     *
     * @param user empty without authentication
     * @param bytes the memory that the task holds on to
     * @throws PageException if too much is waiting
     */
    void submit(String user, long bytes, Runnable task) {
        if (!waiting.tryAcquire(user, bytes)) {
            throw new PageException(503, "the console is busy; try again");
        }
        CompletableFuture<Void> finished = new CompletableFuture<>();
        CompletableFuture<?> previous = user.isEmpty() ? null : lastTasks.put(user, finished);
        Future<?> unused = Objects.requireNonNullElse(previous, CompletableFuture.completedFuture(null))
                .thenRunAsync(task, threads)
                .whenComplete((done, failure) -> {
                    waiting.release(user, bytes);
                    lastTasks.remove(user, finished);
                    // After the close, the rest of the user's tasks is dropped.
                    if (!threads.isShutdown()) {
                        finished.complete(null);
                    }
                });
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
