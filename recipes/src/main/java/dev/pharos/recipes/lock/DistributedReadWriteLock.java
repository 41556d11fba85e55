package dev.pharos.recipes.lock;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.session.Session;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed read-write lock: many readers or one writer hold it at a time. It isn't reentrant: a thread that would
 * wait for itself gets an {@link IllegalStateException} at once.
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
        String prefix = name + "/";
        String readPrefix = prefix + "read/";
        writePrefix = prefix + "write/";
        readLock = new DistributedLock(
                session,
                name + " for reading",
                new QueuedAcquisition(
                        ContenderQueue.ofPrefixes(session, writePrefix, readPrefix),
                        name,
                        "a writer holds it or waits before this reader:"));
        writeLock = new DistributedLock(
                session,
                name + " for writing",
                new QueuedAcquisition(
                        ContenderQueue.ofPrefixes(session, prefix, writePrefix, readPrefix), name, "held by"));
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
     * Turns a write lock into a read lock, so that other readers can acquire theirs.
     *
     * @param write is closed by this call; use the returned handle instead
     * @throws LockLostException if the lock was lost before
     */
    public LockHandle downgrade(LockHandle write) {
        return Futures.await(downgradeAsync(write));
    }

    /** Asynchronous variant of {@link #downgrade}. */
    public CompletableFuture<LockHandle> downgradeAsync(LockHandle write) {
        if (!write.key().startsWith(writePrefix)) {
            throw new IllegalArgumentException("not a handle of this write lock: " + write);
        }
        String readingKey = write.position().keys().get(1);
        Txn downgrade = Txn.when(write.position().guard(readingKey)).then(Delete.key(write.key()));
        return write.position().commitWithRetries(downgrade).thenApply(result -> downgraded(result, write, readingKey));
    }

    private static LockHandle downgraded(TxnResult result, LockHandle write, String readingKey) {
        if (!result.succeeded()) {
            throw new LockLostException("the write lock was lost before it could be downgraded: " + write);
        }
        return write.convertTo(readingKey);
    }

    @Override
    public String toString() {
        return "DistributedReadWriteLock[" + readLock + ", " + writeLock + "]";
    }
}
