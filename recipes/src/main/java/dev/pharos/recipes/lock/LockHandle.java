package dev.pharos.recipes.lock;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.recipes.internal.contention.QueuePosition;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A handle to an acquired lock. The lock is held until the handle is closed or the lock is lost. The lock is lost when
 * its session loses the lease, because the process was paused or disconnected for too long, or because another client
 * revoked the lease or deleted the key. Other processes can then acquire the lock, but this process is not stopped.
 *
 * <p>Therefore, use {@link #commit} to write data that the lock protects. For data in an external system, send the
 * {@link #fencingToken} with each request, and have that system reject tokens smaller than the greatest it has seen.
 * Checking {@link #isHeld} avoids useless work but guarantees nothing, because the process may be paused right after
 * the check.
 *
 * <p>This class is thread-safe.
 */
public final class LockHandle implements AutoCloseable {
    private final QueuePosition position;

    /** The lock is held as long as this key exists. */
    private final String key;

    private final AtomicBoolean isDowngraded = new AtomicBoolean();
    private volatile boolean belongsToJdkLock;

    LockHandle(QueuePosition position) {
        this.position = position;
        this.key = position.key();
    }

    /** Closes this handle without a release. A new handle of the position holds the lock as a reader. */
    CompletableFuture<Void> startDowngrade() {
        if (isDowngraded.getAndSet(true)) {
            throw new IllegalStateException("cannot downgrade " + key + ", because the lock was released");
        }
        return position.downgrade();
    }

    /** Marks this handle as one that only {@link ReentrantDistributedLock#unlock} may release. */
    LockHandle ofJdkLock() {
        belongsToJdkLock = true;
        return this;
    }

    QueuePosition position() {
        return position;
    }

    String key() {
        return key;
    }

    /** Returns the fencing token, which is greater than the tokens of all earlier holders of this lock. */
    public long fencingToken() {
        return position.revision();
    }

    /**
     * Returns a transaction condition that is true as long as the lock is held. Under contention, {@link #commit} is
     * faster, because after a call of this method the next holder must wait until the release is on disk.
     */
    public Compare guard() {
        return position.guard(key);
    }

    /**
     * Commits a transaction if the lock is still held. A commit with an unknown outcome is applied before the next
     * commit of this handle, or never. To find out which, read the data with another commit.
     *
     * @return the result of the transaction, whichever of its branches was executed
     * @throws LockLostException if the lock isn't held any more; nothing was written then
     */
    public TxnResult commit(Txn txn) {
        return Futures.await(() -> write(txn));
    }

    /**
     * Asynchronous variant of {@link #commit}. Closing the handle releases the lock after the write has ended.
     */
    public CompletableFuture<TxnResult> commitAsync(Txn txn) {
        CompletableFuture<TxnResult> written = write(txn);
        CompletableFuture<TxnResult> result = dispatch(written);
        whenDone(result, (done, failure) -> {
            if (failure != null) {
                written.cancel(false);
            }
        });
        return result;
    }

    /**
     * Commits a transaction if the lock is still held, and releases the lock in the same write. That saves one of the
     * three writes of a typical critical section. The lock is released whichever branch is executed, and also if the
     * write fails.
     *
     * @return the result of the transaction, whichever of its branches was executed
     * @throws LockLostException if the lock isn't held any more; nothing was written then
     * @throws IllegalStateException if this is the handle of a {@link ReentrantDistributedLock}; nothing happens then
     */
    public TxnResult commitAndRelease(Txn txn) {
        requireReleasable();
        try {
            return Futures.await(() -> writeLast(txn));
        } finally {
            close();
        }
    }

    /**
     * Asynchronous variant of {@link #commitAndRelease}. Cancelling the future stops neither the write nor the release.
     */
    public CompletableFuture<TxnResult> commitAndReleaseAsync(Txn txn) {
        requireReleasable();
        CompletableFuture<TxnResult> written = writeLast(txn);
        return dispatch(release().thenCompose(released -> written));
    }

    private void requireReleasable() {
        if (belongsToJdkLock) {
            throw new IllegalStateException("cannot release " + key
                    + " through its handle, because it is a JDK lock; call commit and then unlock");
        }
    }

    private CompletableFuture<TxnResult> write(Txn txn) {
        return isDowngraded.get()
                ? CompletableFuture.failedFuture(notWritten())
                : Futures.map(position.commit(key, txn), this::unwrap);
    }

    private CompletableFuture<TxnResult> writeLast(Txn txn) {
        return isDowngraded.get()
                ? CompletableFuture.failedFuture(notWritten())
                : position.commitAndRelease(key, txn).thenApply(this::unwrap);
    }

    private LockLostException notWritten() {
        return new LockLostException(
                "nothing was written, because the lock " + (position.isLost() ? "is lost: " : "was released: ") + key);
    }

    private <T> CompletableFuture<T> dispatch(CompletableFuture<T> step) {
        return InternalClients.dispatcher(position.session().client()).dispatch(step);
    }

    private TxnResult unwrap(TxnResult result) {
        if (!result.succeeded()) {
            throw notWritten();
        }
        TxnResult txn = result.txn(0);
        return new TxnResult(result.revision(), txn.succeeded(), txn.results());
    }

    /** Returns whether the lock is known to be held, according to the lease's local clock. Sends no request. */
    public boolean isHeld() {
        return !remaining().isZero();
    }

    /**
     * Returns how long the lock is held at least without another lease renewal. Returns zero if the lock is lost or the
     * handle is closed.
     */
    public Duration remaining() {
        return isDowngraded.get() ? Duration.ZERO : position.remaining();
    }

    /**
     * Returns a future that completes on a callback thread when the lock is lost. The future does not complete after
     * the handle is closed, and cannot be cancelled.
     *
     * <p>In an orderly shutdown, the future also completes, and {@link #isHeld} becomes false, to ask the holder to
     * finish. The lock is then kept, and commits succeed, until the handle is closed.
     */
    public CompletableFuture<Void> lost() {
        return position.lost();
    }

    /**
     * Releases the lock and waits until the release is committed. If the cluster has not confirmed that within 5
     * seconds, this method returns, and the release continues in the background until it is confirmed or the lease has
     * ended. This method is idempotent.
     */
    @Override
    public void close() {
        Futures.awaitUninterruptibly(release(), QueuePosition.RELEASE_TIMEOUT);
    }

    /** Asynchronous variant of {@link #close}. The future completes when the release is confirmed. */
    public CompletableFuture<Void> closeAsync() {
        CompletableFuture<Void> done = release();
        return done.isDone() ? done : dispatch(done);
    }

    /** May complete on the network thread. */
    private CompletableFuture<Void> release() {
        return isDowngraded.get() ? CompletableFuture.completedFuture(null) : position.release();
    }

    @Override
    public String toString() {
        return "LockHandle[" + key + ", token " + fencingToken() + ", " + (isHeld() ? "held" : "not held") + "]";
    }
}
