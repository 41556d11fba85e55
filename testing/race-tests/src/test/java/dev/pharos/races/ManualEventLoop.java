package dev.pharos.races;

import io.netty.channel.DefaultEventLoop;
import java.util.ArrayDeque;
import java.util.Queue;

/** An event loop without a thread of its own. Any thread may add tasks, and the test decides when they run. */
public final class ManualEventLoop extends DefaultEventLoop {
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    @Override
    public synchronized void execute(Runnable task) {
        tasks.add(task);
    }

    /** Runs tasks on the calling thread until none is left. */
    public void runTasks() {
        for (Runnable task = nextTask(); task != null; task = nextTask()) {
            task.run();
        }
    }

    private synchronized Runnable nextTask() {
        return tasks.poll();
    }
}
