package dev.pharos.kvstore.proposal;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.raft.core.RaftStatus;
import dev.pharos.raft.error.NotLeaderException;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.node.RaftNode;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.Tenant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Confirms linearizable reads: waits until this member's state contains everything that the cluster acknowledged before
 * the call (read index). Thread-safe.
 *
 * <p>A sole voter doesn't need to ask a quorum: it acknowledges a write only after publishing it, so its own state is
 * complete. The first read of each term still uses the read index, which proves that everything acknowledged before a
 * restart is applied as well. Another member can only take over after a membership change that this member has applied,
 * and then its status contains another voter.
 *
 * <p>The Raft loop grants thousands of reads at a time, and must not do their work. Every confirmation is therefore
 * handed to an executor on which tenants take turns.
 */
public final class LinearizableReads {
    private static final CompletableFuture<Void> CONFIRMED = CompletableFuture.completedFuture(null);

    private static final long SLOW_NANOS = 500_000_000;

    private final RaftNode<AppliedResult> node;
    private final MemberSet ownVoters;
    private final ReadCallbacks callbacks;
    private final Function<Tenant, Executor> executors;
    private volatile long confirmedTerm;

    /**
     * Callbacks for metrics.
     *
     * @param onFailed called for each read that wasn't confirmed
     * @param onSlow called for each read that took so long that the leader was probably missing
     */
    public record ReadCallbacks(Runnable onFailed, Runnable onSlow) {}

    /**
     * Creates the reads of a member.
     *
     * @param executors called on the thread that starts a read, which it should prefer; its executors accept every task
     */
    public LinearizableReads(
            RaftNode<AppliedResult> node,
            long memberId,
            ReadCallbacks callbacks,
            Function<Tenant, Executor> executors) {
        this.executors = executors;
        this.callbacks = callbacks;
        this.node = node;
        this.ownVoters = MemberSet.of(memberId);
    }

    /** Confirms a read of the member itself, or one whose cost no client can choose. */
    public CompletableFuture<Void> confirm() {
        return confirm(Tenant.SERVER);
    }

    /**
     * Confirms a read. The future is complete already, or completes on {@linkplain #executorOf the tenant's executor}.
     * It fails with a {@link RequestRejectedException}.
     */
    public CompletableFuture<Void> confirm(Tenant tenant) {
        RaftStatus status = node.status();
        if (isImmediate(status)) {
            return CONFIRMED;
        }
        CompletableFuture<Void> confirmed = new CompletableFuture<>();
        long startNanos = System.nanoTime();
        BiConsumer<@Nullable Long, @Nullable Throwable> onResult = (index, failure) -> {
            if (System.nanoTime() - startNanos > SLOW_NANOS) {
                callbacks.onSlow().run();
            }
            if (failure == null) {
                confirmTerm(status.term());
                confirmed.complete(null);
            } else {
                callbacks.onFailed().run();
                confirmed.completeExceptionally(new RequestRejectedException(errorFor(CompletionCause.of(failure))));
            }
        };
        whenDone(node.readIndex(), onResult, executorOf(tenant));
        return confirmed;
    }

    /** Returns an executor for tasks of a tenant that take at most about a millisecond, and that never block. */
    public Executor executorOf(Tenant tenant) {
        return executors.apply(tenant);
    }

    /** Whether {@link #confirm} currently completes without contacting other members. */
    public boolean isImmediate() {
        return isImmediate(node.status());
    }

    private boolean isImmediate(RaftStatus status) {
        return isSoleLeader(status) && status.term() == confirmedTerm;
    }

    /** The read index proves the term in which it was requested, if that is still the current term. */
    private void confirmTerm(long term) {
        RaftStatus status = node.status();
        if (isSoleLeader(status) && status.term() == term) {
            confirmedTerm = term;
        }
    }

    private boolean isSoleLeader(RaftStatus status) {
        return status.role() == RoleName.LEADER
                && status.membership().outgoing().isEmpty()
                && status.membership().voters().equals(ownVoters);
    }

    private static EtcdError errorFor(Throwable failure) {
        return failure instanceof NotLeaderException ? EtcdError.TIMEOUT : Proposer.errorFor(failure);
    }
}
