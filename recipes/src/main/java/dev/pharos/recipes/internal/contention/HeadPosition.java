package dev.pharos.recipes.internal.contention;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The first position in a {@link ContenderQueue}, until it is released or lost. A program that continues after the loss
 * isn't stopped, so guard its writes with {@link #guard}. Thread-safe.
 */
public final class HeadPosition {
    private static final int LEAVE_SECONDS = 5;

    private final ContenderKeys keys;
    private final long revision;

    HeadPosition(ContenderKeys keys, long revision) {
        this.keys = keys;
        this.revision = revision;
    }

    /** The contender's key in the queue. */
    public String key() {
        return keys.key();
    }

    /** All keys of the contender, one for each key prefix of the queue. */
    public List<String> keys() {
        return keys.keys();
    }

    /** The create revision of the keys. It grows from each first contender to the next, so it is a fencing token. */
    public long revision() {
        return revision;
    }

    public Session session() {
        return keys.session();
    }

    /** The lease that the keys are bound to. */
    public KeepAliveLease lease() {
        return keys.lease();
    }

    /** A condition for transactions that holds as long as the key exists; no other contender is first then. */
    public Compare guard() {
        return guard(key());
    }

    /** Like {@link #guard()}, for another one of the keys. */
    public Compare guard(String key) {
        return Compare.createRevision(Bytes.fromUtf8(key), Operator.EQUAL, revision);
    }

    /**
     * How long no other contender can be first, unless somebody deletes the key by hand; zero once the position is
     * lost.
     */
    public Duration remaining() {
        return keys.remaining();
    }

    /** Completes when the lease is lost or the session closed, on a callback thread; not after {@link #release}. */
    public CompletableFuture<Void> lost() {
        return keys.lost();
    }

    /** The exception for callers that wait for something that depends on this position. */
    public SessionLostException lossException() {
        return keys.lossException();
    }

    /** Commits an idempotent transaction, and retries it as long as the lease lives. */
    public CompletableFuture<TxnResult> commitWithRetries(Txn txn) {
        return commitWithRetries(txn, () -> true);
    }

    /** Like {@link #commitWithRetries(Txn)}, but retries only while the condition holds. */
    public CompletableFuture<TxnResult> commitWithRetries(Txn txn, BooleanSupplier mayRetry) {
        return keys.commitWithRetries(txn, mayRetry);
    }

    /**
     * Deletes the keys, so that the next contender is first. Completes when that is certain, by a response or by the
     * end of the lease, and retries until then. Fails if the servers refuse. Idempotent.
     */
    public CompletableFuture<Void> release() {
        return keys.client().dispatcher().dispatch(keys.release());
    }

    /**
     * Releases the position of a caller that gives up, so that its next attempt doesn't find its own keys in the way.
     * Never fails; if the cluster doesn't answer within seconds, the release continues in the background.
     */
    public CompletableFuture<Void> leave() {
        return keys.client()
                .dispatcher()
                .dispatch(keys.release()
                        .exceptionally(rejected -> null)
                        .completeOnTimeout(null, LEAVE_SECONDS, TimeUnit.SECONDS));
    }

    /** Whether a release has found that the keys were deleted, or their lease revoked, by another client. */
    public boolean wasTakenAway() {
        return keys.wasMissing();
    }

    /** Like {@link #release}, but completes on the network thread, where nothing may block. */
    public CompletableFuture<Void> releaseAndWake() {
        return keys.release();
    }

    /**
     * Like {@link #releaseAndWake}, but the next contender may be first before the deletion is committed. No write with
     * the {@link #guard} may be unanswered or be sent afterwards, because the guard holds until the commit.
     */
    public CompletableFuture<Void> releaseEarly() {
        return keys.releaseEarly(revision);
    }

    /** Returns the operations that delete the keys. Call {@link #onDeleted} when they are committed. */
    public Operation[] deletions() {
        return keys.deletions();
    }

    /** Takes note that the {@link #deletions} were committed. */
    public void onDeleted() {
        keys.onDeleted();
    }
}
