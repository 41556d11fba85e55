package dev.pharos.recipes.queue;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.common.base.Ascii;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.metrics.RecipeMeter;
import dev.pharos.formats.internal.MessageEnvelope;
import dev.pharos.recipes.internal.contention.SessionPositions;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * An item that a consumer has claimed from a {@link WorkQueue}. The item belongs to this consumer until it is
 * acknowledged or released, or until the claim is lost. The claim is lost when the session's lease ends or the claim
 * times out. Another consumer then receives the item, while this consumer may still be working on it. Therefore, write
 * results with {@link #ack(Txn)}, or protect them with {@link #guard} or {@link #fencingToken}.
 *
 * <p>Every method that ends a claim retries for as long as the lease is alive, and throws a
 * {@link dev.pharos.client.model.CallFailedException} if there is no response. This class is thread-safe.
 */
public final class ClaimedItem implements AutoCloseable {
    /** A reason may quote a whole payload, and the size limit of a request must not keep an item in the queue. */
    private static final int MAX_REASON_CHARS = 2_000;

    private static final System.Logger LOG = System.getLogger(ClaimedItem.class.getName());
    private static final int MAX_DOUBLINGS = 12;

    private final QueueContext context;
    private final QueueKeys keys;
    private final KeepAliveLease lease;
    private final String id;
    private final Bytes stored;
    private final MessageEnvelope envelope;
    private final long attempts;

    /** The revision at which the item was claimed. */
    private final long revision;

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Completes with true on expiry, and with false to stop the timer, because cancelling would cost an exception. */
    private final AtomicReference<CompletableFuture<Boolean>> timeout =
            new AtomicReference<>(new CompletableFuture<>());

    ClaimedItem(QueueContext context, KeepAliveLease lease, String id, Bytes value, long attempts, long revision) {
        this.context = context;
        this.keys = context.keys();
        this.lease = lease;
        this.id = id;
        this.stored = value;
        this.envelope = MessageEnvelope.decode(value);
        this.attempts = attempts;
        this.revision = revision;
        extendTimeout(context.options().claimTimeout());
    }

    public Bytes value() {
        return envelope.value();
    }

    Map<String, String> headers() {
        return envelope.headers();
    }

    /** Returns the number of times that the item has been claimed, including this claim. */
    public long attempts() {
        return attempts;
    }

    /**
     * Returns the fencing token. The token increases with every claim of the same item, so an external system can
     * reject writes with smaller tokens.
     */
    public long fencingToken() {
        return revision;
    }

    /** Returns a transaction condition that is true as long as this consumer has the claim. */
    public Compare guard() {
        return Compare.createRevision(Bytes.fromUtf8(keys.claimKey(id)), Operator.EQUAL, revision);
    }

    /** Returns whether this consumer is known to still have the claim. Sends no request. */
    public boolean isHeld() {
        return !isEnded() && !lease.remaining().isZero();
    }

    /** Restarts the claim timeout with this duration. */
    public void extendTimeout(Duration time) {
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        timeout.getAndSet(next).complete(false);
        // If the claim ends after this check, it stops the new timeout.
        if (!isEnded() && time.compareTo(QueueOptions.FOREVER) < 0) {
            detach(next.completeOnTimeout(true, time.toNanos(), TimeUnit.NANOSECONDS)
                    .thenAccept(isOver -> {
                        if (isOver) {
                            LOG.log(System.Logger.Level.WARNING, "the claim of {0} has timed out", this);
                            context.telemetry().record(RecipeMeter.QUEUE_FAILURES, 1);
                            close();
                        }
                    }));
        }
    }

    /**
     * Acknowledges the item, which deletes it from the queue.
     *
     * @throws ClaimLostException if this consumer no longer has the claim
     */
    public void ack() {
        ack(Txn.of());
    }

    /** Asynchronous variant of {@link #ack()}. */
    public CompletableFuture<Void> ackAsync() {
        return ackAsync(Txn.of()).thenApply(isApplied -> null);
    }

    /**
     * Acknowledges the item and writes the results of the work in one transaction. The results are therefore written
     * exactly once, no matter how many times the item was attempted.
     *
     * @param results the transaction that writes the results, which may have its own conditions. Its else branch should
     *     only read, because that branch may be executed twice
     * @return false if the conditions of {@code results} were not met, in which case nothing was written and this
     *     consumer still has the claim
     * @throws ClaimLostException if this consumer no longer has the claim
     */
    public boolean ack(Txn results) {
        return Futures.await(acknowledge(results));
    }

    /** Asynchronous variant of {@link #ack(Txn)}. */
    public CompletableFuture<Boolean> ackAsync(Txn results) {
        return context.dispatch(acknowledge(results));
    }

    private CompletableFuture<Boolean> acknowledge(Txn results) {
        return endClaim(results.then(Delete.key(keys.itemKey(id)), Delete.key(keys.attemptsKey(id))));
    }

    /**
     * Releases the item, so that any consumer can claim it immediately. Has no effect if this consumer no longer has
     * the claim.
     */
    public void release() {
        Futures.await(releaseAsync());
    }

    /** Asynchronous variant of {@link #release}. */
    public CompletableFuture<Void> releaseAsync() {
        return releaseWith();
    }

    /** Releases the item, and makes it available again after this delay. */
    public void retryAfter(Duration time) {
        Futures.await(retryAfterAsync(time));
    }

    /** Asynchronous variant of {@link #retryAfter}. */
    public CompletableFuture<Void> retryAfterAsync(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("the delay must not be negative: " + time);
        }
        long due = System.currentTimeMillis() + time.toMillis();
        return releaseWith(Delete.key(keys.itemKey(id)), put(keys.delayedKey(id, due)));
    }

    /**
     * Reports a failed attempt. The item becomes available again after the retry delay of the queue. If the item has
     * reached the maximum number of attempts, it moves to the dead-letter queue instead.
     *
     * @param reason a human-readable reason, whose first 2,000 characters are stored with the dead letter
     */
    public void fail(String reason) {
        Futures.await(failAsync(reason));
    }

    /** Asynchronous variant of {@link #fail}. */
    public CompletableFuture<Void> failAsync(String reason) {
        context.telemetry().record(RecipeMeter.QUEUE_FAILURES, 1);
        if (attempts >= context.options().maxAttempts()) {
            Txn move = Txn.of(
                    Delete.key(keys.itemKey(id)),
                    Delete.key(keys.attemptsKey(id)),
                    put(keys.deadKey(id)),
                    Put.of(keys.reasonKey(id), Ascii.truncate(reason, MAX_REASON_CHARS, "...")));
            return ignoringLoss(context.dispatch(endClaim(move))
                    .thenRun(() -> LOG.log(
                            System.Logger.Level.ERROR,
                            "the item {0} of {1} has become a dead letter: {2}",
                            id,
                            keys.name(),
                            reason)));
        }
        int doublings = (int) Math.min(attempts - 1, MAX_DOUBLINGS);
        return retryAfterAsync(context.options().retryDelay().multipliedBy(1L << doublings));
    }

    /**
     * Releases an item that no consumer has seen. A first attempt is not counted. A later attempt is counted, because
     * the count is the version of a key, which cannot be decremented.
     */
    CompletableFuture<Void> releaseUndelivered() {
        return attempts == 1 ? releaseInBackground(Delete.key(keys.attemptsKey(id))) : releaseInBackground();
    }

    private CompletableFuture<Void> releaseInBackground(Operation... operations) {
        return context.release(
                        lease,
                        context.newFence(),
                        Txn.when(guard()).then(operations).then(Delete.key(keys.claimKey(id))))
                .thenRun(this::onEnded);
    }

    private void onEnded() {
        ended.complete(null);
        Objects.requireNonNull(timeout.get()).complete(false);
    }

    boolean isEnded() {
        return ended.isDone();
    }

    /** Makes a shutdown wait for this item. */
    void assignTo(Thread thread, SessionPositions session) {
        session.addClaim(lease, ended, thread);
    }

    /** Whether the item was claimed more often than allowed, because earlier consumers died. */
    boolean isOverMaxAttempts() {
        return attempts > context.options().maxAttempts();
    }

    private Put put(String key) {
        return Put.of(Bytes.fromUtf8(key), stored);
    }

    private CompletableFuture<Void> releaseWith(Operation... operations) {
        return ignoringLoss(context.dispatch(endClaim(Txn.of(operations))));
    }

    private static CompletableFuture<Void> ignoringLoss(CompletableFuture<?> release) {
        return release.handle((done, failure) -> {
            if (failure == null || CompletionCause.of(failure) instanceof ClaimLostException) {
                return null;
            }
            throw new CompletionException(CompletionCause.of(failure));
        });
    }

    /**
     * Ends the claim. A claim is deleted only by the end of its lease or by its owner. If it is gone after a lost
     * response, although the lease certainly lives, the earlier attempt has succeeded.
     */
    private CompletableFuture<Boolean> endClaim(Txn txn) {
        Txn guarded = Txn.when(guard()).then(txn.then(Delete.key(keys.claimKey(id))));
        WriteFence fence = context.newFence();
        fence.allowOtherLeases();
        return context.commitFenced(lease, fence, guarded).thenApply(retryResult -> {
            TxnResult result = retryResult.value();
            if (result.succeeded() && !result.txn(0).succeeded()) {
                return false;
            }
            boolean isApplied = result.succeeded() || (retryResult.ambiguous() && isHeld());
            onEnded();
            if (!isApplied) {
                throw new ClaimLostException(id);
            }
            return true;
        });
    }

    /** Releases the item in the background, unless the claim has already ended. This method is idempotent. */
    @Override
    public void close() {
        if (!isEnded()) {
            detach(releaseInBackground());
        }
    }

    @Override
    public String toString() {
        return "ClaimedItem[" + keys.claimKey(id) + ", attempt " + attempts + ", " + (isHeld() ? "held" : "not held")
                + "]";
    }
}
