package dev.pharos.recipes.lock;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A lock that a thread has acquired with a blocking call. The holds of a thread detect that it would wait for itself,
 * and make JDK locks reentrant. Only {@link #remove} may be called by another thread.
 */
final class ThreadHold {
    /** By the name of the lock, because several objects may stand for it. */
    private static final ThreadLocal<ListMultimap<String, ThreadHold>> HOLDS =
            ThreadLocal.withInitial(ArrayListMultimap::create);

    @GuardedBy("itself")
    private final ListMultimap<String, ThreadHold> holds = HOLDS.get();

    final DistributedLock lock;
    LockHandle handle;
    /** The hold counts of a JDK lock. */
    int exclusive;

    int shared;

    /** Adds a hold of this thread. */
    ThreadHold(DistributedLock lock, LockHandle handle) {
        this.lock = lock;
        this.handle = handle;
        synchronized (holds) {
            holds.put(lock.name(), this);
        }
    }

    static Optional<ThreadHold> find(String name, Predicate<ThreadHold> condition) {
        ListMultimap<String, ThreadHold> own = HOLDS.get();
        List<ThreadHold> named;
        synchronized (own) {
            named = List.copyOf(own.get(name));
        }
        return named.stream().filter(condition).findFirst();
    }

    void remove() {
        synchronized (holds) {
            holds.remove(lock.name(), this);
        }
    }
}
