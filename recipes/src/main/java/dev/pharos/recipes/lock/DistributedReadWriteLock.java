package dev.pharos.recipes.lock;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.lock.DistributedLock.LockType;
import dev.pharos.recipes.session.Session;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReadWriteLock;

/**
 * A distributed read-write lock, which is held either by any number of readers or by one writer. The lock is not
 * reentrant: a thread that would wait for itself immediately gets an {@link IllegalStateException}. For a reentrant
 * lock, use {@link #asJdkLock}.
 *
 * <p><b>Guarantee.</b> The guarantees of {@link DistributedLock} apply, and the lock is granted in the order of
 * arrival. A reader that arrives after a writer waits for that writer, even while other readers hold the lock, so
 * neither readers nor writers starve. With {@link #downgrade}, a writer becomes a reader without another writer in
 * between.
 *
 * <p><b>Limit.</b> A reader cannot upgrade to a writer, because two readers that tried to upgrade would deadlock.
 *
 * <p>A reader has a key under {@code NAME/read/}. A writer has one key under that prefix and one under
 * {@code NAME/write/}. The {@code RWMutex} of etcd's experimental Go recipes waits in the same queue.
 *
 * <p>This class is thread-safe.
 */
public final class DistributedReadWriteLock {
    private final String writePrefix;
    private final DistributedLock readLock;
    private final DistributedLock writeLock;

    private DistributedReadWriteLock(Session session, String name) {
        String readPrefix = name + "/read/";
        writePrefix = name + "/write/";
        ContenderQueue queue = DistributedLock.exclusiveQueue(session, name);
        readLock = new DistributedLock(queue.waitingFor(name, "write").writing(readPrefix), LockType.READ, 1);
        writeLock = new DistributedLock(queue.writing(writePrefix, readPrefix), LockType.WRITE, 1);
    }

    public static DistributedReadWriteLock of(Session session, String name) {
        return new DistributedReadWriteLock(session, name);
    }

    public DistributedLock readLock() {
        return readLock;
    }

    public DistributedLock writeLock() {
        return writeLock;
    }

    /**
     * Converts a write lock into a read lock, so that other readers can acquire the lock. This method is not
     * interruptible.
     *
     * @param write the handle of the write lock, which this call closes. Use the returned handle instead
     * @throws LockLostException if the lock was already lost
     */
    public LockHandle downgrade(LockHandle write) {
        return Futures.awaitUninterruptibly(downgradeAsync(write));
    }

    /** Asynchronous variant of {@link #downgrade}. Cancelling the future releases the lock. */
    public CompletableFuture<LockHandle> downgradeAsync(LockHandle write) {
        if (!write.key().startsWith(writePrefix)) {
            throw new IllegalArgumentException(write + " is not a handle of this write lock");
        }
        QueuePosition position = write.position();
        CompletableFuture<LockHandle> reading = InternalClients.dispatcher(
                        position.session().client())
                .dispatch(write.startDowngrade()
                        .thenApply(deleted -> {
                            if (position.isLost() || position.whenHoldEnded().isDone()) {
                                throw new LockLostException(
                                        "the write lock was lost or released before it could be downgraded: " + write);
                            }
                            return new LockHandle(position);
                        })
                        .copy());
        whenDone(reading, (handle, failure) -> {
            if (failure != null) {
                detach(position.release());
            }
        });
        return reading;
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
