package dev.pharos.spring.integration;

import dev.pharos.spring.coordination.NamedLocks;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * A lock registry for Spring Integration. The name of a lock is the {@code toString()} of its key. Locks are fair and
 * reentrant, and do not expire as long as the application runs and can reach the cluster. This class is thread-safe.
 *
 * <p>Each lock behaves like a {@link dev.pharos.recipes.lock.ReentrantDistributedLock}. Use {@link NamedLocks#held} to
 * obtain its fencing token.
 */
public final class PharosLockRegistry implements LockRegistry<Lock> {
    private final NamedLocks locks;

    public PharosLockRegistry(NamedLocks locks) {
        this.locks = locks;
    }

    @Override
    public Lock obtain(Object key) {
        return locks.obtain(key.toString());
    }
}
