package dev.pharos.recipes.lock;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.session.SessionLostException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * A distributed lock with the JDK's {@link Lock} interface. Like {@link java.util.concurrent.locks.ReentrantLock}, the
 * lock is owned by the thread that locked it, and that thread may lock it again. To obtain an instance, call
 * {@link DistributedLock#asJdkLock}.
 *
 * <pre>{@code
 * private final ReentrantDistributedLock lock = DistributedLock.of(session, "locks/report").asJdkLock();
 *
 * lock.lock();
 * try {
 *     database.save(report, lock.fencingToken());
 * } finally {
 *     lock.unlock();
 * }
 * }</pre>
 *
 * <p>All instances for the same session and name represent the same lock, so a thread may lock through one instance and
 * reenter or unlock through another. Only the outermost {@code lock} and {@code unlock} send requests.
 *
 * <p><b>Differences from a local lock.</b> The lock can be lost while a thread holds it, in which case reentering and
 * unlocking throw {@link LockLostException}. See {@link DistributedLock} for the guarantee and its limit. Locking
 * throws {@link CallFailedException} if the cluster doesn't respond, or {@link SessionLostException} if the session is
 * lost. A result of {@code false} therefore always means that the lock was taken. {@link #tryLock()} is fair.
 * Conditions are not supported.
 *
 * <p>This class is thread-safe.
 */
public final class ReentrantDistributedLock implements Lock {
    private final DistributedLock lock;
    private final boolean isShared;

    ReentrantDistributedLock(DistributedLock lock, boolean isShared) {
        this.lock = lock;
        this.isShared = isShared;
    }

    /**
     * Acquires the lock, waiting without a timeout. An interrupt does not end the wait, and the thread keeps its
     * interrupt status. If the cluster doesn't respond, the call fails after about one TTL of the session.
     *
     * @throws IllegalStateException if this thread would wait for itself, as when a reader requests the write lock
     */
    @Override
    public void lock() {
        if (!reenter()) {
            enter(lock.awaitUninterruptibly(true));
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        requireNotInterrupted();
        if (!reenter()) {
            enter(lock.tryAcquire(ChronoUnit.FOREVER.getDuration()));
        }
    }

    @Override
    public boolean tryLock() {
        return !isUpgrade() && (reenter() || enter(lock.tryAcquire()));
    }

    /** Tries to acquire the lock. The timeout limits the wait for other holders, but not requests to the cluster. */
    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        requireNotInterrupted();
        Duration timeout = Duration.ofNanos(Math.max(0, unit.toNanos(time)));
        return !isUpgrade() && (reenter() || enter(lock.await(timeout)));
    }

    private static void requireNotInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private boolean isUpgrade() {
        ThreadHold hold = findHold();
        return hold != null && !isShared && hold.exclusive == 0;
    }

    private boolean reenter() {
        ThreadHold hold = findHold();
        if (hold == null) {
            return false;
        } else if (isUpgrade()) {
            throw new IllegalStateException("this thread holds the read lock and would deadlock if it acquired "
                    + lock.description() + "; unlock the read lock first");
        } else if (hold.handle.position().isLost()) {
            throw lostException();
        }
        addToCount(hold, 1);
        return true;
    }

    private boolean enter(Optional<LockHandle> acquired) {
        if (acquired.isPresent()) {
            // Unlike the hold of a plain handle, this one lasts until it is unlocked, also after a loss.
            addToCount(new ThreadHold(lock, acquired.get().ofJdkLock()), 1);
        }
        return acquired.isPresent();
    }

    private void addToCount(ThreadHold hold, int change) {
        if (isShared) {
            hold.shared += change;
        } else {
            hold.exclusive += change;
        }
    }

    /**
     * Decrements this thread's hold count. The last call releases the lock, as {@link LockHandle#close} does.
     *
     * @throws IllegalMonitorStateException if this thread hasn't locked the lock
     * @throws LockLostException if the lock was lost, so that another holder may have worked at the same time. The hold
     *     count is still decremented, and the thread can lock again after its last {@code unlock}.
     */
    @Override
    public void unlock() {
        ThreadHold hold = requireHold();
        QueuePosition position = hold.handle.position();
        boolean wasLost = position.isLost();
        addToCount(hold, -1);
        if (hold.exclusive == 0 && hold.shared == 0) {
            hold.remove();
            hold.handle.close();
        } else if (!isShared && hold.exclusive == 0) {
            Futures.awaitUninterruptibly(hold.handle.startDowngrade(), QueuePosition.RELEASE_TIMEOUT);
            hold.handle = new LockHandle(position).ofJdkLock();
        }
        if (wasLost || position.isLost()) {
            throw lostException();
        }
    }

    private @Nullable ThreadHold findHold() {
        return ThreadHold.find(lock.name(), hold -> hold.exclusive + hold.shared > 0 && lock.isSameAs(hold.lock))
                .orElse(null);
    }

    private LockLostException lostException() {
        return new LockLostException("the lock " + lock.description()
                + " was lost while this thread held it, so another holder may have run concurrently");
    }

    private ThreadHold requireHold() {
        ThreadHold hold = findHold();
        if (hold == null || getHoldCount() == 0) {
            throw new IllegalMonitorStateException("this thread does not hold the lock " + lock.description());
        }
        return hold;
    }

    /** Returns the number of this thread's {@code lock} calls without an {@code unlock}, even if the lock was lost. */
    public int getHoldCount() {
        ThreadHold hold = findHold();
        if (hold == null) {
            return 0;
        }
        return isShared ? hold.shared : hold.exclusive;
    }

    /** Returns whether this thread has locked the lock and is known to still hold it. */
    public boolean isHeldByCurrentThread() {
        return getHoldCount() > 0 && !handle().position().isLost();
    }

    /**
     * Returns the handle of this thread's lock, for {@linkplain LockHandle#commit guarded writes}. Do not close it.
     *
     * @throws IllegalMonitorStateException if this thread hasn't locked the lock
     */
    public LockHandle handle() {
        return requireHold().handle;
    }

    /**
     * Returns the fencing token of this thread's lock. Reentering doesn't change the token.
     *
     * @throws IllegalMonitorStateException if this thread hasn't locked the lock
     */
    public long fencingToken() {
        return handle().fencingToken();
    }

    /**
     * Returns a future that completes on a callback thread when this thread's lock is lost. The future does not
     * complete after the lock is released.
     *
     * @throws IllegalMonitorStateException if this thread hasn't locked the lock
     */
    public CompletableFuture<Void> lost() {
        return handle().lost();
    }

    /** Always throws {@link UnsupportedOperationException}. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a distributed lock does not support conditions");
    }

    @Override
    public String toString() {
        return "ReentrantDistributedLock[" + lock.description() + "]";
    }
}
