package dev.pharos.spring.coordination;

import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.lock.LockLostException;
import dev.pharos.recipes.lock.LockNotAcquiredException;
import dev.pharos.recipes.session.Session;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Distributed locks by name that belong to a thread and are reentrant. {@link PharosLocked} and the lock registry for
 * Spring Integration both use them, so they exclude each other. Thread-safe.
 */
public final class NamedLocks implements AutoCloseable {
    private static final String PREFIX = "locks/";

    private final Session session;
    private final Map<Owner, Hold> holds = new ConcurrentHashMap<>();
    private final InFlightCounter holders = new InFlightCounter();

    private record Owner(Thread thread, String name) {
        static Owner current(String name) {
            return new Owner(Thread.currentThread(), name);
        }
    }

    private record Hold(LockHandle handle, int count) {}

    public NamedLocks(Session session) {
        this.session = session;
    }

    /** Escapes slashes, because the keys of one lock or election must not be inside the folder of another. */
    static String escape(String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of a lock or an election must not be empty");
        }
        return name.replace("%", "%25").replace("/", "%2F");
    }

    /**
     * Acquires the lock for this thread. Returns false if others hold it until the timeout, which may be zero.
     *
     * @throws dev.pharos.client.model.CallFailedException if the cluster refuses, or doesn't answer
     * @throws dev.pharos.recipes.session.SessionLostException if the session has no lease
     * @throws LockLostException if this thread has acquired the lock before, and lost it
     * @throws LockNotAcquiredException if the application stops, and this thread holds no other lock
     */
    public boolean tryAcquire(String name, Duration timeout) throws InterruptedException {
        Owner owner = Owner.current(name);
        Hold hold = holds.get(owner);
        if (hold != null) {
            if (!hold.handle().isHeldSafely()) {
                throw new LockLostException("this thread has lost the lock " + name);
            }
            holds.put(owner, new Hold(hold.handle(), hold.count() + 1));
            return true;
        }
        if (!holders.mayBegin()) {
            throw stopping(name);
        }
        Optional<LockHandle> handle =
                DistributedLock.of(session, PREFIX + escape(name)).tryAcquire(timeout);
        if (handle.isPresent() && !holders.tryBegin()) {
            handle.get().close();
            throw stopping(name);
        }
        handle.ifPresent(acquired -> holds.put(owner, new Hold(acquired, 1)));
        return handle.isPresent();
    }

    private static LockNotAcquiredException stopping(String name) {
        return new LockNotAcquiredException(name + " was not acquired, because the application stops");
    }

    /**
     * Returns the handle of a lock that this thread has acquired, for its fencing token and for guarded writes. Don't
     * close it.
     *
     * @throws IllegalMonitorStateException if this thread hasn't acquired the lock
     */
    public LockHandle held(String name) {
        return hold(name).handle();
    }

    private Hold hold(String name) {
        Hold hold = holds.get(Owner.current(name));
        if (hold == null) {
            throw new IllegalMonitorStateException("this thread does not hold the lock " + name);
        }
        return hold;
    }

    /**
     * Undoes one acquisition of this thread. The last one releases the lock.
     *
     * @param delay how long the lock stays held after the last one; this call doesn't wait for that
     * @return false if the lock was lost while this thread used it
     * @throws IllegalMonitorStateException if this thread hasn't acquired the lock
     */
    public boolean release(String name, Duration delay) {
        Hold hold = hold(name);
        boolean wasHeld = hold.handle().isHeldSafely();
        if (hold.count() > 1) {
            holds.put(Owner.current(name), new Hold(hold.handle(), hold.count() - 1));
            return wasHeld;
        }
        holds.remove(Owner.current(name));
        holders.end();
        if (delay.compareTo(Duration.ZERO) > 0) {
            CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(() -> {
                        CompletableFuture<Void> unused = hold.handle().closeAsync();
                    });
        } else {
            hold.handle().close();
        }
        return wasHeld;
    }

    /** Waits up to 30 seconds for the holders, because the session closes next and releases their locks. */
    @Override
    public void close() {
        holders.close("a lock");
    }
}
