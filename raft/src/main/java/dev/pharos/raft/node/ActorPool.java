package dev.pharos.raft.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.raft.check.OwnerThread;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The threads that run the actors of a member. Thread-safe.
 *
 * <p>A thread that has finished a turn continues with the actor to which it has passed work. So one thread takes a
 * single proposal through the loop, the log, the loop again and the state machine. Waking another thread for each step
 * would cost more than the steps. There are as many threads as actors, so an actor that blocks delays no other actor:
 * work from outside the pool, such as a tick, wakes a thread for each actor that has something to do.
 */
final class ActorPool {
    /** Large enough for state machines that apply nested commands recursively. Only the used part takes memory. */
    private static final long STACK_BYTES = 8L << 20;

    private final List<Slot> slots;
    private final List<Worker> workers = new ArrayList<>();
    private final Consumer<Throwable> onFailure;

    /** The most recently active worker is first, because its caches are warm. */
    @GuardedBy("this")
    private final Deque<Worker> idle = new ArrayDeque<>();

    private volatile boolean isEnded;

    /** @param onFailure receives the exception of an actor, which stops that actor */
    ActorPool(String suffix, List<MailboxActor<?>> actors, Consumer<Throwable> onFailure) {
        this.slots = actors.stream().map(Slot::new).toList();
        this.onFailure = onFailure;
        for (Slot slot : slots) {
            workers.add(new Worker("raft-worker-" + (workers.size() + 1) + suffix));
            slot.actor.mailbox().setWakeUp(this::onWorkAdded);
        }
        idle.addAll(workers);
    }

    void start() {
        workers.forEach(Thread::start);
        wakeAll();
    }

    private void onWorkAdded() {
        if (currentWorker() == null) {
            wakeAll();
        }
    }

    /** Starts the work that the calling actor has given to others, because its own turn may still take long. */
    static void shareWork() {
        if (Thread.currentThread() instanceof Worker worker) {
            worker.pool().wakeAll();
        }
    }

    private void wakeAll() {
        for (Slot slot : slots) {
            if (slot.actor.mailbox().needsConsumer()) {
                wake(slot);
            }
        }
    }

    private @Nullable Worker currentWorker() {
        return Thread.currentThread() instanceof Worker worker && worker.pool() == this ? worker : null;
    }

    private void wake(Slot slot) {
        Worker worker;
        synchronized (this) {
            if (!slot.tryClaim()) {
                return;
            }
            worker = idle.pop();
            worker.slot = slot;
        }
        LockSupport.unpark(worker);
    }

    /** Gives the worker its next actor, if there is one, and wakes other workers for further ones. */
    private void reassign(Worker worker, Slot finished) {
        synchronized (this) {
            finished.isClaimed = false;
            Slot next = finished.tryClaim() ? finished : null;
            for (int index = 0; next == null && index < slots.size(); index++) {
                next = slots.get(index).tryClaim() ? slots.get(index) : null;
            }
            worker.slot = next;
            if (next == null) {
                idle.push(worker);
                return;
            }
        }
        wakeAll();
    }

    /** Lets all actors stop once they have done their remaining work. */
    void close() {
        slots.forEach(this::close);
    }

    private void close(Slot slot) {
        slot.actor.mailbox().close();
        wake(slot);
    }

    /**
     * Closes the actors one after the other, and waits for each until it has done its remaining work. Returns false if
     * one of them takes longer than the timeout. An actor that calls this doesn't wait for itself.
     */
    boolean finish(Duration timeout) {
        Worker caller = currentWorker();
        boolean isFinished = true;
        try {
            for (Slot slot : slots) {
                close(slot);
                isFinished &= (caller != null && caller.slot == slot)
                        || slot.ended.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
            }
            for (int index = 0; isFinished && caller == null && index < workers.size(); index++) {
                workers.get(index).join(timeout.toMillis());
            }
            return isFinished;
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            close();
            return haveAllEnded();
        }
    }

    private boolean haveAllEnded() {
        return slots.stream().allMatch(Slot::hasEnded);
    }

    private void runTurn(Slot slot) {
        try {
            if (!slot.actor.mailbox().isExhausted()) {
                slot.actor.turn();
                return;
            }
        } catch (RuntimeException | Error failure) {
            end(slot, () -> onFailure.accept(failure));
            return;
        }
        end(slot, () -> {});
    }

    private void end(Slot slot, Runnable report) {
        try {
            report.run();
            slot.actor.ended();
        } finally {
            slot.ended.countDown();
            if (haveAllEnded()) {
                isEnded = true;
                workers.forEach(LockSupport::unpark);
            }
        }
    }

    /** An actor, and whether a worker has claimed it. */
    private static final class Slot {
        private final MailboxActor<?> actor;
        private final CountDownLatch ended = new CountDownLatch(1);

        /** Guarded by the pool. */
        private boolean isClaimed;

        Slot(MailboxActor<?> actor) {
            this.actor = actor;
        }

        boolean tryClaim() {
            if (isClaimed || !actor.mailbox().needsConsumer() || hasEnded()) {
                return false;
            }
            isClaimed = true;
            return true;
        }

        boolean hasEnded() {
            return ended.getCount() == 0;
        }
    }

    private final class Worker extends Thread implements OwnerThread.Pooled {
        /** Null while the worker is idle. */
        private volatile @Nullable Slot slot;

        Worker(String name) {
            super(null, null, name, STACK_BYTES);
        }

        ActorPool pool() {
            return ActorPool.this;
        }

        @Override
        public Object actor() {
            Slot current = slot;
            return current == null ? this : current.actor;
        }

        @Override
        public void run() {
            while (!isEnded) {
                Slot current = slot;
                if (Thread.interrupted()) {
                    onFailure.accept(new InterruptedException(getName() + " was interrupted"));
                } else if (current == null) {
                    LockSupport.park(ActorPool.this);
                } else {
                    runTurn(current);
                    reassign(this, current);
                }
            }
        }
    }

    /**
     * An actor: it receives work through a mailbox and processes it in batches, one turn at a time. An
     * {@link ActorPool} runs it; simulations call it directly.
     */
    abstract static class MailboxActor<T> {
        private final Mailbox<T> mailbox;
        private final int maxAtOnce;
        private final String name;
        private final List<T> batch = new ArrayList<>();

        MailboxActor(String name, Mailbox<T> mailbox, int maxAtOnce) {
            this.name = name;
            this.mailbox = mailbox;
            this.maxAtOnce = maxAtOnce;
        }

        final Mailbox<T> mailbox() {
            return mailbox;
        }

        final boolean hasWork() {
            return !mailbox.isEmpty();
        }

        /** Processes the work that is in the mailbox. */
        final void turn() {
            batch.clear();
            mailbox.drainTo(batch, maxAtOnce);
            take(batch);
        }

        abstract void take(List<T> work);

        /** Called after the last turn. */
        void ended() {}

        @Override
        public String toString() {
            return name;
        }
    }
}
