package dev.pharos.recipes.lock;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A handle to an acquired lock. The lock is held until the handle is closed or the lock is lost. The lock is lost when
 * its session loses the lease, because the process was paused or disconnected for too long, or because another client
 * revoked the lease. Other processes can then acquire the lock, but this process is not stopped.
 *
 * <p>Therefore, use {@link #commit} to write data that the lock protects. For data in an external system, send the
 * {@link #fencingToken} with each request, and have that system reject tokens smaller than the greatest it has seen.
 * Checking {@link #isHeld} avoids useless work but guarantees nothing, because the process may be paused right after
 * the check.
 *
 * <p>This class is thread-safe.
 */
public final class LockHandle implements AutoCloseable {
    /** Longer than a healthy cluster needs, even to elect a new leader. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);

    private final QueuePosition position;

    /** The lock is held as long as this key exists. */
    private final String key;

    private final Duration safetyMargin;
    private final Release release;

    /** Completes when a write has shown that the key is gone, for example because an operator has deleted it. */
    private final CompletableFuture<Void> foundMissing = new CompletableFuture<>();

    @GuardedBy("this")
    private boolean isClosed;

    @GuardedBy("this")
    private @Nullable CompletableFuture<Void> released;

    @GuardedBy("this")
    private long unconfirmedWrites;

    /** While this is set, a write may fail because the downgrade has deleted the key, which is not a loss. */
    @GuardedBy("this")
    private boolean isDowngrading;

    /** Whether the application may have built a write from the guard. */
    @GuardedBy("this")
    private boolean isGuardShared;

    private volatile boolean belongsToJdkLock;

    /** Releases the position. The future may complete on the network thread. */
    interface Release {
        /**
         * Starts the release.
         *
         * @param mayHandOverEarly whether no guarded write can be applied any more, although the keys still exist
         */
        CompletableFuture<Void> start(boolean mayHandOverEarly);
    }

    LockHandle(QueuePosition position, String key, Duration safetyMargin, Release release) {
        this.position = position;
        this.key = key;
        this.safetyMargin = safetyMargin;
        this.release = release;
    }

    /**
     * Deletes a writer's first key, and closes this handle. The returned handle holds the lock as a reader. Cancelling
     * the future cannot stop the deletion, so the lock is released then.
     */
    CompletableFuture<LockHandle> downgrade() {
        String readKey = position.keys().get(1);
        setDowngrading(true);
        CompletableFuture<LockHandle> converted = position.commitWithRetries(
                        Txn.when(position.guard(readKey)).then(Delete.key(key)), () -> true)
                .thenApply(result -> {
                    if (!result.succeeded()) {
                        if (!isReleased()) {
                            foundMissing.complete(null);
                        }
                        throw new LockLostException("the write lock was lost before it could be downgraded: " + this);
                    }
                    return convertTo(readKey);
                })
                .whenComplete((next, failure) -> setDowngrading(false));
        CompletableFuture<LockHandle> reading = new CompletableFuture<>();
        whenDone(converted, (next, failure) -> {
            if (failure != null) {
                reading.completeExceptionally(failure);
            } else if (!reading.complete(next)) {
                detach(next.closeAsync());
            }
        });
        return reading;
    }

    private synchronized void setDowngrading(boolean isDowngrading) {
        this.isDowngrading = isDowngrading;
    }

    /** Closes this handle without a release, and returns one for the same position that depends on another key. */
    private synchronized LockHandle convertTo(String otherKey) {
        if (isClosed) {
            throw new IllegalStateException("cannot downgrade " + key + ", because the lock was released");
        }
        isClosed = true;
        released = CompletableFuture.completedFuture(null);
        // An early release needs all keys of the position.
        LockHandle next = new LockHandle(position, otherKey, safetyMargin, mayHandOverEarly -> release.start(false));
        detach(next.foundMissing.thenAccept(foundMissing::complete));
        return next;
    }

    /** Marks this handle as one that only {@link ReentrantDistributedLock#unlock} may release. */
    LockHandle ofJdkLock() {
        belongsToJdkLock = true;
        return this;
    }

    /** Runs the action, on the thread of the write, when a write has shown that the lock is lost. */
    void whenFoundMissing(Runnable action) {
        detach(foundMissing.thenRun(action));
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
    public synchronized Compare guard() {
        isGuardShared = true;
        return isClosed ? Compare.createRevision(Bytes.fromUtf8(key), Operator.LESS, 0) : position.guard(key);
    }

    /**
     * Commits a transaction if the lock is still held.
     *
     * @return the result of the transaction, whichever of its branches was executed
     * @throws LockLostException if the lock isn't held any more; nothing was written then
     */
    public TxnResult commit(Txn txn) {
        return unwrap(kv().commit(startWrite(txn)));
    }

    /**
     * Asynchronous variant of {@link #commit}. Wait for the future before you close the handle, because the release may
     * overtake the write, which then fails.
     */
    public CompletableFuture<TxnResult> commitAsync(Txn txn) {
        return send(() -> startWrite(txn)).thenApply(this::unwrap);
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
            return unwrapLast(kv().commit(startLastWrite(txn)));
        } finally {
            close();
        }
    }

    /**
     * Asynchronous variant of {@link #commitAndRelease}. Cancelling the future stops neither the write nor the release.
     */
    public CompletableFuture<TxnResult> commitAndReleaseAsync(Txn txn) {
        requireReleasable();
        CompletableFuture<TxnResult> written = send(() -> startLastWrite(txn)).thenApply(this::unwrapLast);
        return written.exceptionally(reportedBelow -> null)
                .thenCompose(result -> closeAsync())
                .exceptionally(asInClose -> null)
                .thenCompose(closed -> written);
    }

    private void requireReleasable() {
        if (belongsToJdkLock) {
            throw new IllegalStateException("cannot release " + key
                    + " through its handle, because it is a JDK lock; call commit and then unlock");
        }
    }

    private Kv kv() {
        return position.session().client().kv();
    }

    private CompletableFuture<TxnResult> send(Supplier<Txn> write) {
        try {
            return kv().async().commit(write.get());
        } catch (LockLostException closed) {
            return CompletableFuture.failedFuture(closed);
        }
    }

    /** After an early release, the guard would still hold while the next holder is at work. */
    private synchronized Txn startWrite(Txn txn) {
        if (isClosed) {
            throw new LockLostException("nothing was written, because the lock was released: " + key);
        }
        unconfirmedWrites++;
        return Txn.when(position.guard(key)).then(txn);
    }

    private synchronized Txn startLastWrite(Txn txn) {
        Txn guarded = startWrite(txn);
        isClosed = true;
        return guarded.then(position.deletions());
    }

    private TxnResult unwrapLast(TxnResult result) {
        if (result.succeeded()) {
            position.onDeleted();
        }
        return unwrap(result);
    }

    private TxnResult unwrap(TxnResult result) {
        boolean expectsKey;
        synchronized (this) {
            unconfirmedWrites--;
            expectsKey = !isClosed && !isDowngrading;
        }
        if (!result.succeeded()) {
            if (expectsKey) {
                foundMissing.complete(null);
            }
            throw new LockLostException("nothing was written, because the lock is lost: " + key);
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
        Duration left = isReleased() || foundMissing.isDone()
                ? Duration.ZERO
                : position.remaining().minus(safetyMargin);
        return left.isNegative() ? Duration.ZERO : left;
    }

    private synchronized boolean isReleased() {
        return isClosed;
    }

    /**
     * Returns a future that completes on a callback thread when the lock is lost. The future does not complete after
     * the handle is closed.
     */
    public CompletableFuture<Void> lost() {
        CompletableFuture<Void> lost = position.lost();
        detach(position.session().client().dispatcher().dispatch(foundMissing).thenAccept(lost::complete));
        if (!safetyMargin.isZero()) {
            scheduleLoss(lost);
        }
        return lost;
    }

    private void scheduleLoss(CompletableFuture<Void> lost) {
        if (isReleased() || lost.isDone()) {
            return;
        }
        long nanos = remaining().toNanos();
        if (nanos == 0) {
            lost.complete(null);
        } else {
            CompletableFuture.delayedExecutor(
                            nanos,
                            TimeUnit.NANOSECONDS,
                            position.session().client().dispatcher().serialExecutor())
                    .execute(() -> scheduleLoss(lost));
        }
    }

    /**
     * Releases the lock and waits until the release is committed. If the cluster doesn't respond within 5 seconds, this
     * method returns, and the release continues in the background until it is confirmed or the lease has ended. This
     * method is idempotent.
     */
    @Override
    public void close() {
        Futures.awaitUninterruptibly(release(), RELEASE_TIMEOUT);
    }

    /** Asynchronous variant of {@link #close}. The future completes when the release is confirmed. */
    public CompletableFuture<Void> closeAsync() {
        CompletableFuture<Void> done = release();
        return done.isDone() ? done : position.session().client().dispatcher().dispatch(done);
    }

    /** May complete on the network thread. */
    private synchronized CompletableFuture<Void> release() {
        if (released == null) {
            isClosed = true;
            released = release.start(unconfirmedWrites == 0 && !isGuardShared);
        }
        return released.copy();
    }

    @Override
    public String toString() {
        return "LockHandle[" + key + ", token " + fencingToken() + ", " + (isHeld() ? "held" : "not held") + "]";
    }
}
