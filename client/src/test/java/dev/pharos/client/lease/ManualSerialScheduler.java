package dev.pharos.client.lease;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** A scheduler whose clock the test advances. Due tasks run on the test's thread. */
final class ManualSerialScheduler implements SerialScheduler {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final PriorityQueue<ManualTimer> timers = new PriorityQueue<>(Comparator.comparingLong(ManualTimer::when));
    private long now = Duration.ofDays(1).toNanos();

    private record ManualTimer(long when, Runnable task, CompletableFuture<?> cancelled) {}

    @Override
    public long now() {
        return now;
    }

    @Override
    public boolean execute(Runnable task) {
        return tasks.add(task);
    }

    @Override
    public Future<?> schedule(long when, Runnable task) {
        ManualTimer timer = new ManualTimer(when, task, new CompletableFuture<>());
        timers.add(timer);
        return timer.cancelled();
    }

    /** Runs the tasks that are due now. */
    void runDue() {
        advance(Duration.ZERO);
    }

    void advance(Duration time) {
        long end = now + time.toNanos();
        runTasks();
        while (!timers.isEmpty() && timers.peek().when() <= end) {
            ManualTimer timer = timers.poll();
            now = Math.max(now, timer.when());
            if (!timer.cancelled().isCancelled()) {
                timer.task().run();
            }
            runTasks();
        }
        now = end;
    }

    /** Advances the clock without running tasks, as if the JVM were paused. */
    void skip(Duration time) {
        now += time.toNanos();
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }
}
