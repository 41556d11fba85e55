package dev.pharos.server.api.console;

import dev.pharos.server.api.console.page.PageException;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs renderings on a few threads. Tenants take turns, and the memory of waiting requests is limited. Thread-safe. */
final class RenderQueue implements AutoCloseable {

    private final FairBudget waiting;
    private final ThreadPoolExecutor threads;

    /** The last task of each tenant. Only its first one is in the threads' queue. */
    private final Map<Tenant, CompletableFuture<?>> lastTasks = new ConcurrentHashMap<>();

    RenderQueue(String name, int threadCount, FairBudget waiting) {
        this.waiting = waiting;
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
     * @param bytes the memory that the task holds on to
     * @throws PageException if too much is waiting
     */
    void submit(Tenant tenant, long bytes, Runnable task) {
        Account memory = waiting.open(tenant);
        if (!memory.tryCharge(bytes)) {
            throw new PageException(503, "the console is busy; try again");
        }
        CompletableFuture<Void> finished = new CompletableFuture<>();
        CompletableFuture<?> previous = lastTasks.put(tenant, finished);
        Future<?> unused = Objects.requireNonNullElse(previous, CompletableFuture.completedFuture(null))
                .thenRunAsync(task, threads)
                .whenComplete((done, failure) -> {
                    memory.close();
                    lastTasks.remove(tenant, finished);
                    // After the close, the rest of the tenant's tasks is dropped.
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
