package dev.pharos.recipes.internal.contention;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.InternalClients;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Get.SortField;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.QueueMembership;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Fair queue of contenders: keys under a prefix, ordered by create revision. Each contender watches only its direct
 * predecessor, so a deletion wakes one contender.
 *
 * <p>Every key directly under the prefix takes part, whoever wrote it and whatever its value: locks and elections of
 * etcd's Go client and of {@code etcdctl} wait in the same queue. Keys with a further slash belong to other queues, so
 * {@code a} and {@code a/b} are independent. The Go client also waits for those keys, which delays it but is safe.
 *
 * <p><b>Design.</b> The store has all state, and this object only describes the keys. Each call of {@link #enter}
 * starts a {@link QueuePosition}, which writes its keys and counts the older keys in the same transaction, so an
 * uncontended call needs one request. Create revisions only grow, so no contender can overtake the first. A waiting
 * contender uses no thread; only {@link WaitLimit} blocks.
 *
 * @param membership the keys that contenders wait for
 * @param keyPrefixes a contender writes one key under each, all at one revision
 * @param safetyMargin a position is lost this long before its lease expires
 */
public record ContenderQueue(
        Session session,
        String name,
        Kind kind,
        QueueMembership membership,
        List<String> keyPrefixes,
        Optional<Admission> admission,
        Duration safetyMargin) {
    /** A process may have several contenders with the same lease; the number keeps their keys apart. */
    private static final AtomicLong LAST_NUMBER = new AtomicLong();

    /** What the positions stand for. */
    public enum Kind {
        LOCK,
        ELECTION,
        /** A recipe orders its own work with the queue. */
        INTERNAL
    }

    /** A further condition for holding a position, such as free permits. */
    public interface Admission {
        /** Completes with empty if the position is admitted. Called when it is first, or has reached its limit. */
        CompletableFuture<Optional<QueuePosition.Blocker>> tryAdmit(QueuePosition position);
    }

    /** Returns the queue with this name. Its keys are {@code NAME/LEASE.NUMBER}, the lease in hexadecimal digits. */
    public static ContenderQueue of(Session session, String name, Kind kind) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name must not be empty");
        }
        return new ContenderQueue(
                session,
                name,
                kind,
                new QueueMembership(Bytes.fromUtf8(name), List.of(Bytes.EMPTY)),
                List.of(name + "/"),
                Optional.empty(),
                Duration.ZERO);
    }

    public static ContenderQueue of(Session session, String name) {
        return of(session, name, Kind.INTERNAL);
    }

    public ContenderQueue writing(String... prefixes) {
        return new ContenderQueue(session, name, kind, membership, List.of(prefixes), admission, safetyMargin);
    }

    /**
     * Returns a queue whose contenders wait for the keys under {@code ROOT/}, and those under each {@code ROOT/PART/}.
     */
    public ContenderQueue waitingFor(String root, String... parts) {
        List<Bytes> all = new ArrayList<>(List.of(Bytes.EMPTY));
        for (String part : parts) {
            all.add(Bytes.fromUtf8(part));
        }
        return new ContenderQueue(
                session,
                name,
                kind,
                new QueueMembership(Bytes.fromUtf8(root), all),
                keyPrefixes,
                admission,
                safetyMargin);
    }

    public ContenderQueue withAdmission(Admission rule) {
        return new ContenderQueue(session, name, kind, membership, keyPrefixes, Optional.of(rule), safetyMargin);
    }

    /** The margin may be at most half of the session's TTL, because leases are renewed every third of it. */
    public ContenderQueue withSafetyMargin(Duration margin) {
        if (margin.isNegative() || margin.multipliedBy(2).compareTo(session.ttl()) > 0) {
            throw new IllegalArgumentException("the safety margin must be between 0 and half of the session's TTL of "
                    + session.ttl() + ", not " + margin);
        }
        return new ContenderQueue(session, name, kind, membership, keyPrefixes, admission, margin);
    }

    /** Enters the queue and waits indefinitely; see {@link #enter(String, WaitLimit)}. */
    public CompletableFuture<QueuePosition> enter(String value) {
        return enter(value, () -> {});
    }

    /** Like {@link #enter(String)}; see {@link WaitLimit#onEntered}. */
    public CompletableFuture<QueuePosition> enter(String value, Runnable onEntered) {
        return ReleasingFutures.map(
                enter(value, WaitLimit.none().onEntered(onEntered)),
                Optional::orElseThrow,
                unwanted -> detach(unwanted.release()));
    }

    /**
     * Enters at the end of the queue. The future completes when this contender is first, or with empty if others are
     * still before it when the limit is reached. It fails with {@link SessionLostException} if the session's lease is
     * lost or the key is deleted meanwhile. Until the limit is reached, this waits for a lease and retries requests.
     * Unless the result is a position, the keys are deleted, at the latest when the lease ends.
     *
     * @param value value of the keys, for humans; it has no meaning here
     */
    public CompletableFuture<Optional<QueuePosition>> enter(String value, WaitLimit limit) {
        CompletableFuture<Optional<QueuePosition>> result = new CompletableFuture<>();
        enter(value, limit, result, true);
        return result;
    }

    /** @param mayRestart whether to try the next lease if the current one turns out to be lost */
    private void enter(
            String value, WaitLimit limit, CompletableFuture<Optional<QueuePosition>> result, boolean mayRestart) {
        Executor executor = limit.thread().isPresent()
                ? Runnable::run
                : InternalClients.dispatcher(session.client()).serialExecutor();
        CompletableFuture<Void> gate = SessionPositions.of(session).gate(kind, limit);
        if (!gate.isDone()) {
            detach(gate.thenRun(() -> enter(value, limit, result, mayRestart)));
            return;
        }
        whenDone(awaitLease(limit, result), (lease, noLease) -> {
            if (noLease != null) {
                result.completeExceptionally(InternalSessions.causeOf(noLease));
            } else if (!result.isDone()) {
                String id = Long.toHexString(lease.id()) + "." + LAST_NUMBER.incrementAndGet();
                QueuePosition position = new QueuePosition(
                        this,
                        lease,
                        keyPrefixes.stream().map(prefix -> prefix + id).toList(),
                        limit);
                CompletableFuture<Optional<QueuePosition>> turn = position.enter(value);
                whenDone(result, (held, failure) -> {
                    if (failure != null) {
                        turn.cancel(false);
                        detach(position.release());
                    }
                });
                whenDone(
                        turn,
                        (held, failure) -> {
                            if (failure == null) {
                                result.complete(held);
                            } else if (failure instanceof SessionPositions.EvictedException
                                    || (failure instanceof SessionLostException
                                            && position.revision() == 0
                                            && mayRestart
                                            && !session.isEnded())) {
                                enter(value, limit, result, false);
                            } else {
                                result.completeExceptionally(failure);
                            }
                        },
                        executor);
            }
        });
    }

    private CompletableFuture<KeepAliveLease> awaitLease(WaitLimit limit, CompletableFuture<?> result) {
        CompletableFuture<KeepAliveLease> lease = session.leaseAsync();
        if (!lease.isDone()) {
            whenDone(result, (position, failure) -> lease.cancel(false));
            Runnable stopWaiting = () -> session.tryLeaseAsync().exceptionally(failure -> {
                lease.completeExceptionally(failure);
                return null;
            });
            limit.whenReached(stopWaiting);
            if (limit.blocksIndefinitely()) {
                // With a lease, an outage would also end the wait after one TTL.
                CompletableFuture.delayedExecutor(session.ttl().toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                        .execute(stopWaiting);
            }
        }
        return lease;
    }

    /** The first contender. */
    public CompletableFuture<Optional<KeyValue>> first() {
        return session.client().kv().async().get(getAll().limit(1)).thenCompose(response -> {
            Optional<KeyValue> first = response.first().filter(this::contains);
            return first.isEmpty() && response.hasMore()
                    ? contenders().thenApply(all -> all.stream().findFirst())
                    : CompletableFuture.completedFuture(first);
        });
    }

    /** All contenders, in the order of their arrival. */
    public CompletableFuture<List<KeyValue>> contenders() {
        return session.client()
                .kv()
                .async()
                .get(getAll())
                .thenApply(response ->
                        response.keyValues().stream().filter(this::contains).toList());
    }

    /** Whether a key under the {@link #prefix} is a contender of this queue. */
    public boolean contains(KeyValue key) {
        return membership.contains(key.key());
    }

    /** The prefix of all keys that contenders wait for. */
    public Bytes prefix() {
        return membership.prefix();
    }

    Compare isEmpty() {
        return Compare.absent(prefix()).forAll(KeyRange.prefix(prefix()));
    }

    /**
     * Reads what an entry needs to know about the older keys. Readers do not wait for each other, so they are counted.
     */
    Operation[] readOlder() {
        Get all = InternalClients.recipeRpc(session.client()).supportsExtensions()
                ? Get.prefix(prefix()).countOnly()
                : getLast();
        return isShared() ? new Operation[] {all, Get.prefix(keyPrefixes.get(0)).countOnly()} : new Operation[] {all};
    }

    long countOlder(TxnResult entry) {
        return entry.get(0).count() - (isShared() ? entry.get(1).count() : 0);
    }

    private boolean isShared() {
        return keyPrefixes.size() == 1 && !membership.contains(Bytes.fromUtf8(keyPrefixes.get(0)));
    }

    private Get getAll() {
        return Get.prefix(prefix()).ascendingBy(SortField.CREATE_REVISION);
    }

    Get getAllInReverse() {
        return Get.prefix(prefix()).descendingBy(SortField.CREATE_REVISION).keysOnly();
    }

    Get getLast() {
        return getAllInReverse().limit(1);
    }

    /** The last contender among keys that were read in reverse order. */
    Optional<KeyValue> lastContender(GetResult keys) {
        return keys.keyValues().stream().filter(this::contains).findFirst();
    }
}
