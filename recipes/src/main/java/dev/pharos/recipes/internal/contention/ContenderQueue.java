package dev.pharos.recipes.internal.contention;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Get.SortField;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Fair queue of contenders: keys under a prefix, ordered by create revision. Each contender watches only its direct
 * predecessor, so a deletion wakes one contender.
 *
 * <p>Every key under the prefix takes part, whoever wrote it and whatever its value: locks and elections of etcd's Go
 * client and of {@code etcdctl} wait in the same queue. A name must therefore not be another name plus a slash and
 * more: a contender in queue {@code a/b} would also be one in queue {@code a}.
 *
 * <p>Immutable and thread-safe.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ContenderQueue {
    /** For reading the predecessors after the caller's own timeout. */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(1);

    /** The maximum number of predecessors that a message counts. */
    private static final int MAX_PREDECESSORS = 1_000;

    /** A program may have several contenders with the same lease; the number keeps their keys apart. */
    private static final AtomicLong LAST_NUMBER = new AtomicLong();

    private final Session session;
    private final String waitPrefix;
    private final List<String> keyPrefixes;

    private ContenderQueue(Session session, String waitPrefix, List<String> keyPrefixes) {
        this.session = session;
        this.waitPrefix = waitPrefix;
        this.keyPrefixes = keyPrefixes;
    }

    /** The queue with this name. Its keys are {@code NAME/LEASE.NUMBER}, the lease in hexadecimal digits. */
    public static ContenderQueue of(Session session, String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name must not be empty");
        }
        return ofPrefixes(session, name + "/", name + "/");
    }

    /**
     * A queue whose contenders wait only for some of the others.
     *
     * @param waitPrefix contenders wait for older keys with this prefix, which ends with a slash
     * @param keyPrefixes a contender writes one key with each of these prefixes, all at one revision
     */
    public static ContenderQueue ofPrefixes(Session session, String waitPrefix, String... keyPrefixes) {
        if (!waitPrefix.endsWith("/")) {
            throw new IllegalArgumentException("the prefix of a queue must end with a slash: " + waitPrefix);
        }
        return new ContenderQueue(session, waitPrefix, List.of(keyPrefixes));
    }

    /**
     * Enters at the end of the queue. The future completes when this contender is first. It fails with
     * {@link SessionLostException} if the session's lease is lost or the key is deleted meanwhile. After a failure or a
     * cancellation the key is deleted, at the latest when the lease ends. If the session has no lease, this waits for
     * one; if the cluster doesn't answer, it retries as long as the lease lives.
     *
     * @param value value of the keys, for humans; it has no meaning here
     */
    public CompletableFuture<HeadPosition> enter(String value) {
        return enter(value, createRevision -> {});
    }

    /**
     * Enters at the end of the queue, like {@link #enter(String)}.
     *
     * @param entered called with the create revision of the contender's keys, before the future completes
     */
    public CompletableFuture<HeadPosition> enter(String value, LongConsumer entered) {
        return enter(value, entered, false);
    }

    /**
     * Like {@link #enter(String, LongConsumer)}, for a caller whose thread waits. To save a hand-over between threads,
     * {@code entered} and the future's dependents may run on the network thread, and must not block.
     */
    public CompletableFuture<HeadPosition> enterAndWake(String value, LongConsumer entered) {
        return enter(value, entered, true);
    }

    private CompletableFuture<HeadPosition> enter(String value, LongConsumer entered, boolean isDirect) {
        CompletableFuture<HeadPosition> result = new CompletableFuture<>();
        CompletableFuture<KeepAliveLease> lease = session.leaseAsync();
        result.whenComplete((position, failure) -> lease.cancel(false));
        lease.whenComplete((granted, failure) -> {
            if (result.isDone()) {
                return;
            }
            if (failure == null) {
                new Contender(this, newKeys(granted), result, isDirect).enter(value, entered);
            } else {
                result.completeExceptionally(SessionLostException.causeOf(failure));
            }
        });
        return result;
    }

    /**
     * Enters only if there is no contender to wait for. Asks the cluster once. If the session has no lease, this waits
     * only for the lease request in flight. After a failure or a cancellation the key is deleted, too.
     */
    public CompletableFuture<Optional<HeadPosition>> tryEnter(String value) {
        CompletableFuture<Optional<HeadPosition>> result = new CompletableFuture<>();
        session.tryLeaseAsync().whenComplete((lease, failure) -> {
            if (failure != null) {
                result.completeExceptionally(SessionLostException.causeOf(failure));
            } else if (!result.isDone()) {
                tryEnter(newKeys(lease), value, result);
            }
        });
        return result;
    }

    private void tryEnter(ContenderKeys keys, String value, CompletableFuture<Optional<HeadPosition>> result) {
        Bytes prefix = Bytes.fromUtf8(waitPrefix);
        Compare isEmpty = Compare.createRevision(prefix, Operator.EQUAL, 0).forAll(KeyRange.prefix(prefix));
        session.client()
                .dispatcher()
                .dispatch(keys.send(Txn.when(isEmpty).then(keys.puts(value))))
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        keys.release();
                        result.completeExceptionally(CompletionCause.of(failure));
                    } else if (!response.succeeded()) {
                        keys.discard();
                        result.complete(Optional.empty());
                    } else if (!result.complete(Optional.of(new HeadPosition(keys, response.revision())))) {
                        keys.release();
                    }
                });
    }

    private ContenderKeys newKeys(KeepAliveLease lease) {
        String name = Long.toHexString(lease.id()) + "." + LAST_NUMBER.incrementAndGet();
        String[] keys = new String[keyPrefixes.size()];
        Arrays.setAll(keys, index -> keyPrefixes.get(index) + name);
        return ContenderKeys.create(session, lease, List.of(keys));
    }

    /** The first contender. */
    public CompletableFuture<Optional<KeyValue>> first() {
        return session.client()
                .kv()
                .async()
                .get(Get.prefix(waitPrefix)
                        .ascendingBy(SortField.CREATE_REVISION)
                        .limit(1))
                .thenApply(response -> response.first());
    }

    /**
     * The contenders that a contender waits for, in order; for messages. Blocks for at most a second.
     *
     * @param createRevision the create revision of the contender's keys; 0 if they weren't written
     * @throws SessionLostException if they weren't written because the session has no lease
     * @throws CallFailedException if no server answers
     */
    public List<KeyValue> predecessors(long createRevision) {
        if (createRevision == 0 && session.requestFailure().isPresent()) {
            throw session.requestFailure().get().rethrown();
        }
        Get request = Get.prefix(waitPrefix)
                .ascendingBy(SortField.CREATE_REVISION)
                .createdBetween(0, Math.max(0, createRevision - 1));
        return session.client()
                .kv()
                .withTimeout(CHECK_TIMEOUT)
                .get(request.limit(MAX_PREDECESSORS))
                .keyValues();
    }

    /** Contenders wait for older keys with this prefix. */
    public String waitPrefix() {
        return waitPrefix;
    }

    public Session session() {
        return session;
    }

    /** The prefix without its slash. */
    String name() {
        return waitPrefix.substring(0, waitPrefix.length() - 1);
    }

    Get count() {
        return Get.prefix(waitPrefix).countOnly();
    }

    /** Reads the last contender. */
    Get getLast() {
        return Get.prefix(waitPrefix).descendingBy(SortField.CREATE_REVISION).limit(1);
    }
}
