package dev.pharos.runtime.budget;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.wire.internal.Tenant;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Lets tenants take turns on a few threads, so that a task doesn't wait behind the backlog of others. If no tenant may
 * occupy all threads, a task doesn't wait for another tenant's long tasks either. Thread-safe.
 */
public final class FairExecutor {
    private final Executor threads;
    private final int maxWaiting;
    private final int maxRunning;

    @GuardedBy("this")
    private final FairQueue<Tenant, Task> waiting = new FairQueue<>();

    @GuardedBy("this")
    private final Multiset<Tenant> running = HashMultiset.create();

    private record Task(Tenant tenant, Runnable work) {}

    /** Creates an executor on which a tenant may occupy all threads. */
    public FairExecutor(Executor threads, int maxWaiting) {
        this(threads, maxWaiting, Integer.MAX_VALUE);
    }

    /**
     * Creates the executor.
     *
     * @param threads must accept every task until they are shut down
     * @param maxWaiting the maximum number of queued tasks per tenant; further tasks are rejected
     * @param maxRunning the number of threads that one tenant may occupy
     */
    public FairExecutor(Executor threads, int maxWaiting, int maxRunning) {
        this.threads = threads;
        this.maxWaiting = maxWaiting;
        this.maxRunning = maxRunning;
    }

    /** Returns an executor that runs tasks on the threads that submit them. */
    public static FairExecutor direct() {
        return new FairExecutor(Runnable::run, Integer.MAX_VALUE);
    }

    /** Returns the executor for the tasks of one tenant. */
    public Executor of(Tenant tenant) {
        return work -> {
            enqueue(new Task(tenant, work));
            threads.execute(this::runNext);
        };
    }

    private synchronized void enqueue(Task task) {
        if (waiting.size(task.tenant()) >= maxWaiting) {
            throw new RejectedExecutionException(
                    task.tenant() + " has reached the limit of " + maxWaiting + " queued tasks");
        }
        waiting.add(task.tenant(), task);
    }

    private void runNext() {
        Task task = takeNext();
        if (task == null) {
            return;
        }
        try {
            task.work().run();
        } finally {
            if (finish(task.tenant())) {
                resume();
            }
        }
    }

    private synchronized @Nullable Task takeNext() {
        Multiset<Tenant> busy = running;
        Task task = waiting.pollOwnedBy(tenant -> busy.count(tenant) < maxRunning);
        if (task != null) {
            running.add(task.tenant());
        }
        return task;
    }

    /** Returns whether a thread may have passed over a task of the tenant. */
    private synchronized boolean finish(Tenant tenant) {
        running.remove(tenant);
        return maxRunning < Integer.MAX_VALUE && waiting.size(tenant) > 0;
    }

    private void resume() {
        try {
            threads.execute(this::runNext);
        } catch (RejectedExecutionException shutDown) {
            // The threads have dropped their other queued tasks too.
            return;
        }
    }
}
