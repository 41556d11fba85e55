package dev.pharos.recipes.lock;

import dev.pharos.client.kv.Put;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.HeadPosition;
import dev.pharos.recipes.internal.contention.ReleasingFutures;
import dev.pharos.recipes.internal.contention.WaitLimit;
import dev.pharos.recipes.lock.DistributedLock.LockType;
import dev.pharos.recipes.session.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed counting semaphore. Permits belong to no thread, so one thread may hold several, and another may
 * release them.
 *
 * <p><b>Guarantee.</b> Permits are granted in the order of arrival, and never more than the semaphore has at that
 * moment. Each handle has its own fencing token and guard.
 *
 * <p><b>Limit.</b> As for {@link DistributedLock}: a program that lost its session may continue to work with permits
 * that others have by now. A request for more permits than exist waits until the semaphore is resized, and blocks those
 * after it.
 *
 * <p>{@code NAME/limit} holds the number of permits, {@code NAME/claims/} a key for each holder and waiter, whose value
 * starts with the number of its permits, and {@code NAME/queue/} a key for each waiter.
 *
 * <p>Thread-safe.
 */
// Nothing waits for the release of permits that a cancelled call has taken.
@SuppressWarnings("FutureReturnValueIgnored")
public final class DistributedSemaphore {
    private final Session session;
    private final SemaphoreKeys keys;

    private DistributedSemaphore(Session session, SemaphoreKeys keys) {
        this.session = session;
        this.keys = keys;
    }

    /**
     * The semaphore with this name.
     *
     * @param permits the number of permits if the semaphore is new; an existing one keeps its number
     */
    public static DistributedSemaphore of(Session session, String name, int permits) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of a semaphore must not be empty");
        }
        return new DistributedSemaphore(session, new SemaphoreKeys(name, notNegative(permits)));
    }

    /** Waits for one permit; see {@link DistributedLock#acquire}. */
    public LockHandle acquire(Duration timeout) throws InterruptedException {
        return asLock(1).acquire(timeout);
    }

    /** Waits for one permit; see {@link DistributedLock#tryAcquire(Duration)}. */
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        return asLock(1).tryAcquire(timeout);
    }

    /** Returns a lock that acquires this many permits, all of them or none. */
    public DistributedLock asLock(int number) {
        if (number < 1) {
            throw new IllegalArgumentException("the number of permits must be at least 1, not " + number);
        }
        return new DistributedLock(
                session, number + " of the permits of " + keys.name(), LockType.PERMITS, same -> new Permits(number));
    }

    /** The total number of permits, available or not. */
    public int totalPermits() {
        return session.client().kv().get(keys.limitKey()).map(keys::permits).orElse(keys.initialPermits());
    }

    /** Changes the total number of permits. Holders keep theirs; further permits are granted once there are enough. */
    public void resize(int permits) {
        session.client().kv().put(Put.of(keys.limitKey(), Integer.toString(notNegative(permits))));
    }

    private static int notNegative(int permits) {
        if (permits < 0) {
            throw new IllegalArgumentException("the number of permits must not be negative: " + permits);
        }
        return permits;
    }

    @Override
    public String toString() {
        return "DistributedSemaphore[" + keys.name() + "]";
    }

    /**
     * Acquires permits. Whether there are enough depends only on the earlier claims. The queue lets one waiter at a
     * time watch those claims.
     */
    private final class Permits implements Acquisition {
        private final int number;
        private final ContenderQueue queue = ContenderQueue.of(session, keys.name());

        Permits(int number) {
            this.number = number;
        }

        @Override
        public CompletableFuture<Optional<HeadPosition>> start(WaitLimit limit) {
            return ReleasingFutures.compose(
                    queue.waitingFor("queue")
                            .writing(keys.claimsPrefix(), keys.queuePrefix())
                            .advisory()
                            .enter(number + " " + HolderDescription.now(), limit),
                    position -> new PermitClaim(keys, number, position.orElseThrow(), limit).start(),
                    claimed -> claimed.ifPresent(HeadPosition::release));
        }

        @Override
        public CompletableFuture<String> describeHolders() {
            return queue.waitingFor("claims")
                    .contenders()
                    .thenApply(claims -> claims.isEmpty()
                            ? "no permits are held now; check that the semaphore has enough, and try again"
                            : claims.stream().mapToLong(keys::permits).sum()
                                    + " permits are held or requested, first by "
                                    + HolderDescription.describe(claims, session));
        }
    }
}
