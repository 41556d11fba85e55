package dev.pharos.spring.integration;

import dev.pharos.spring.coordination.NamedLocks;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Spring Integration's lock registry. The name of a lock is the {@code toString()} of its key. Locks are fair and
 * reentrant, and stay held as long as the application lives and reaches the cluster. Thread-safe.
 *
 * <p>The locks behave like a {@link dev.pharos.recipes.lock.ReentrantDistributedLock}. {@link NamedLocks#held} has
 * their fencing tokens.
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
