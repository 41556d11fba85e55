package dev.pharos.server.cluster.peer;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs tasks one at a time, in order, on shared threads. Thread-safe. */
final class SerialExecutor {
    private final Executor threads;
    private final Queue<Runnable> queue = new ArrayDeque<>();
    private boolean running;

    SerialExecutor(Executor threads) {
        this.threads = threads;
    }

    /** Adds a task, which must not throw. The queue is unbounded; the caller limits the number of tasks. */
    void execute(Runnable task) {
        synchronized (this) {
            queue.add(task);
            if (running) {
                return;
            }
            running = true;
        }
        try {
            threads.execute(this::drain);
        } catch (RejectedExecutionException stopped) {
            // The task that ends the work is added before the threads stop, so the dropped tasks don't matter.
            synchronized (this) {
                queue.clear();
                running = false;
            }
        }
    }

    private void drain() {
        Runnable task = next();
        while (task != null) {
            task.run();
            task = next();
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable task = queue.poll();
        running = task != null;
        return task;
    }
}
