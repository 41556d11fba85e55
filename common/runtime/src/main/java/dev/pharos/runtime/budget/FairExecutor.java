package dev.pharos.runtime.budget;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.wire.internal.Tenant;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Lets tenants take turns on a few threads, so that a task doesn't wait behind the backlog of others. Thread-safe. */
public final class FairExecutor {
    private final Executor threads;
    private final int maxWaiting;

    @GuardedBy("this")
    private final FairQueue<Tenant, Runnable> waiting = new FairQueue<>();

    /**
     * Creates the executor.
     *
     * @param threads must accept every task until they are shut down
     * @param maxWaiting the maximum number of queued tasks per tenant; further tasks are rejected
     */
    public FairExecutor(Executor threads, int maxWaiting) {
        this.threads = threads;
        this.maxWaiting = maxWaiting;
    }

    /** Returns an executor that runs tasks on the threads that submit them. */
    public static FairExecutor direct() {
        return new FairExecutor(Runnable::run, Integer.MAX_VALUE);
    }

    /** Returns the executor for the tasks of one tenant. */
    public Executor of(Tenant tenant) {
        return task -> {
            enqueue(tenant, task);
            threads.execute(() -> takeNext().run());
        };
    }

    private synchronized void enqueue(Tenant tenant, Runnable task) {
        if (waiting.size(tenant) >= maxWaiting) {
            throw new RejectedExecutionException(tenant + " has reached the limit of " + maxWaiting + " queued tasks");
        }
        waiting.add(tenant, task);
    }

    private synchronized Runnable takeNext() {
        return Objects.requireNonNull(waiting.poll());
    }
}
