package dev.pharos.recipes.lock;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.recipes.internal.contention.FirstMatchingEvent;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.internal.contention.ReleasingFutures;
import dev.pharos.recipes.internal.contention.WaitLimit;
import dev.pharos.recipes.lock.DistributedLock.LockType;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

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
        return new DistributedLock(
                session,
                "semaphore " + name + " (permits: " + number + ")",
                LockType.PERMITS,
                same -> new Permits(number));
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

    /**
     * Acquires permits. Whether there are enough depends only on the earlier claims. The queue lets one waiter at a
     * time watch those claims.
     */
    private final class Permits implements Acquisition {
        private final int number;
        private final ContenderQueue queue = ContenderQueue.of(session, name);

        Permits(int number) {
            this.number = number;
        }

        @Override
        public CompletableFuture<Optional<QueuePosition>> start(WaitLimit limit) {
            return ReleasingFutures.compose(
                    queue.waitingFor("queue")
                            .writing(claimsPrefix, name + "/queue/")
                            .advisory()
                            .enter(number + " " + HolderDescription.now(), limit),
                    position -> new PermitClaim(number, position.orElseThrow(), limit).start(),
                    claimed -> claimed.ifPresent(unwanted -> detach(unwanted.release())));
        }

        @Override
        public CompletableFuture<String> describeHolders() {
            return queue.waitingFor("claims")
                    .contenders()
                    .thenApply(claims -> claims.isEmpty()
                            ? "no permits are held now; check that the semaphore has enough permits, and try again"
                            : claims.stream()
                                            .mapToLong(DistributedSemaphore::permitsOf)
                                            .sum()
                                    + " permits are held or requested, first by "
                                    + HolderDescription.describe(claims, session));
        }
    }

    /** The number of permits at the start of the value. */
    private static int permitsOf(KeyValue pair) {
        String value = pair.value().toUtf8();
        int end = value.indexOf(' ');
        try {
            return Integer.parseInt(end < 0 ? value : value.substring(0, end));
        } catch (NumberFormatException wrong) {
            throw new IllegalStateException(
                    "the key " + pair.key() + " does not contain a number of permits: " + value, wrong);
        }
    }

    /**
     * Takes semaphore permits for a contender. The permits of all earlier claims count as used, whether they are
     * granted or not. Earlier claims can only disappear, so once there are enough permits, they stay free until this
     * contender takes them. One step is under way at a time.
     */
    private final class PermitClaim {
        private final int permits;
        private final QueuePosition position;
        private final WaitLimit limit;
        private final CompletableFuture<Optional<QueuePosition>> result = new CompletableFuture<>();

        PermitClaim(int permits, QueuePosition position, WaitLimit limit) {
            this.permits = permits;
            this.position = position;
            this.limit = limit;
        }

        /** Completes with empty if there aren't enough permits when the limit is reached. */
        CompletableFuture<Optional<QueuePosition>> start() {
            whenDone(result, (handle, failure) -> {
                if (failure != null) {
                    detach(position.release());
                }
            });
            detach(position.lost().thenRun(() -> result.completeExceptionally(position.lossException())));
            checkPermits();
            return result;
        }

        private void commit(Txn txn, Consumer<TxnResult> next) {
            whenDone(
                    position.commitWithRetries(txn, () -> !limit.isReached() && !result.isDone()),
                    (response, failure) -> {
                        try {
                            if (failure != null) {
                                result.completeExceptionally(failure);
                            } else if (!result.isDone()) {
                                next.accept(response);
                            }
                        } catch (IllegalStateException unreadable) {
                            result.completeExceptionally(unreadable);
                        }
                    });
        }

        private void checkPermits() {
            boolean isLastCheck = limit.isReached();
            Txn txn = Txn.of(
                    Get.key(position.key()),
                    Get.key(limitKey),
                    Get.prefix(claimsPrefix).createdBetween(0, position.revision() - 1));
            commit(txn, response -> evaluate(response, isLastCheck));
        }

        private void evaluate(TxnResult response, boolean isLastCheck) {
            Optional<KeyValue> total = response.get(1).first();
            long used = response.get(2).keyValues().stream()
                    .mapToLong(DistributedSemaphore::permitsOf)
                    .sum();
            if (response.get(0).first().isEmpty()) {
                result.completeExceptionally(new SessionLostException("another client deleted the key " + position.key()
                        + " while this caller was waiting for permits"));
            } else if (total.isEmpty()) {
                Put first = Put.of(limitKey, Integer.toString(initialPermits));
                commit(Txn.when(Compare.absent(limitKey)).then(first), done -> checkPermits());
            } else if (used + permits <= permitsOf(total.get())) {
                take(total.get());
            } else if (isLastCheck) {
                detach(position.leave().thenRun(() -> result.complete(Optional.empty())));
            } else {
                await(response);
            }
        }

        private void take(KeyValue total) {
            String queueKey = position.keys().get(1);
            Txn take = Txn.when(position.guard(), Compare.unchanged(total)).then(Delete.key(queueKey));
            commit(take, response -> {
                if (response.succeeded()) {
                    result.complete(Optional.of(position));
                } else {
                    checkPermits();
                }
            });
        }

        private void await(TxnResult response) {
            // The claims and the limit are adjacent, so one range has them without the queue.
            KeyRange range = KeyRange.from(
                    Bytes.fromUtf8(claimsPrefix), Bytes.fromUtf8(limitKey).successor());
            WatchOptions options = WatchOptions.range(range).fromRevision(response.revision() + 1);
            CompletableFuture<Void> event = FirstMatchingEvent.await(session.client(), options, this::mayFreePermits);
            whenDone(result, (handle, failure) -> event.cancel(false));
            limit.whenReached(() -> event.cancel(false));
            whenDone(event, (nothing, failure) -> {
                if (failure == null || (event.isCancelled() && !result.isDone())) {
                    checkPermits();
                } else {
                    result.completeExceptionally(failure);
                }
            });
        }

        private boolean mayFreePermits(WatchEvent event) {
            return event.isDelete() || event.keyValue().key().toUtf8().equals(limitKey);
        }
    }
}
