package dev.pharos.recipes.lock;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.metrics.RecipeMeter;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.internal.contention.ReleasingFutures;
import dev.pharos.recipes.internal.contention.SessionPositions;
import dev.pharos.recipes.internal.contention.WaitLimit;
import dev.pharos.recipes.internal.telemetry.Telemetry;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A distributed lock (mutex). The lock is not reentrant: a thread that holds the lock and waits for it again
 * immediately gets an {@link IllegalStateException}. For a reentrant {@link java.util.concurrent.locks.Lock}, use
 * {@link #asJdkLock}.
 *
 * <pre>{@code
 * try (LockHandle lock = DistributedLock.of(client, "locks/report").acquire(Duration.ofSeconds(30))) {
 *     lock.commit(Txn.of(Put.of("reports/today", "all is well")));
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> The cluster grants the lock to at most one holder at a time, in the order of arrival.
 * {@link LockHandle#commit} writes only while the lock is held. A process that gives up, crashes or loses its session
 * is removed from the queue, at the latest when its lease expires.
 *
 * <p><b>Limit.</b> A process that was paused or is partitioned may continue to work after another process has acquired
 * the lock. No lock service can prevent that, but the writes of such a process can be rejected: use
 * {@link LockHandle#commit} or {@link LockHandle#fencingToken}. The lock gives no protection if its keys are deleted
 * manually.
 *
 * <p><b>Timeouts.</b> A timeout limits the wait for other holders. Requests to the cluster use the client's call
 * timeout instead. As a result, a free lock is acquired even with a timeout of zero, and a call may take longer than
 * its timeout. If the cluster doesn't respond, the call throws an exception.
 *
 * <p><b>Threads.</b> This class is thread-safe. Threads that share one instance exclude each other, just as processes
 * do. A handle returned by a blocking call belongs to the calling thread until any thread closes it. A handle from
 * {@link #acquireAsync} belongs to no thread, so use that method if you pass the handle to another thread. Asynchronous
 * code that deadlocks by waiting for its own lock is not detected.
 *
 * <p>This class uses the same keys as etcd's Go client and {@code etcdctl lock}, so they all wait in the same queue.
 * The prefix of the keys is the lock's name plus a slash. Do not store data under that prefix. Locks such as
 * {@code orders} and {@code orders/42} are independent, except that the names {@code NAME/read} and {@code NAME/write}
 * belong to a read-write lock.
 */
public final class DistributedLock {
    /** The TTL of the session that the locks of a client share. */
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    enum LockType {
        MUTEX,
        READ,
        WRITE,
        PERMITS
    }

    private final ContenderQueue queue;
    private final LockType type;
    /** The number of permits that a semaphore's lock takes. */
    private final int permits;

    private final Telemetry telemetry;

    /** The last handle that this object returned, for {@link #toString}. */
    private volatile @Nullable LockHandle newest;

    DistributedLock(ContenderQueue queue, LockType type, int permits) {
        this.queue = queue;
        this.type = type;
        this.permits = permits;
        this.telemetry = new Telemetry(queue.session().client(), queue.name());
    }

    /**
     * Returns the lock with this name. All locks that are created with the same client share one session with a TTL of
     * 15 seconds, which lasts until the client is closed.
     */
    public static DistributedLock of(Client client, String name) {
        return of(SessionPositions.sharedSession(client, DEFAULT_TTL), name);
    }

    /**
     * Returns the lock with this name. All processes that use the same cluster and name share the lock. The returned
     * object is cheap to create and does not need to be closed.
     *
     * @param session the session to which the lock is bound. One session per process is enough. In a long-running
     *     process, use {@link Session#openRecovering}
     */
    public static DistributedLock of(Session session, String name) {
        return new DistributedLock(exclusiveQueue(session, name), LockType.MUTEX, 1);
    }

    static ContenderQueue exclusiveQueue(Session session, String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of a lock must not be empty; use a name such as locks/report");
        }
        return ContenderQueue.of(session, name, ContenderQueue.Kind.LOCK).waitingFor(name, "read", "write");
    }

    /**
     * Acquires the lock, waiting up to the timeout for other holders.
     *
     * @throws LockNotAcquiredException if the lock is still taken at the timeout. The message names the holder
     * @throws SessionLostException if the session obtains no lease, loses its lease while waiting, or has ended
     * @throws CallFailedException if the servers reject the request, or no server responds
     * @throws IllegalStateException if this thread already holds the lock
     */
    public LockHandle acquire(Duration timeout) throws InterruptedException {
        return tryAcquire(timeout).orElseThrow(() -> notAcquired(timeout));
    }

    /**
     * Acquires the lock, waiting up to the timeout. Returns empty if the lock is still taken at the timeout.
     *
     * @throws SessionLostException if the session obtains no lease, loses its lease while waiting, or has ended
     * @throws CallFailedException if the servers reject the request, or no server responds
     * @throws IllegalStateException if this thread already holds the lock, and the timeout is not zero
     */
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        return timeout.compareTo(Duration.ZERO) > 0 && isHeldByThisThread() ? reenter() : await(timeout);
    }

    /**
     * Acquires the lock if it has no holder and no waiters. Otherwise returns empty, even if the holder is this thread.
     *
     * @throws SessionLostException if the session has no lease and cannot obtain one now
     * @throws CallFailedException if no server responds
     */
    public Optional<LockHandle> tryAcquire() {
        return awaitUninterruptibly(false);
    }

    /** Asynchronous variant of {@link #tryAcquire()}. The handle belongs to no thread. */
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        return start(WaitLimit.zero());
    }

    /**
     * Asynchronous variant of {@link #acquire}, without a timeout. Cancel the future to stop waiting, which leaves no
     * key behind. The handle belongs to no thread.
     */
    public CompletableFuture<LockHandle> acquireAsync() {
        return ReleasingFutures.map(
                start(WaitLimit.none()), Optional::orElseThrow, unwanted -> detach(unwanted.closeAsync()));
    }

    private static void release(Optional<LockHandle> handle) {
        handle.ifPresent(unwanted -> detach(unwanted.closeAsync()));
    }

    /**
     * Returns this lock as a {@link java.util.concurrent.locks.Lock} that is reentrant for the thread that calls it.
     * Any number of threads may share the object, for example in a field.
     */
    public ReentrantDistributedLock asJdkLock() {
        return new ReentrantDistributedLock(this, type == LockType.READ);
    }

    /**
     * Returns a copy of this lock with a safety margin. Its handles are considered lost this long before their lease
     * expires. The margin gives in-flight requests to external systems time to arrive before another process can
     * acquire the lock. A normal release still hands over the lock immediately.
     *
     * <p>Other processes do not need this setting, because they wait until the lease expires. The margin has no effect
     * if the lease is revoked or the key is deleted. It also does not protect work that neither checks
     * {@link LockHandle#isHeld} nor listens to {@link LockHandle#lost}.
     *
     * @param margin at most half of the session's TTL, because leases are renewed every third of the TTL
     */
    public DistributedLock withSafetyMargin(Duration margin) {
        return new DistributedLock(queue.withSafetyMargin(margin), type, permits);
    }

    /** Returns the absolute name of this lock, with which its keys begin. */
    public String name() {
        return queue.name();
    }

    String description() {
        return switch (type) {
            case MUTEX -> name();
            case READ -> name() + " for reading";
            case WRITE -> name() + " for writing";
            case PERMITS -> "semaphore " + name() + " (permits: " + permits + ")";
        };
    }

    /** Includes the name, and the fencing token while a handle of this object holds the lock. */
    @Override
    public String toString() {
        String state = Optional.ofNullable(newest)
                .filter(LockHandle::isHeld)
                .map(handle -> "held with token " + handle.fencingToken())
                .orElse("not held");
        return "DistributedLock[" + description() + ", " + state + "]";
    }

    /** Returns whether a thread that holds the other lock, which has the same name, reenters it through this one. */
    boolean isSameAs(DistributedLock other) {
        return queue.session() == other.queue.session()
                && permits == other.permits
                && (type == other.type || (isReadWrite() && other.isReadWrite()));
    }

    private boolean isReadWrite() {
        return type == LockType.READ || type == LockType.WRITE;
    }

    Optional<LockHandle> await(Duration timeout) throws InterruptedException {
        try {
            return register(WaitLimit.await(timeout, this::start, DistributedLock::release));
        } catch (CallFailedException failure) {
            throw failure.withContext(notAcquiredWithin(timeout));
        } catch (SessionLostException lost) {
            throw InternalSessions.withContext(lost, notAcquiredWithin(timeout));
        }
    }

    Optional<LockHandle> awaitUninterruptibly(boolean mayWait) {
        if (mayWait && isHeldByThisThread()) {
            return reenter();
        }
        try {
            return register(WaitLimit.awaitUninterruptibly(mayWait, this::start));
        } catch (CallFailedException failure) {
            throw failure.withContext(description() + " was not acquired");
        } catch (SessionLostException lost) {
            throw InternalSessions.withContext(lost, description() + " was not acquired");
        }
    }

    /** Only a handle that has reached the thread counts as held by it. */
    private Optional<LockHandle> register(Optional<LockHandle> acquired) {
        acquired.ifPresent(handle -> {
            ThreadHold hold = new ThreadHold(this, handle);
            detach(handle.position().whenHoldEnded().thenRun(hold::remove));
        });
        return acquired;
    }

    private boolean isHeldByThisThread() {
        return type != LockType.PERMITS
                && ThreadHold.find(
                                name(),
                                hold -> hold.lock.queue.session().client()
                                                == queue.session().client()
                                        && !hold.handle.position().isLost())
                        .isPresent();
    }

    /** The thread may still get the lock, for instance as another reader. */
    private Optional<LockHandle> reenter() {
        Optional<LockHandle> again = awaitUninterruptibly(false);
        if (again.isEmpty()) {
            throw new IllegalStateException("this thread already holds " + name()
                    + " and would deadlock. Release the lock first, or acquire it both times through"
                    + " asJdkLock(), which is reentrant. If another thread will close the first handle, obtain"
                    + " that handle with acquireAsync");
        }
        return again;
    }

    private CompletableFuture<Optional<LockHandle>> start(WaitLimit limit) {
        long startedAt = System.nanoTime();
        Telemetry.Span span = telemetry.start(Telemetry.Activity.LOCK, Map.of());
        CompletableFuture<Optional<QueuePosition>> turn =
                queue.enter((type == LockType.PERMITS ? permits + " " : "") + HolderDescription.now(), limit);
        whenDone(turn, (held, failure) -> {
            if (failure != null || held.isEmpty()) {
                span.end(failure);
            }
        });
        return ReleasingFutures.map(
                turn,
                held -> {
                    if (held.isEmpty()) {
                        telemetry.record(RecipeMeter.LOCK_TIMEOUTS, 1);
                    }
                    return held.map(position -> newHandle(position, startedAt, span));
                },
                DistributedLock::release);
    }

    private LockHandle newHandle(QueuePosition position, long startedAt, Telemetry.Span span) {
        long acquiredAt = System.nanoTime();
        telemetry.record(RecipeMeter.LOCK_WAIT, acquiredAt - startedAt);
        detach(position.whenHoldEnded().thenAccept(isLost -> {
            telemetry.record(RecipeMeter.LOCK_HOLD, System.nanoTime() - acquiredAt);
            telemetry.record(RecipeMeter.LOCK_LOSSES, isLost ? 1 : 0);
            span.end(isLost ? new LockLostException("the lock was lost: " + position.key()) : null);
        }));
        LockHandle handle = new LockHandle(position);
        newest = handle;
        return handle;
    }

    private String notAcquiredWithin(Duration timeout) {
        return description() + " was not acquired within " + DurationText.of(timeout);
    }

    private LockNotAcquiredException notAcquired(Duration timeout) {
        CompletableFuture<String> holders = type == LockType.PERMITS
                ? DistributedSemaphore.describeHolders(queue)
                : queue.contenders().thenApply(this::describeHolders);
        return new LockNotAcquiredException(
                notAcquiredWithin(timeout) + " from " + queue.session().client().endpoints() + ": "
                        + Futures.awaitUninterruptibly(holders.exceptionally(
                                failure -> "the lock was taken, and its holders could not be read")));
    }

    private String describeHolders(List<KeyValue> contenders) {
        String relation = type == LockType.READ ? "a writer holds the lock or is waiting for it: " : "held by ";
        return contenders.isEmpty()
                ? "the lock was released just after the timeout; try again"
                : relation + HolderDescription.describe(contenders, queue.session());
    }
}
