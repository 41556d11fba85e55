package dev.pharos.recipes.barrier;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.atomic.DistributedAtomicValue;
import dev.pharos.recipes.atomic.VersionedValue;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A distributed barrier, which blocks waiting processes while it is set. It works like Apache Curator's recipe of the
 * same name. To make a fixed number of processes start together, use a {@link DistributedDoubleBarrier}.
 *
 * <pre>{@code
 * DistributedBarrier.of(client, "app/migration").setBarrier(session);        // one process, before it starts its work
 * DistributedBarrier.of(client, "app/migration").waitOnBarrier(ONE_MINUTE); // all others
 * }</pre>
 *
 * <p><b>Guarantee.</b> A waiting process continues after the barrier is removed, even if the barrier is set again
 * immediately.
 *
 * <p><b>Limits.</b> The barrier has no owner: any client may remove it, and setting it again has no effect. If the
 * process that set the barrier crashes, the barrier stays set, unless it was bound to a session.
 *
 * <p>The barrier is set while its key exists, as with etcd's Go client. This class is thread-safe.
 */
public final class DistributedBarrier {
    private static final Duration RETRY_TIME = Duration.ofSeconds(10);

    private final Client client;
    private final WriteFence fence;
    private final String key;
    private final DistributedAtomicValue<String> holder;

    private DistributedBarrier(Client client, String key) {
        this.client = client;
        this.fence = WriteFence.withoutSession(client, 0);
        this.key = key;
        this.holder = DistributedAtomicValue.ofString(client, key);
    }

    public static DistributedBarrier of(Client client, String key) {
        return new DistributedBarrier(client, key);
    }

    /** Sets the barrier until a client removes it. */
    public void setBarrier() {
        setBarrier(Put.of(key, ""));
    }

    /**
     * Sets the barrier until a client removes it or the lease of the session ends.
     *
     * @throws SessionLostException if the session has no lease and cannot obtain one now
     */
    public void setBarrier(Session session) {
        setBarrier(
                Put.of(key, "").withLease(Futures.await(session.tryLeaseAsync()).id()));
    }

    private void setBarrier(Put put) {
        Txn set = Txn.when(Compare.absent(key)).then(put);
        CompletableFuture<?> done = retry(() -> fence.send(WriteFence.NO_LEASE, set));
        // The barrier may be removed through another instance, whose fence does not cover this write.
        whenDone(done, (result, failure) -> fence.settleEventually());
        Futures.await(done.copy());
    }

    private <T> CompletableFuture<?> retry(Supplier<CompletableFuture<T>> request) {
        return RetryingCall.start(client, Timeouts.notExpired(RETRY_TIME), request);
    }

    public boolean isSet() {
        return holder.get().isPresent();
    }

    public void removeBarrier() {
        Futures.await(retry(fence::settle));
        holder.delete();
    }

    /**
     * Waits until the barrier is removed. Does not wait for a barrier that is not set.
     *
     * @return false if the timeout elapsed
     * @throws CallFailedException if no server responds within the timeout
     */
    public boolean waitOnBarrier(Duration timeout) throws InterruptedException {
        return holder.awaitValue(released(), timeout);
    }

    /** Waits until the barrier isn't set, without a timeout. */
    public void waitOnBarrier() throws InterruptedException {
        Futures.awaitInterruptibly(waitOnBarrierAsync());
    }

    /** Asynchronous variant of {@link #waitOnBarrier(Duration)}. */
    public CompletableFuture<Void> waitOnBarrierAsync() {
        CompletableFuture<?> released = holder.awaitValueAsync(released());
        return Futures.propagateCancellation(released, released.thenApply(nothing -> null));
    }

    /** The revision shows that the barrier was removed and set again, even if the removal itself isn't reported. */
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
