package dev.pharos.raft.check;

import dev.pharos.raft.check.Invariant.InvariantViolationException;
import org.jspecify.annotations.Nullable;

/**
 * Asserts that a mutable object is used by one thread only. The first caller of {@link #check()} becomes the owner, and
 * every later call must come from the same thread. After {@link #release()}, the next caller becomes the owner, which
 * hands an object over to another thread. For a pool thread, the owner is the actor that the thread is running.
 */
public final class OwnerThread {
    /** A thread of a pool that runs each actor on one thread at a time, and orders its turns. */
    public interface Pooled {
        /** Returns the actor that this thread is running. */
        Object actor();
    }

    private final String owned;
    private @Nullable Object owner;

    public OwnerThread(String owned) {
        this.owned = owned;
    }

    public void check() {
        Thread thread = Thread.currentThread();
        Object current = thread instanceof Pooled pooled ? pooled.actor() : thread;
        if (owner == null) {
            owner = current;
        } else if (owner != current) {
            throw new InvariantViolationException(
                    owned + " is owned by " + nameOf(owner) + ", but was used by " + nameOf(current));
        }
    }

    private static String nameOf(Object user) {
        return user instanceof Thread thread ? "thread " + thread.getName() : user.toString();
    }

    public void release() {
        owner = null;
    }
}
