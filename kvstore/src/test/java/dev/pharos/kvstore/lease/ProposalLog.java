package dev.pharos.kvstore.lease;

import dev.pharos.kvstore.lease.LeaseStore.RemainingTtl;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Keeps proposals until a test applies them to a lease store or lets them fail. */
final class ProposalLog implements LeaseProposals {
    /** A pending proposal: a revoke or a checkpoint. */
    record Proposal(long term, long revoked, List<RemainingTtl> checkpoints, CompletableFuture<Void> outcome) {}

    private final LeaseStore book;
    private final ArrayDeque<Proposal> onTheirWay = new ArrayDeque<>();
    private int maxOnTheirWay;
    private final List<Long> applied = new ArrayList<>();

    ProposalLog(LeaseStore book) {
        this.book = book;
    }

    @Override
    public CompletionStage<?> revoke(long id, long term) {
        return add(new Proposal(term, id, List.of(), new CompletableFuture<>()));
    }

    @Override
    public CompletionStage<?> checkpoint(List<RemainingTtl> checkpoints, long term) {
        return add(new Proposal(term, 0, checkpoints, new CompletableFuture<>()));
    }

    private CompletionStage<?> add(Proposal proposal) {
        onTheirWay.addLast(proposal);
        maxOnTheirWay = Math.max(maxOnTheirWay, onTheirWay.size());
        return proposal.outcome();
    }

    List<Proposal> onTheirWay() {
        return List.copyOf(onTheirWay);
    }

    int maxOnTheirWay() {
        return maxOnTheirWay;
    }

    /** The ids of the applied revokes, in order. */
    List<Long> applied() {
        return applied;
    }

    /** Applies proposals until there are none, and returns their number. */
    int applyAll() {
        int count = 0;
        for (; !onTheirWay.isEmpty(); count++) {
            applyFirst();
        }
        return count;
    }

    void applyFirst() {
        Proposal first = onTheirWay.removeFirst();
        if (first.checkpoints().isEmpty()) {
            if (book.exists(first.revoked())) {
                book.revoke(first.revoked());
            }
            applied.add(first.revoked());
        }
        first.checkpoints().forEach(one -> book.checkpoint(one.id(), one.seconds()));
        book.completeRevokes();
        first.outcome().complete(null);
    }

    void failAll() {
        takeAll(proposal -> proposal.outcome().completeExceptionally(new IllegalStateException("no quorum")));
    }

    /** Completes the proposals without an effect, so that the leases still exist. */
    void ignoreAll() {
        takeAll(proposal -> proposal.outcome().complete(null));
    }

    /** Lets the proposals fail with an error, as if they had been applied and rejected. */
    void rejectAll(EtcdError why) {
        takeAll(proposal -> proposal.outcome().completeExceptionally(new RequestRejectedException(why)));
    }

    private void takeAll(Consumer<Proposal> action) {
        List<Proposal> all = onTheirWay();
        onTheirWay.clear();
        all.forEach(action);
    }
}
