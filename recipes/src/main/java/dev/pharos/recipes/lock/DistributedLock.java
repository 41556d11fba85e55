package dev.pharos.recipes.lock;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.TimedFutures;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.text.DurationText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A distributed lock (mutex). It isn't reentrant: a thread that holds it and waits for it again gets an
 * {@link IllegalStateException} at once, unless it uses {@link #reentrantFor}.
 *
 * <pre>{@code
 * try (LockHandle lock = DistributedLock.of(client, "locks/report").acquire(Duration.ofSeconds(30))) {
 *     lock.commit(Txn.of(Put.of("reports/today", "all is well")));
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> The cluster gives the lock to at most one holder at a time, in the order of arrival.
 * {@link LockHandle#commit} writes only while the lock is held. A program that gives up, dies or loses its session is
 * skipped, at the latest when its lease ends.
 *
 * <p><b>Limit.</b> A program that was paused or is partitioned may continue to work after another one has acquired the
 * lock. No lock service can prevent that. Only its writes can be rejected, by {@link LockHandle#commit} and
 * {@link LockHandle#fencingToken}. The lock protects as long as nobody deletes its keys by hand.
 *
 * <p><b>Threads.</b> Thread-safe. Threads that share one object exclude each other, just as programs do. A handle that
 * a blocking call returned belongs to the calling thread until it is closed, by any thread. A handle of
 * {@link #acquireAsync} belongs to no thread: use that to pass it to another thread. Asynchronous code that waits for a
 * lock that it holds itself isn't detected.
 *
 * <p>The keys are those of etcd's Go client and of {@code etcdctl lock}, which wait in the same queue. They are stored
 * under the name plus a slash. Don't store anything else there, not even other locks.
 */
// Nothing waits for the futures of some releases.
@SuppressWarnings("FutureReturnValueIgnored")
public final class DistributedLock {
    /** The TTL of sessions that a lock opens itself. */
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    private final Client client;
    private final String name;

    /** The TTL of the session. */
    private final Duration ttl;

    private final LockAcquisition acquisition;
    private final ReentrancyTracker owners = new ReentrancyTracker();

    /** The last handle that this object returned, for {@link #toString}. */
    private final AtomicReference<@Nullable LockHandle> newest = new AtomicReference<>();

    private DistributedLock(Client client, String name, Duration ttl, LockAcquisition acquisition) {
        this.client = client;
        this.name = name;
        this.ttl = ttl;
        this.acquisition = acquisition;
    }

    DistributedLock(Session session, String name, LockAcquisition acquisition) {
        this(session.client(), name, session.ttl(), acquisition);
    }

    /**
     * The lock with this name, for programs that use locks only now and then. Each call opens its own session, with a
     * TTL of 15 seconds, and closing the handle ends it. That costs two more requests than a shared session.
     */
    public static DistributedLock of(Client client, String name) {
        requireName(name);
        return new DistributedLock(
                client,
                name,
                DEFAULT_TTL,
                new OwnSessionAcquisition(client, DEFAULT_TTL, session -> queued(session, name)));
    }

    /**
     * The lock with this name. All programs that use the same cluster and name share it. The object is cheap and needs
     * no closing.
     *
     * @param session one per program is enough; use {@link Session#openRecovering} in a program that keeps running
     */
    public static DistributedLock of(Session session, String name) {
        requireName(name);
        return new DistributedLock(session, name, queued(session, name));
    }

    private static void requireName(String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of a lock must not be empty; use one such as locks/report");
        }
    }

    private static LockAcquisition queued(Session session, String name) {
        return new QueuedAcquisition(ContenderQueue.of(session, name), name, "held by");
    }

    /**
     * Waits for the lock.
     *
     * @throws LockNotAcquiredException after the timeout; the message names the holder
     * @throws SessionLostException if the session gets no lease within the timeout, loses it meanwhile, or has ended
     * @throws CallFailedException if the servers refuse, or none answers within the timeout
     * @throws IllegalStateException if this thread holds the lock already
     */
    public LockHandle acquire(Duration timeout) throws InterruptedException {
        AcquireCall call = AcquireCall.blocking();
        return await(timeout, call).orElseThrow(() -> new LockNotAcquiredException(obstacle(timeout, call)));
    }

    /**
     * Waits for the lock. Returns empty if others hold it until the timeout.
     *
     * @throws SessionLostException if the session gets no lease within the timeout, loses it meanwhile, or has ended
     * @throws CallFailedException if the servers refuse, or none answers within the timeout
     * @throws IllegalStateException if this thread holds the lock already
     */
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        if (timeout.isZero()) {
            return tryAcquire();
        }
        AcquireCall call = AcquireCall.blocking();
        Optional<LockHandle> handle = await(timeout, call);
        if (handle.isEmpty() && call.createRevision() == 0) {
            // Empty means that others hold the lock, so the cluster must be able to confirm it.
            obstacle(timeout, call);
        }
        return handle;
    }

    private Optional<LockHandle> await(Duration timeout, AcquireCall call) throws InterruptedException {
        return TimedFutures.await(timeout, () -> remember(acquisition.acquire(call)), LockHandle::closeAsync);
    }

    private String obstacle(Duration timeout, AcquireCall call) {
        String context = name + " was not acquired within " + DurationText.of(timeout);
        try {
            return context + " from " + client.endpoints() + ": " + call.describeObstacle();
        } catch (CallFailedException failure) {
            throw failure.withContext(context);
        } catch (SessionLostException lost) {
            throw lost.withContext(context);
        }
    }

    /**
     * Acquires the lock if nobody holds it or waits for it. Returns empty otherwise, also if this thread holds it.
     *
     * @throws SessionLostException if the session has no lease and gets none now
     * @throws CallFailedException if no server answers
     */
    public Optional<LockHandle> tryAcquire() {
        CompletableFuture<Optional<LockHandle>> acquired = acquisition.tryAcquire(AcquireCall.blocking());
        try {
            Optional<LockHandle> handle = Futures.await(acquired);
            handle.ifPresent(newest::set);
            return handle;
        } catch (CallFailedException failure) {
            acquired.thenAccept(handle -> handle.ifPresent(LockHandle::closeAsync));
            throw failure.withContext(name + " was not acquired");
        } catch (SessionLostException lost) {
            throw lost.withContext(name + " was not acquired");
        }
    }

    /** Asynchronous variant of {@link #tryAcquire()}. The handle belongs to no thread. */
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        CompletableFuture<Optional<LockHandle>> acquired = acquisition.tryAcquire(AcquireCall.asynchronous());
        acquired.thenAccept(handle -> handle.ifPresent(newest::set));
        return acquired;
    }

    /**
     * Asynchronous variant of {@link #acquire}. Cancel the future to give up; that leaves nothing behind. The handle
     * belongs to no thread.
     */
    public CompletableFuture<LockHandle> acquireAsync() {
        return remember(acquisition.acquire(AcquireCall.asynchronous()));
    }

    private CompletableFuture<LockHandle> remember(CompletableFuture<LockHandle> acquired) {
        acquired.thenAccept(newest::set);
        return acquired;
    }

    /**
     * Returns this lock, reentrant for an owner: while the owner holds the lock, it gets it again at once. Others get
     * it after all handles of the owner are closed. Owners are compared by {@code equals}, and only this object knows
     * them, so keep it. An owner can be a thread ({@code lock.reentrantFor(Thread.currentThread())}), or a request or
     * job that moves between threads; an owner does one thing at a time.
     */
    public DistributedLock reentrantFor(Object owner) {
        return new DistributedLock(client, name, ttl, new ReentrantAcquisition(acquisition, owners, owner));
    }

    /**
     * Returns this lock with a safety margin: handles count as lost this long before their lease ends. Requests that
     * were sent elsewhere while the lock was held safely have this time to arrive before another program can hold the
     * lock. A release passes the lock on at once.
     *
     * <p>Other programs need no setting, because they wait for the lease. There is no margin if the lease is revoked or
     * the key deleted, and none for work that neither checks {@link LockHandle#isHeldSafely} nor listens to
     * {@link LockHandle#lost}.
     *
     * @param margin at most half of the session's TTL, because leases are renewed every third of it
     */
    public DistributedLock withSafetyMargin(Duration margin) {
        if (margin.isNegative() || margin.multipliedBy(2).compareTo(ttl) > 0) {
            throw new IllegalArgumentException(
                    "the safety margin must be between 0 and half of the session's TTL of " + ttl + ", not " + margin);
        }
        return new DistributedLock(client, name, ttl, new SafetyMarginAcquisition(acquisition, margin));
    }

    /** Includes the name, and the fencing token while a handle of this object holds the lock. */
    @Override
    public String toString() {
        String state = Optional.ofNullable(newest.get())
                .filter(LockHandle::isHeldSafely)
                .map(handle -> "held with token " + handle.fencingToken())
                .orElse("not held");
        return "DistributedLock[" + name + ", " + state + "]";
    }
}
