package dev.pharos.recipes.lock;

import dev.pharos.client.internal.Futures;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.lock.DistributedLock.LockType;
import dev.pharos.recipes.session.Session;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReadWriteLock;

/**
 * A distributed read-write lock: many readers or one writer hold it at a time. It isn't reentrant: a thread that would
 * wait for itself gets an {@link IllegalStateException} at once. For a reentrant lock, use {@link #asJdkLock}.
 *
 * <p><b>Guarantee.</b> As for {@link DistributedLock}, in the order of arrival: a reader that comes after a writer
 * waits for it, even while others read, so neither readers nor writers starve. A writer can continue as a reader with
 * {@link #downgrade}, without another writer in between.
 *
 * <p><b>Limit.</b> A reader can't upgrade to a writer: two that tried would deadlock.
 *
 * <p>A reader has a key under {@code NAME/read/}. A writer has one there and one under {@code NAME/write/}. The
 * {@code RWMutex} of etcd's experimental Go recipes waits in the same queue.
 *
 * <p>Thread-safe.
 */
public final class DistributedReadWriteLock {
    private final String writePrefix;
    private final DistributedLock readLock;
    private final DistributedLock writeLock;

    private DistributedReadWriteLock(Session session, String name) {
        String readPrefix = name + "/read/";
        writePrefix = name + "/write/";
        ContenderQueue queue = ContenderQueue.of(session, name);
        Acquisition read = new Acquisition.Queued(
                queue.waitingFor("write").writing(readPrefix), "a writer holds it or waits for it:");
        Acquisition write = new Acquisition.Queued(queue.exclusive().writing(writePrefix, readPrefix), "held by");
        readLock = new DistributedLock(session, name, LockType.READ, same -> read);
        writeLock = new DistributedLock(session, name, LockType.WRITE, same -> write);
    }

    public static DistributedReadWriteLock of(Session session, String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of a lock must not be empty");
        }
        return new DistributedReadWriteLock(session, name);
    }

    public DistributedLock readLock() {
        return readLock;
    }

    public DistributedLock writeLock() {
        return writeLock;
    }

    /**
     * Turns a write lock into a read lock, so that other readers can acquire theirs. An interrupt does not end the
     * call.
     *
     * @param write is closed by this call; use the returned handle instead
     * @throws LockLostException if the lock was lost before
     */
    public LockHandle downgrade(LockHandle write) {
        return Futures.awaitUninterruptibly(downgradeAsync(write));
    }

    /** Asynchronous variant of {@link #downgrade}. Cancelling the future releases the lock. */
    public CompletableFuture<LockHandle> downgradeAsync(LockHandle write) {
        if (!write.key().startsWith(writePrefix)) {
            throw new IllegalArgumentException("not a handle of this write lock: " + write);
        }
        return write.downgrade();
    }

    /**
     * Returns this lock as a {@link ReadWriteLock} that is reentrant for the thread that calls it. As with the JDK's
     * {@code ReentrantReadWriteLock}, a writer may also lock for reading, and downgrades by then unlocking the write
     * lock. A reader that locks for writing gets an {@link IllegalStateException} instead of a deadlock.
     */
    public Reentrant asJdkLock() {
        return new Reentrant();
    }

    /** The {@link ReadWriteLock} of {@link #asJdkLock}. Thread-safe. */
    public final class Reentrant implements ReadWriteLock {
        private Reentrant() {}

        @Override
        public ReentrantDistributedLock readLock() {
            return readLock.asJdkLock();
        }

        @Override
        public ReentrantDistributedLock writeLock() {
            return writeLock.asJdkLock();
        }
    }

    @Override
    public String toString() {
        return "DistributedReadWriteLock[" + readLock + ", " + writeLock + "]";
    }
}
