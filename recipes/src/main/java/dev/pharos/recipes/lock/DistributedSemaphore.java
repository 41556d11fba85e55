package dev.pharos.recipes.lock;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.recipes.InvalidValueException;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.internal.contention.QueuePosition.Blocker;
import dev.pharos.recipes.lock.DistributedLock.LockType;
import dev.pharos.recipes.session.Session;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A distributed counting semaphore. Permits belong to no thread, so one thread may hold several permits, and another
 * thread may release them.
 *
 * <p><b>Guarantee.</b> Permits are granted in the order of arrival, and a grant never exceeds the total that the
 * semaphore has at that moment. Each handle has its own fencing token and guard.
 *
 * <p><b>Limit.</b> As with {@link DistributedLock}, a process that has lost its session may continue to work after its
 * permits were granted to another process. A request for more than the total number of permits waits until the
 * semaphore is resized, and blocks all later requests.
 *
 * <p>The key {@code NAME/limit} stores the number of permits. Each holder and each waiter has a key under
 * {@code NAME/claims/}, whose value starts with the number of its permits. Each waiter also has a key under
 * {@code NAME/queue/}.
 *
 * <p>This class is thread-safe.
 */
public final class DistributedSemaphore {
    private final Session session;
    private final String name;
    private final String limitKey;
    private final String claimsPrefix;

    /** The number of permits while the key with the limit doesn't exist. */
    private final int initialPermits;

    private DistributedSemaphore(Session session, String name, int initialPermits) {
        this.session = session;
        this.name = name;
        this.limitKey = name + "/limit";
        this.claimsPrefix = name + "/claims/";
        this.initialPermits = initialPermits;
    }

    /**
     * Returns the semaphore with this name.
     *
     * @param permits the number of permits for a new semaphore. An existing semaphore keeps its number
     */
    public static DistributedSemaphore of(Session session, String name, int permits) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of a semaphore must not be empty");
        }
        return new DistributedSemaphore(session, name, notNegative(permits));
    }

    /** Waits for one permit; see {@link DistributedLock#acquire}. */
    public LockHandle acquire(Duration timeout) throws InterruptedException {
        return asLock(1).acquire(timeout);
    }

    /** Waits for one permit; see {@link DistributedLock#tryAcquire(Duration)}. */
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        return asLock(1).tryAcquire(timeout);
    }

    /** Returns a lock that acquires the given number of permits atomically: either all of them or none. */
    public DistributedLock asLock(int number) {
        if (number < 1) {
            throw new IllegalArgumentException("the number of permits must be at least 1, not " + number);
        }
        ContenderQueue queue = ContenderQueue.of(session, name, ContenderQueue.Kind.LOCK)
                .waitingFor(name + "/queue")
                .writing(claimsPrefix, name + "/queue/")
                .withAdmission(position -> tryTake(number, position));
        return new DistributedLock(queue, LockType.PERMITS, number);
    }

    /** Returns the total number of permits, including the permits that are in use. */
    public int totalPermits() {
        return session.client()
                .kv()
                .get(limitKey)
                .map(DistributedSemaphore::permitsOf)
                .orElse(initialPermits);
    }

    /**
     * Changes the total number of permits. Current holders keep their permits, and further permits are granted only
     * when enough are available.
     */
    public void resize(int permits) {
        session.client().kv().put(Put.of(limitKey, Integer.toString(notNegative(permits))));
    }

    private static int notNegative(int permits) {
        if (permits < 0) {
            throw new IllegalArgumentException("the number of permits must not be negative: " + permits);
        }
        return permits;
    }

    @Override
    public String toString() {
        return "DistributedSemaphore[" + name + "]";
    }

    static CompletableFuture<String> describeHolders(ContenderQueue queue) {
        return queue.waitingFor(queue.name() + "/claims")
                .contenders()
                .thenApply(claims -> claims.isEmpty()
                        ? "no permits are held now; check that the semaphore has enough permits, and try again"
                        : permitsOf(claims) + " permits are held or requested, first by "
                                + HolderDescription.describe(claims, queue.session()));
    }

    private static long permitsOf(List<KeyValue> claims) {
        return claims.stream().mapToLong(DistributedSemaphore::permitsOf).sum();
    }

    /** The number of permits at the start of the value. */
    private static int permitsOf(KeyValue pair) {
        String value = pair.value().toUtf8();
        int end = value.indexOf(' ');
        try {
            return Integer.parseInt(end < 0 ? value : value.substring(0, end));
        } catch (NumberFormatException wrong) {
            throw new InvalidValueException(
                    "the key " + pair.key() + " does not contain a number of permits: " + value, wrong);
        }
    }

    /**
     * Takes semaphore permits for a contender. The permits of all earlier claims count as used, whether they are
     * granted or not. Earlier claims can only disappear, so once there are enough permits, they stay free until this
     * contender takes them. The queue lets one waiter at a time watch those claims.
     */
    private CompletableFuture<Optional<Blocker>> tryTake(int permits, QueuePosition position) {
        Txn read = Txn.of(
                Get.key(position.key()),
                Get.key(limitKey),
                Get.prefix(claimsPrefix).createdBetween(0, position.revision() - 1));
        return position.send(read).thenCompose(response -> {
            position.requireOwnKey(response.get(0));
            Optional<KeyValue> total = response.get(1).first();
            if (total.isEmpty()) {
                return position.send(Txn.when(Compare.absent(limitKey))
                                .then(Put.of(limitKey, Integer.toString(initialPermits))))
                        .thenCompose(created -> tryTake(permits, position));
            }
            if (permitsOf(response.get(2).keyValues()) + permits > permitsOf(total.get())) {
                return CompletableFuture.completedFuture(Optional.of(changeAfter(response.revision())));
            }
            return position.send(Txn.when(position.guard(), Compare.unchanged(total.get()))
                            .then(Delete.key(position.keys().get(1))))
                    .thenCompose(taken -> taken.succeeded()
                            ? CompletableFuture.completedFuture(Optional.empty())
                            : tryTake(permits, position));
        });
    }

    /** The claims and the limit are adjacent, so one range has them without the queue. */
    private Blocker changeAfter(long revision) {
        KeyRange range = KeyRange.from(
                Bytes.fromUtf8(claimsPrefix), Bytes.fromUtf8(limitKey).successor());
        return new Blocker(
                WatchOptions.range(range).fromRevision(revision + 1),
                event -> event.isDelete() || event.key().toUtf8().equals(limitKey));
    }
}
