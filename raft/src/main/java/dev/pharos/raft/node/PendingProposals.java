package dev.pharos.raft.node;

import dev.pharos.raft.error.LeaderLostException;
import dev.pharos.raft.error.NotLeaderException;
import dev.pharos.raft.error.OverloadedException;
import dev.pharos.raft.error.ProposalOutcomeUnknownException;
import dev.pharos.raft.error.RaftException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.statemachine.ProposalResults;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The proposals that wait for a result on this member.
 *
 * <p>Three threads share this object: callers add proposals, the apply thread completes them, and the raft loop expires
 * them. Each proposal is removed exactly once, and the thread that removes it completes the future.
 */
final class PendingProposals<R> implements ProposalResults<R> {
    private record Pending<R>(long requestId, CompletableFuture<R> future) {}

    private record Placed(long requestId, long term) {}

    /** When a proposal times out, and the term in which it was appended or forwarded. */
    private record Deadline(long tick, Pending<?> pending, long term) {}

    private final int capacity;
    private final int timeoutTicks;
    private final Map<Long, Pending<R>> byRequest = new ConcurrentHashMap<>();
    /**
     * The proposals that this member appended to its own log while it led, by index. They stay until the index is
     * applied.
     */
    private final Map<Long, Placed> byIndex = new ConcurrentHashMap<>();
    /**
     * Ordered by tick, since all proposals have the same timeout. Owned by the raft loop, like the fields below that
     * don't name another thread.
     */
    private final ArrayDeque<Deadline> deadlines = new ArrayDeque<>();
    /** Proposals of earlier terms, which have a shorter timeout. Also ordered by tick. */
    private final ArrayDeque<Deadline> orphans = new ArrayDeque<>();
    /**
     * The term of the newest entry that was applied while a proposal was in {@link #byIndex}. Owned by the apply
     * thread.
     */
    private long settledTerm;
    /** The term of the newest applied entry that was reported to the raft loop. */
    private long appliedTerm;

    PendingProposals(int capacity, int timeoutTicks) {
        this.capacity = capacity;
        this.timeoutTicks = timeoutTicks;
    }

    /** Registers a proposal and returns its future, which has already failed if too many proposals are waiting. */
    CompletableFuture<R> register(long requestId) {
        CompletableFuture<R> future = new CompletableFuture<>();
        if (byRequest.size() >= capacity) {
            future.completeExceptionally(new OverloadedException("too many pending proposals"));
        } else if (byRequest.putIfAbsent(requestId, new Pending<>(requestId, future)) != null) {
            throw new IllegalArgumentException("request ID " + requestId + " is already in use");
        }
        return future;
    }

    /** Called by the raft loop when the proposal has been appended or forwarded in this term. */
    void startTimeout(long requestId, long nowTick, long term) {
        Pending<R> pending = byRequest.get(requestId);
        if (pending != null) {
            deadlines.addLast(new Deadline(nowTick + timeoutTicks, pending, term));
        }
    }

    /**
     * Called by the raft loop when an entry of this term was applied. All entries that its leader has from earlier
     * terms were then applied before it. Proposals to an earlier leader that aren't applied by now are either lost or
     * still being forwarded to the new leader, so they get only {@code graceTicks} more.
     */
    void applied(long term, long nowTick, long graceTicks) {
        if (term <= appliedTerm) {
            return;
        }
        appliedTerm = term;
        long tick = nowTick + graceTicks;
        Predicate<Deadline> orphaned = deadline -> deadline.term() < term && deadline.tick() > tick;
        deadlines.stream()
                .filter(orphaned)
                .forEach(deadline -> orphans.addLast(new Deadline(tick, deadline.pending(), deadline.term())));
        deadlines.removeIf(orphaned);
    }

    private boolean isWaiting(Deadline deadline) {
        return deadline.pending().equals(byRequest.get(deadline.pending().requestId()));
    }

    /** Called by the raft loop when the proposal was appended at this position. Another leader may still replace it. */
    void placed(long requestId, EntryId id) {
        byIndex.put(id.index(), new Placed(requestId, id.term()));
    }

    /**
     * Called by the apply thread. If an entry of another term was applied at the index of a proposal, the proposal will
     * never be applied. The same holds for the proposals of earlier terms after that index, because terms never
     * decrease along the log.
     */
    void settle(Entry applied) {
        if (byIndex.isEmpty()) {
            return;
        }
        Placed placed = byIndex.remove(applied.index());
        if (placed != null && placed.term() != applied.term()) {
            failOverwritten(placed);
        }
        if (applied.term() > settledTerm) {
            settledTerm = applied.term();
            byIndex.forEach((index, later) -> {
                if (later.term() < applied.term()) {
                    byIndex.remove(index);
                    failOverwritten(later);
                }
            });
        }
    }

    private void failOverwritten(Placed placed) {
        fail(placed.requestId(), new NotLeaderException("the proposal was overwritten by another leader"));
    }

    /**
     * Called by the apply thread when a snapshot replaced the entries up to this index. The outcome of the proposals
     * there isn't known.
     */
    void skipThrough(long index) {
        byIndex.keySet().removeIf(placed -> placed <= index);
    }

    @Override
    public void complete(long requestId, R result) {
        Pending<R> pending = byRequest.remove(requestId);
        if (pending != null) {
            pending.future().complete(result);
        }
    }

    @Override
    public boolean isAwaited(long requestId) {
        return byRequest.containsKey(requestId);
    }

    void fail(long requestId, RaftException reason) {
        Pending<R> pending = byRequest.remove(requestId);
        if (pending != null) {
            pending.future().completeExceptionally(reason);
        }
    }

    /**
     * Called by the raft loop. Fails the proposals that have timed out, and removes completed ones from the head of the
     * queues.
     */
    void expire(long nowTick) {
        expire(orphans, nowTick, () -> new LeaderLostException("the leader changed before the proposal was applied"));
        expire(
                deadlines,
                nowTick,
                () -> new ProposalOutcomeUnknownException("the proposal timed out after " + timeoutTicks + " ticks"));
    }

    private void expire(ArrayDeque<Deadline> queue, long nowTick, Supplier<RaftException> reason) {
        while (!queue.isEmpty()) {
            Deadline first = queue.getFirst();
            boolean waiting = isWaiting(first);
            if (waiting && first.tick() > nowTick) {
                return;
            }
            queue.removeFirst();
            if (waiting) {
                fail(first.pending().requestId(), reason.get());
            }
        }
    }

    /** Fails all proposals, because no more results will arrive. */
    void failAll(RaftException reason) {
        byRequest.keySet().forEach(requestId -> fail(requestId, reason));
    }
}
