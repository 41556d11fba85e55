package dev.pharos.recipes.lock;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Counts how often each owner holds a lock. Thread-safe. */
// Nothing waits for the futures of some releases.
@SuppressWarnings("FutureReturnValueIgnored")
final class ReentrancyTracker {
    private final Map<Object, Entry> owners = new HashMap<>();

    private final class Entry {
        private final Object owner;
        private final LockHandle handle;
        private int holdCount;

        Entry(Object owner, LockHandle handle) {
            this.owner = owner;
            this.handle = handle;
        }

        LockHandle enter() {
            holdCount++;
            return handle.withRelease(this::leave);
        }

        CompletableFuture<Void> leave() {
            synchronized (ReentrancyTracker.this) {
                holdCount--;
                if (holdCount > 0) {
                    return CompletableFuture.completedFuture(null);
                }
                owners.remove(owner, this);
            }
            return handle.release();
        }
    }

    /**
     * Returns another handle if the owner holds the lock.
     *
     * @throws LockLostException if the owner has lost the lock; it can acquire it again after closing its handles
     */
    synchronized Optional<LockHandle> reenter(Object owner) {
        Entry entry = owners.get(owner);
        if (entry == null) {
            return Optional.empty();
        }
        if (!entry.handle.isHeldSafely()) {
            throw new LockLostException("the lock was lost while its owner held it: " + entry.handle.key());
        }
        return Optional.of(entry.enter());
    }

    synchronized LockHandle enter(Object owner, LockHandle handle) {
        Entry entry = new Entry(owner, handle);
        owners.put(owner, entry);
        return entry.enter();
    }

    /** Releases a hold whose handle no caller received, because the call had already ended. */
    void leave(Object owner) {
        Entry entry;
        synchronized (this) {
            entry = owners.get(owner);
        }
        if (entry != null) {
            entry.leave();
        }
    }
}
