package dev.pharos.recipes.faults;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.WriteConflictException;
import dev.pharos.recipes.lock.LockLostException;
import dev.pharos.recipes.session.SessionLostException;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** A thread that repeats a task until it is told to end. */
final class WorkloadThread extends Thread {
    /** Pauses between rounds leave time for the other threads. */
    private static final int MAX_PAUSE_MILLIS = 100;

    private final WorkloadTask task;
    private final Random random;
    private volatile boolean ending;
    private final AtomicInteger successes = new AtomicInteger();
    private volatile Throwable failure;

    WorkloadThread(String name, WorkloadTask task, Random random) {
        super(name);
        this.task = task;
        this.random = random;
        setDaemon(true);
    }

    @Override
    public void run() {
        try (task) {
            while (!ending) {
                runOnce();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_PAUSE_MILLIS)));
            }
        } catch (Throwable unexpected) {
            failure = unexpected;
        }
    }

    // Expected failures don't end the thread.
    @SuppressWarnings("EmptyCatch")
    private void runOnce() throws InterruptedException {
        try {
            if (task.round(random)) {
                successes.incrementAndGet();
            }
        } catch (SessionLostException | LockLostException | CallFailedException | WriteConflictException expected) {
            // The next round starts again.
        }
    }

    /** The number of successful rounds. Throws the failure if the thread has failed. */
    int successes() {
        if (failure != null) {
            throw new AssertionError(getName() + ": " + failure.getMessage(), failure);
        }
        return successes.get();
    }

    void end() {
        ending = true;
    }
}
