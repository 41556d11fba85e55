package dev.pharos.recipes.internal.contention;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Get.SortField;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.QueueMembership;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
 * starts a {@link Contender}, which writes the keys of a {@link QueuePosition} and counts the older keys in the same
 * transaction, so an uncontended call needs one request. Otherwise a Pharos member waits for the contender's turn, or
 * the contender watches its predecessor and then reads the queue again, because the predecessor may only have given up.
 *
 * <pre>
 *   enter --key written--&gt; waits for its predecessor --it is gone--&gt; QueuePosition --release--&gt; gone
 *     |                       |
 *     +-----------------------+--cancelled, failed, session lost--&gt; deletes its key --&gt; gone
 * </pre>
 *
 * <p>Create revisions only grow, so no other contender can overtake the first. A key that is left behind would block
 * all contenders, so keys are bound to the session's lease, written through a {@link WriteFence}, and deleted with
 * retries. A waiting contender uses no thread; only {@link WaitLimit} blocks.
 *
 * <p>Immutable and thread-safe.
 */
public final class ContenderQueue {
    /** A process may have several contenders with the same lease; the number keeps their keys apart. */
    private static final AtomicLong LAST_NUMBER = new AtomicLong();

    private static final List<Bytes> DIRECT_KEYS = List.of(Bytes.EMPTY);
    private static final List<Bytes> LOCK_KEYS = List.of(Bytes.EMPTY, Bytes.fromUtf8("read"), Bytes.fromUtf8("write"));

    private final Session session;
    private final QueueMembership membership;
    private final List<String> keyPrefixes;
    private final String fencePrefix;
    private final boolean isAdvisory;

    private ContenderQueue(
            Session session,
            QueueMembership membership,
            List<String> keyPrefixes,
            String fencePrefix,
            boolean isAdvisory) {
        this.session = session;
        this.membership = membership;
        this.keyPrefixes = keyPrefixes;
        this.fencePrefix = fencePrefix;
        this.isAdvisory = isAdvisory;
    }

    /** The queue with this name. Its keys are {@code NAME/LEASE.NUMBER}, the lease in hexadecimal digits. */
    public static ContenderQueue of(Session session, String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name must not be empty");
        }
        // A fence key under the name itself would block etcd's own clients.
        String siblingPrefix = name + ".fence/";
        return new ContenderQueue(
                session,
                new QueueMembership(Bytes.fromUtf8(name), DIRECT_KEYS),
                List.of(name + "/"),
                siblingPrefix,
                false);
    }

    /** Returns a queue whose contenders write one key under each of these prefixes, all at one revision. */
    public ContenderQueue writing(String... prefixes) {
        return new ContenderQueue(session, membership, List.of(prefixes), fencePrefix, isAdvisory);
    }

    /** Returns a queue whose contenders wait for the keys under {@code NAME/PART/}, instead of under {@code NAME/}. */
    public ContenderQueue waitingFor(String part) {
        QueueMembership others = new QueueMembership(prefix().concat(Bytes.fromUtf8(part)), DIRECT_KEYS);
        return new ContenderQueue(session, others, keyPrefixes, fencePrefix, isAdvisory);
    }

    /** Returns a queue whose contenders also wait for the readers and writers of the lock with the same name. */
    public ContenderQueue exclusive() {
        QueueMembership all = new QueueMembership(membership.name(), LOCK_KEYS);
        return new ContenderQueue(session, all, keyPrefixes, fencePrefix, isAdvisory);
    }

    /**
     * Returns a queue that only orders the waiting. A contender whose {@link WaitLimit} is reached gets its position
     * although it isn't first, and the caller decides whether it may proceed.
     */
    public ContenderQueue advisory() {
        return new ContenderQueue(session, membership, keyPrefixes, fencePrefix, true);
    }

    /** Enters the queue and waits indefinitely; see {@link #enter(String, WaitLimit)}. */
    public CompletableFuture<QueuePosition> enter(String value) {
        return ReleasingFutures.map(
                enter(value, WaitLimit.none()), Optional::orElseThrow, unwanted -> detach(unwanted.release()));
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
        whenDone(lease, (granted, failure) -> {
            if (failure != null) {
                result.completeExceptionally(SessionLostException.causeOf(failure));
            } else if (!result.isDone()) {
                new Contender(this, newPosition(granted), limit, result).start(value, lost -> {
                    if (mayRestart && !session.isEnded()) {
                        enter(value, limit, result, false);
                    } else {
                        result.completeExceptionally(lost);
                    }
                });
            }
        });
    }

    private QueuePosition newPosition(KeepAliveLease lease) {
        String name = Long.toHexString(lease.id()) + "." + LAST_NUMBER.incrementAndGet();
        List<String> keys = new ArrayList<>(keyPrefixes.size());
        keyPrefixes.forEach(prefix -> keys.add(prefix + name));
        return QueuePosition.create(session, lease, keys, session.newFence(fencePrefix));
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

    public Session session() {
        return session;
    }

    boolean isAdvisory() {
        return isAdvisory;
    }

    CompletableFuture<?> awaitTurn(String key, long createRevision) {
        return session.client().awaitTurn(membership, key, createRevision);
    }

    Compare isEmpty() {
        return Compare.absent(prefix()).forAll(KeyRange.prefix(prefix()));
    }

    Get count() {
        return Get.prefix(prefix()).countOnly();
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
