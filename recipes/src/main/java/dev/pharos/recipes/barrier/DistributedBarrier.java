package dev.pharos.recipes.barrier;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.recipes.atomic.DistributedAtomicValue;
import dev.pharos.recipes.atomic.VersionedValue;
import dev.pharos.recipes.internal.retry.RetryingCommitter;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.internal.CompletionCause;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * A distributed barrier: programs wait at it while it is held. It works like Apache Curator's recipe of the same name.
 * To start together with a number of others, use a {@link DistributedDoubleBarrier}.
 *
 * <pre>{@code
 * DistributedBarrier.of(client, "app/migration").hold(session);        // one program, before it starts its work
 * DistributedBarrier.of(client, "app/migration").await(ONE_MINUTE);    // all others
 * }</pre>
 *
 * <p><b>Guarantee.</b> A waiting program continues after the barrier was released, even if it is held again right away.
 *
 * <p><b>Limits.</b> Nobody owns the barrier: any program may release it, and holding it again does nothing. If the
 * program that held it dies, it stays held, unless it was bound to a session.
 *
 * <p>The barrier is held while its key exists, as with etcd's Go client. Thread-safe.
 */
public final class DistributedBarrier {
    /** Beside the idempotency tokens, because every program that changes values may write there. */
    private static final String REFUSAL_PREFIX = "pharos/receipt/refused/";

    /** Far longer than a write takes, even through a server that was paused. */
    private static final Duration MAX_FLIGHT_TIME = Duration.ofMinutes(10);

    private final Client client;
    private final RetryingCommitter committer;
    private final String key;
    private final DistributedAtomicValue<String> holder;

    private DistributedBarrier(Client client, String key) {
        this.client = client;
        this.committer = new RetryingCommitter(client);
        this.key = key;
        this.holder = DistributedAtomicValue.ofString(client, key);
    }

    public static DistributedBarrier of(Client client, String key) {
        return new DistributedBarrier(client, key);
    }

    /** Holds the barrier until somebody releases it. */
    public void hold() {
        hold(Put.of(key, ""));
    }

    /**
     * Holds the barrier until somebody releases it or the lease of the session ends.
     *
     * @throws SessionLostException if the session has no lease and gets none now
     */
    public void hold(Session session) {
        hold(Put.of(key, "").withLease(Futures.await(session.tryLeaseAsync()).id()));
    }

    private void hold(Put put) {
        Futures.await(holdAsync(put));
    }

    /** An unanswered write could be applied after a release, so it is refused before the next attempt. */
    private CompletableFuture<TxnResult> holdAsync(Put put) {
        String refusalKey = REFUSAL_PREFIX + UUID.randomUUID();
        Txn hold = Txn.when(Compare.absent(key), Compare.absent(refusalKey)).then(put);
        return committer
                .commitAtMostOnce(hold)
                .exceptionallyCompose(failure -> CompletionCause.of(failure) instanceof CallOutcomeUnknownException
                        ? refuse(refusalKey)
                                .thenCompose(refused -> holdAsync(put))
                                .exceptionallyCompose(retryFailure -> CompletableFuture.failedFuture(failure))
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<TxnResult> refuse(String refusalKey) {
        return client.leases()
                .async()
                .grant(MAX_FLIGHT_TIME)
                .thenCompose(lease ->
                        committer.commitIdempotent(Txn.of(Put.of(refusalKey, "").withLease(lease))));
    }

    public boolean isHeld() {
        return holder.get().isPresent();
    }

    public void release() {
        holder.delete();
    }

    /**
     * Waits until the barrier isn't held.
     *
     * @return false after the timeout
     * @throws CallFailedException if no server answers within the timeout
     */
    public boolean await(Duration timeout) throws InterruptedException {
        return holder.awaitValue(released(), timeout);
    }

    /** Asynchronous variant of {@link #await}. */
    public CompletableFuture<Void> awaitAsync() {
        CompletableFuture<?> released = holder.awaitValueAsync(released());
        return Futures.propagateCancellation(released, released.thenApply(nothing -> null));
    }

    /** The revision shows that the barrier was released and held again, even if the release itself isn't reported. */
    private static Predicate<Optional<VersionedValue<String>>> released() {
        AtomicLong first = new AtomicLong();
        return current -> current.isEmpty()
                || first.updateAndGet(revision -> revision == 0 ? current.get().revision() : revision)
                        != current.get().revision();
    }

    @Override
    public String toString() {
        return "DistributedBarrier[" + key + "]";
    }
}
