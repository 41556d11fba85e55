package dev.pharos.recipes.lock;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.internal.contention.ReleasingFutures;
import dev.pharos.recipes.internal.contention.WaitLimit;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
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
    /** The TTL of sessions that a lock opens itself. */
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    enum LockType {
        MUTEX,
        READ,
        WRITE,
        PERMITS
    }

    /** The same for all objects that stand for one lock, and for both halves of a read-write lock. */
    record Identity(Client client, String name, boolean isReadWrite) {
        /** Returns a map key. It is a list because the first {@code hashCode} of a record takes the JVM about 50 ms. */
        List<?> keyFor(Object scope) {
            return List.of(scope, client, name, isReadWrite);
        }
    }

    private final Identity identity;
    private final LockType type;

    /** Null if each acquisition opens a session of its own. */
    private final @Nullable Session sharedSession;

    private final Function<Session, Acquisition> acquisitions;
    private final Duration safetyMargin;

    /** The last handle that this object returned, for {@link #toString}. */
    private volatile @Nullable LockHandle newest;

    private DistributedLock(
            Identity identity,
            LockType type,
            @Nullable Session sharedSession,
            Function<Session, Acquisition> acquisitions,
            Duration safetyMargin) {
        if (identity.name().isEmpty()) {
            throw new IllegalArgumentException("the name of a lock must not be empty; use a name such as locks/report");
        }
        this.identity = identity;
        this.type = type;
        this.sharedSession = sharedSession;
        this.acquisitions = acquisitions;
        this.safetyMargin = safetyMargin;
    }

    DistributedLock(Session session, String name, LockType type, Function<Session, Acquisition> acquisitions) {
        this(
                new Identity(session.client(), name, type == LockType.READ || type == LockType.WRITE),
                type,
                session,
                acquisitions,
                Duration.ZERO);
    }

    /**
     * Returns the lock with this name, for applications that use locks only occasionally. Each acquisition opens its
     * own session with a TTL of 15 seconds, and closing the handle closes that session. This costs two more requests
     * than a shared session.
     */
    public static DistributedLock of(Client client, String name) {
        return new DistributedLock(new Identity(client, name, false), LockType.MUTEX, null, mutex(name), Duration.ZERO);
    }

    /**
     * Returns the lock with this name. All processes that use the same cluster and name share the lock. The returned
     * object is cheap to create and does not need to be closed.
     *
     * @param session the session to which the lock is bound. One session per process is enough. In a long-running
     *     process, use {@link Session#openRecovering}
     */
    public static DistributedLock of(Session session, String name) {
        return new DistributedLock(session, name, LockType.MUTEX, mutex(name));
    }

    private static Function<Session, Acquisition> mutex(String name) {
        return session ->
                new Acquisition.Queued(ContenderQueue.of(session, name).exclusive(), "held by");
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
        Call call = new Call();
        return call.await(timeout, !timeout.isZero()).orElseThrow(() -> call.notAcquired(timeout));
    }

    /**
     * Acquires the lock, waiting up to the timeout. Returns empty if the lock is still taken at the timeout.
     *
     * @throws SessionLostException if the session obtains no lease, loses its lease while waiting, or has ended
     * @throws CallFailedException if the servers reject the request, or no server responds
     * @throws IllegalStateException if this thread already holds the lock, and the timeout is not zero
     */
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        return new Call().await(timeout, !timeout.isZero());
    }

    /**
     * Acquires the lock if it has no holder and no waiters. Otherwise returns empty, even if the holder is this thread.
     *
     * @throws SessionLostException if the session has no lease and cannot obtain one now
     * @throws CallFailedException if no server responds
     */
    public Optional<LockHandle> tryAcquire() {
        return new Call().awaitUninterruptibly(false);
    }

    /** Asynchronous variant of {@link #tryAcquire()}. The handle belongs to no thread. */
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        return new Call().start(WaitLimit.zero(), null);
    }

    /**
     * Asynchronous variant of {@link #acquire}, without a timeout. Cancel the future to stop waiting, which leaves no
     * key behind. The handle belongs to no thread.
     */
    public CompletableFuture<LockHandle> acquireAsync() {
        return ReleasingFutures.map(
                new Call().start(WaitLimit.none(), null),
                Optional::orElseThrow,
                unwanted -> detach(unwanted.closeAsync()));
    }

    private static void release(Optional<LockHandle> handle) {
        handle.ifPresent(unwanted -> detach(unwanted.closeAsync()));
    }

    /**
     * Returns this lock as a {@link java.util.concurrent.locks.Lock} that is reentrant for the thread that calls it.
     * Any number of threads may share the object, for example in a field.
     */
    public ReentrantDistributedLock asJdkLock() {
        return new ReentrantDistributedLock(
                this, identity.keyFor(sharedSession == null ? identity.client() : sharedSession), type);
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
        Duration ttl = sharedSession == null ? DEFAULT_TTL : sharedSession.ttl();
        if (margin.isNegative() || margin.multipliedBy(2).compareTo(ttl) > 0) {
            throw new IllegalArgumentException(
                    "the safety margin must be between 0 and half of the session's TTL of " + ttl + ", not " + margin);
        }
        return new DistributedLock(identity, type, sharedSession, acquisitions, margin);
    }

    /** Returns the absolute name of this lock, with which its keys begin. */
    public String name() {
        return identity.name();
    }

    String description() {
        return identity.name()
                + switch (type) {
                    case READ -> " for reading";
                    case WRITE -> " for writing";
                    case MUTEX, PERMITS -> "";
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

    /** One attempt to acquire the lock, made by the thread that creates this object. */
    final class Call {
        /** Null if holding the lock doesn't keep a thread from acquiring it again. */
        private final @Nullable List<?> owner =
                type == LockType.PERMITS ? null : List.of(Thread.currentThread(), identity.client(), identity.name());

        private @Nullable Acquisition acquisition;

        /** @param detectsDeadlock whether to fail, instead of waiting for a lock that this thread holds */
        Optional<LockHandle> await(Duration timeout, boolean detectsDeadlock) throws InterruptedException {
            if (detectsDeadlock && !timeout.isNegative() && isHeldByThisThread()) {
                return reenter();
            }
            try {
                return register(WaitLimit.await(timeout, limit -> start(limit, owner), DistributedLock::release));
            } catch (CallFailedException failure) {
                throw failure.withContext(notAcquiredWithin(timeout));
            } catch (SessionLostException lost) {
                throw lost.withContext(notAcquiredWithin(timeout));
            }
        }

        Optional<LockHandle> awaitUninterruptibly(boolean mayWait) {
            if (mayWait && isHeldByThisThread()) {
                return reenter();
            }
            try {
                return register(WaitLimit.awaitUninterruptibly(mayWait, limit -> start(limit, owner)));
            } catch (CallFailedException failure) {
                throw failure.withContext(description() + " was not acquired");
            } catch (SessionLostException lost) {
                throw lost.withContext(description() + " was not acquired");
            }
        }

        /** Only a handle that has reached the thread counts as held by it. */
        private Optional<LockHandle> register(Optional<LockHandle> acquired) {
            if (owner != null && acquired.isPresent()) {
                HeldLocks.add(owner, acquired.get());
            }
            return acquired;
        }

        private boolean isHeldByThisThread() {
            return owner != null && HeldLocks.isHeld(owner);
        }

        /** The thread may still get the lock, for instance as another reader. */
        private Optional<LockHandle> reenter() {
            Optional<LockHandle> again = awaitUninterruptibly(false);
            if (again.isEmpty()) {
                throw new IllegalStateException("this thread already holds " + identity.name()
                        + " and would deadlock. Release the lock first, or acquire it both times through"
                        + " asJdkLock(), which is reentrant. If another thread will close the first handle, obtain"
                        + " that handle with acquireAsync");
            }
            return again;
        }

        private CompletableFuture<Optional<LockHandle>> start(WaitLimit limit, @Nullable List<?> holder) {
            Session session =
                    sharedSession == null ? Session.openRecovering(identity.client(), DEFAULT_TTL) : sharedSession;
            acquisition = acquisitions.apply(session);
            CompletableFuture<Optional<LockHandle>> acquired = ReleasingFutures.map(
                    acquisition.start(limit),
                    first -> first.map(position -> newHandle(position, holder)),
                    DistributedLock::release);
            if (sharedSession == null) {
                whenDone(acquired, (handle, failure) -> {
                    if (failure != null || handle.isEmpty()) {
                        session.close();
                    }
                });
            }
            return acquired;
        }

        private LockHandle newHandle(QueuePosition position, @Nullable List<?> holder) {
            LockHandle handle = new LockHandle(position, position.key(), safetyMargin, mayHandOverEarly -> {
                if (holder != null) {
                    HeldLocks.remove(holder, position);
                }
                // Waiters for permits count the committed keys themselves.
                CompletableFuture<Void> released = mayHandOverEarly && type != LockType.PERMITS
                        ? position.releaseEarly()
                        : position.releaseAndWake();
                return sharedSession == null
                        ? identity.client()
                                .dispatcher()
                                .dispatch(released)
                                .whenComplete(
                                        (done, failure) -> position.session().close())
                        : released;
            });
            newest = handle;
            return handle;
        }

        private String notAcquiredWithin(Duration timeout) {
            return description() + " was not acquired within " + DurationText.of(timeout);
        }

        private LockNotAcquiredException notAcquired(Duration timeout) {
            String holders = Futures.awaitUninterruptibly(Objects.requireNonNull(acquisition)
                    .describeHolders()
                    .exceptionally(failure -> "the lock was taken, and its holders could not be read"));
            return new LockNotAcquiredException(
                    notAcquiredWithin(timeout) + " from " + identity.client().endpoints() + ": " + holders);
        }
    }

    /**
     * The locks that threads of this process have acquired with blocking calls. It detects a thread that would wait for
     * a lock that it holds itself. An owner is a list of the thread, the client and the name of the lock. Thread-safe.
     */
    private static final class HeldLocks {
        /** Shared by the whole process, because several {@link DistributedLock} objects may stand for the same lock. */
        private static final Map<List<?>, List<QueuePosition>> HELD = new ConcurrentHashMap<>();

        static boolean isHeld(List<?> owner) {
            return HELD.getOrDefault(owner, List.of()).stream()
                    .anyMatch(position -> !position.remaining().isZero());
        }

        /** Registers the lock as held by the thread, until it is removed or known to be lost. */
        static void add(List<?> owner, LockHandle handle) {
            QueuePosition position = handle.position();
            HELD.merge(
                    owner,
                    List.of(position),
                    (others, added) ->
                            Stream.concat(others.stream(), added.stream()).toList());
            detach(position.lost().thenRun(() -> remove(owner, position)));
            handle.whenFoundMissing(() -> remove(owner, position));
        }

        static void remove(List<?> owner, QueuePosition position) {
            HELD.computeIfPresent(owner, (key, positions) -> {
                List<QueuePosition> others =
                        positions.stream().filter(other -> other != position).toList();
                return others.isEmpty() ? null : others;
            });
        }
    }
}
