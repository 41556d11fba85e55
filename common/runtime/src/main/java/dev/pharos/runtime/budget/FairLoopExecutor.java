package dev.pharos.runtime.budget;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.wire.internal.Tenant;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets tenants take turns on an event loop with tasks of up to a millisecond. Thousands of calls can become ready at
 * the same moment. Their tasks run for one time slice at a time, and the loop serves its connections in between, as
 * with {@link FairReadHandler}. The queue has no limit of its own, so each task must belong to a charged call.
 * Thread-safe.
 */
public final class FairLoopExecutor {
    private final EventExecutor loop;

    @GuardedBy("this")
    private final FairQueue<Tenant, Runnable> waiting = new FairQueue<>();

    /** Whether the loop is going to look at the queue. */
    @GuardedBy("this")
    private boolean isScheduled;

    public FairLoopExecutor(EventExecutor loop) {
        this.loop = loop;
    }

    /** Returns the executor for the tasks of one tenant. After the loop has stopped, they run on the calling thread. */
    public Executor of(Tenant tenant) {
        return task -> {
            if (enqueue(tenant, task)) {
                try {
                    loop.execute(this::runSlice);
                } catch (RejectedExecutionException stopped) {
                    runSlice();
                }
            }
        };
    }

    /** Returns whether the caller must schedule the queue. */
    private synchronized boolean enqueue(Tenant tenant, Runnable task) {
        waiting.add(tenant, task);
        boolean wasScheduled = isScheduled;
        isScheduled = true;
        return !wasScheduled;
    }

    private synchronized @Nullable Runnable takeNext() {
        Runnable task = waiting.poll();
        isScheduled = task != null;
        return task;
    }

    private void runSlice() {
        long startNanos = System.nanoTime();
        for (Runnable task = takeNext(); task != null; task = takeNext()) {
            run(task);
            if (System.nanoTime() - startNanos > FairReadHandler.TURN_NANOS && !loop.isShuttingDown()) {
                // A scheduled task runs after the loop has polled its connections, unlike a task passed to execute.
                detach(loop.schedule(this::runSlice, 1, TimeUnit.NANOSECONDS));
                return;
            }
        }
    }

    /** The tasks of other calls must still run. */
    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | OutOfMemoryError failure) {
            System.getLogger(FairLoopExecutor.class.getName())
                    .log(System.Logger.Level.ERROR, "a task of an event loop failed", failure);
        }
    }
}
