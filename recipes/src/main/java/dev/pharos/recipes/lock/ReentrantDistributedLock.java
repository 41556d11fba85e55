package dev.pharos.recipes.lock;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.lock.DistributedLock.LockType;
import dev.pharos.recipes.session.SessionLostException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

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
    /** The locks that each thread holds. It is static because several objects may stand for the same lock. */
    private static final ThreadLocal<Map<List<?>, Hold>> HOLDS = ThreadLocal.withInitial(HashMap::new);

    /** One acquisition from the cluster. A writer that also locks for reading needs no second one. */
    private static final class Hold {
        private LockHandle handle;
        private int exclusive;
        private int shared;

        Hold(LockHandle handle) {
            this.handle = handle.ofJdkLock();
        }
    }

    private final DistributedLock lock;
    private final List<?> key;
    private final boolean isShared;

    ReentrantDistributedLock(DistributedLock lock, List<?> key, LockType type) {
        this.lock = lock;
        this.key = key;
        this.isShared = type == LockType.READ;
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
            enter(lock.new Call().awaitUninterruptibly(true));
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
        return !isUpgrade() && (reenter() || enter(lock.new Call().await(timeout, false)));
    }

    private static void requireNotInterrupted() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    private boolean isUpgrade() {
        Hold hold = HOLDS.get().get(key);
        return hold != null && !isShared && hold.exclusive == 0;
    }

    private boolean reenter() {
        Hold hold = HOLDS.get().get(key);
        if (hold == null) {
            return false;
        } else if (isUpgrade()) {
            throw new IllegalStateException("this thread holds the read lock and would deadlock if it acquired "
                    + lock.description() + "; unlock the read lock first");
        } else if (!hold.handle.isHeld()) {
            throw lostException();
        }
        addToCount(hold, 1);
        return true;
    }

    private boolean enter(Optional<LockHandle> acquired) {
        if (acquired.isPresent()) {
            Hold hold = new Hold(acquired.get());
            addToCount(hold, 1);
            HOLDS.get().put(key, hold);
        }
        return acquired.isPresent();
    }

    private void addToCount(Hold hold, int change) {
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
        Hold hold = requireHold();
        boolean wasHeld = hold.handle.isHeld();
        addToCount(hold, -1);
        if (hold.exclusive == 0 && hold.shared == 0) {
            HOLDS.get().remove(key);
            hold.handle.close();
            wasHeld &= !hold.handle.position().wasDeletedByOthers();
        } else if (wasHeld && !isShared && hold.exclusive == 0) {
            downgrade(hold);
        }
        if (!wasHeld) {
            throw lostException();
        }
    }

    private void downgrade(Hold hold) {
        try {
            hold.handle = Futures.awaitUninterruptibly(hold.handle.downgrade()).ofJdkLock();
        } catch (SessionLostException lost) {
            throw lostException();
        }
    }

    private LockLostException lostException() {
        return new LockLostException("the lock " + lock.description()
                + " was lost while this thread held it, so another holder may have run concurrently");
    }

    private Hold requireHold() {
        Hold hold = HOLDS.get().get(key);
        if (hold == null || getHoldCount() == 0) {
            throw new IllegalMonitorStateException("this thread does not hold the lock " + lock.description());
        }
        return hold;
    }

    /** Returns the number of this thread's {@code lock} calls without an {@code unlock}, even if the lock was lost. */
    public int getHoldCount() {
        Hold hold = HOLDS.get().get(key);
        if (hold == null) {
            return 0;
        }
        return isShared ? hold.shared : hold.exclusive;
    }

    /** Returns whether this thread has locked the lock and is known to still hold it; see {@link LockHandle#isHeld}. */
    public boolean isHeldByCurrentThread() {
        return getHoldCount() > 0 && handle().isHeld();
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
