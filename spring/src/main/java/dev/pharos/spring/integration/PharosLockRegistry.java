package dev.pharos.spring.integration;

import dev.pharos.recipes.lock.LockLostException;
import dev.pharos.spring.coordination.NamedLocks;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Spring Integration's lock registry. The name of a lock is the {@code toString()} of its key. Locks are fair and
 * reentrant, and stay held as long as the application lives and reaches the cluster. Thread-safe.
 *
 * <p>Locking throws {@link dev.pharos.client.model.CallFailedException} or
 * {@link dev.pharos.recipes.session.SessionLostException} if the cluster doesn't answer. Unlocking throws
 * {@link LockLostException} if the lock was lost meanwhile.
 */
public final class PharosLockRegistry implements LockRegistry<Lock> {
    /** The interface of {@link Lock} asks for waits without a bound. */
    private static final Duration LONG_WAIT = Duration.ofDays(1);

    private final NamedLocks locks;

    public PharosLockRegistry(NamedLocks locks) {
        this.locks = locks;
    }

    @Override
    public Lock obtain(Object key) {
        return new NamedLock(locks, key.toString());
    }

    private record NamedLock(NamedLocks locks, String name) implements Lock {
        @Override
        public void lock() {
            boolean isAcquired = false;
            while (!isAcquired) {
                isAcquired = tryUninterruptibly(LONG_WAIT);
            }
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            boolean isAcquired = false;
            while (!isAcquired) {
                isAcquired = tryLock(LONG_WAIT.toNanos(), TimeUnit.NANOSECONDS);
            }
        }

        @Override
        public boolean tryLock() {
            return tryUninterruptibly(Duration.ZERO);
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return locks.tryAcquire(name, Duration.ofNanos(Math.max(0, unit.toNanos(time))));
        }

        private boolean tryUninterruptibly(Duration timeout) {
            boolean wasInterrupted = Thread.interrupted();
            try {
                while (true) {
                    try {
                        return locks.tryAcquire(name, timeout);
                    } catch (InterruptedException interruption) {
                        wasInterrupted = true;
                    }
                }
            } finally {
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        @Override
        public void unlock() {
            if (!locks.release(name, Duration.ZERO)) {
                throw new LockLostException(
                        "the lock " + name + " was lost, so another holder may have worked at the same time");
            }
        }

        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException("a distributed lock has no conditions");
        }
    }
}
