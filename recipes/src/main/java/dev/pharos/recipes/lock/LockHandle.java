package dev.pharos.recipes.lock;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.recipes.internal.contention.HeadPosition;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handle of an acquired lock. The lock is held until the handle is closed or the lock is lost. It is lost with the
 * lease of its session: because the program was paused or couldn't reach the cluster for too long, or because somebody
 * revoked the lease. Others can then acquire the lock, and this program isn't stopped.
 *
 * <p>So write data that the lock protects with {@link #commit}. For data outside the store, send the
 * {@link #fencingToken} along, and reject smaller tokens there. {@link #isHeld} saves useless work but guarantees
 * nothing, because the program may be paused right after the call.
 *
 * <p>Thread-safe.
 */
public final class LockHandle implements AutoCloseable {
    /** Longer than a healthy cluster needs, even to elect a new leader. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);

    private final HeadPosition position;

    /** The lock is held as long as this key exists. */
    private final String key;

    private final Duration safetyMargin;
    private final Supplier<CompletableFuture<Void>> release;
    private @Nullable CompletableFuture<Void> released;

    LockHandle(HeadPosition position, Duration safetyMargin, Supplier<CompletableFuture<Void>> release) {
        this(position, position.key(), safetyMargin, release);
    }

    private LockHandle(
            HeadPosition position, String key, Duration safetyMargin, Supplier<CompletableFuture<Void>> release) {
        this.position = position;
        this.key = key;
        this.safetyMargin = safetyMargin;
        this.release = release;
    }

    /** Deletes a writer's first key, and closes this handle. The returned handle holds the lock as a reader. */
    CompletableFuture<LockHandle> downgrade() {
        String readKey = position.keys().get(1);
        return position.commitWithRetries(Txn.when(position.guard(readKey)).then(Delete.key(key)))
                .thenApply(result -> {
                    if (!result.succeeded()) {
                        throw new LockLostException("the write lock was lost before it could be downgraded: " + this);
                    }
                    return convertTo(readKey);
                });
    }

    /** Closes this handle without a release, and returns one for the same position that depends on another key. */
    private synchronized LockHandle convertTo(String otherKey) {
        if (released != null) {
            throw new IllegalStateException("the lock was released");
        }
        released = CompletableFuture.completedFuture(null);
        return new LockHandle(position, otherKey, safetyMargin, release);
    }

    HeadPosition position() {
        return position;
    }

    String key() {
        return key;
    }

    /** Fencing token: greater than those of all earlier holders of this lock. */
    public long fencingToken() {
        return position.revision();
    }

    /** A condition for transactions that holds as long as the lock is held. */
    public Compare guard() {
        return position.guard(key);
    }

    /**
     * Commits a transaction if the lock is still held.
     *
     * @return the result of the transaction, whichever of its branches was executed
     * @throws LockLostException if the lock isn't held any more; nothing was written then
     */
    public TxnResult commit(Txn txn) {
        return unwrap(position.session().client().kv().commit(guarded(txn)));
    }

    /** Asynchronous variant of {@link #commit}. */
    public CompletableFuture<TxnResult> commitAsync(Txn txn) {
        return position.session().client().kv().async().commit(guarded(txn)).thenApply(this::unwrap);
    }

    private Txn guarded(Txn txn) {
        return Txn.when(guard()).then(txn);
    }

    private TxnResult unwrap(TxnResult result) {
        if (!result.succeeded()) {
            throw new LockLostException("nothing was written, because the lock is lost: " + key);
        }
        TxnResult txn = result.txn(0);
        return new TxnResult(result.revision(), txn.succeeded(), txn.results());
    }

    /** Whether the lock is certainly held now, by the local clock of the lease. Makes no request. */
    public boolean isHeld() {
        return !remaining().isZero();
    }

    /**
     * How long the lock is certainly held if the lease isn't renewed any more; zero after the lock is lost or the
     * handle closed.
     */
    public Duration remaining() {
        Duration left = isReleased() ? Duration.ZERO : position.remaining().minus(safetyMargin);
        return left.isNegative() ? Duration.ZERO : left;
    }

    private synchronized boolean isReleased() {
        return released != null;
    }

    /** Completes when the lock is lost, on a callback thread; not after the handle was closed. */
    public CompletableFuture<Void> lost() {
        CompletableFuture<Void> lost = position.lost();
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
     * Releases the lock and waits until the next contender can acquire it. If the cluster doesn't answer within 5
     * seconds, the release continues in the background until it is certain or the lease has ended. Idempotent.
     */
    @Override
    public void close() {
        Futures.awaitUninterruptibly(release(), RELEASE_TIMEOUT);
    }

    /** Asynchronous variant of {@link #close}. The future completes when the release is certain. */
    public CompletableFuture<Void> closeAsync() {
        CompletableFuture<Void> done = release();
        return done.isDone() ? done : position.session().client().dispatcher().dispatch(done);
    }

    /** May complete on the network thread. */
    private synchronized CompletableFuture<Void> release() {
        if (released == null) {
            released = release.get();
        }
        return released.copy();
    }

    @Override
    public String toString() {
        return "LockHandle[" + key + ", token " + fencingToken() + ", " + (isHeld() ? "held" : "not held") + "]";
    }
}
