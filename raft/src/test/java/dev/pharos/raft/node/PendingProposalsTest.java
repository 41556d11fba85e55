package dev.pharos.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.raft.error.LeaderLostException;
import dev.pharos.raft.error.NodeStoppedException;
import dev.pharos.raft.error.NotLeaderException;
import dev.pharos.raft.error.OverloadedException;
import dev.pharos.raft.error.ProposalOutcomeUnknownException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PendingProposalsTest {
    private static final int CAPACITY = 3;
    private static final int TIMEOUT = 10;

    private final PendingProposals<String> proposals = new PendingProposals<>(CAPACITY, TIMEOUT);

    @Test
    void answer_completes_the_future_once() {
        CompletableFuture<String> future = proposals.register(1);
        AtomicInteger completions = new AtomicInteger();
        CompletableFuture<String> counted = future.whenComplete((result, failure) -> completions.incrementAndGet());
        proposals.complete(1, "first");
        proposals.complete(1, "second");
        proposals.fail(1, new NotLeaderException("late"));
        proposals.failAll(new NodeStoppedException("late"));
        assertThat(future).isCompletedWithValue("first");
        assertThat(counted).isCompletedWithValue("first");
        assertThat(completions).hasValue(1);
    }

    @Test
    void answer_to_an_unknown_request_is_ignored() {
        proposals.complete(7, "x");
        proposals.fail(7, new NotLeaderException("x"));
        assertThat(proposals.register(7)).isNotDone();
    }

    @Test
    void request_in_use_cannot_be_used_again_until_it_is_answered() {
        assertThat(proposals.register(1)).isNotDone();
        assertThatIllegalArgumentException().isThrownBy(() -> proposals.register(1));
        proposals.complete(1, "x");
        assertThat(proposals.register(1)).isNotDone();
    }

    @Test
    void too_many_are_rejected_until_one_is_answered() {
        for (long id = 1; id <= CAPACITY; id++) {
            assertThat(proposals.register(id)).isNotDone();
        }
        assertFailed(proposals.register(9), OverloadedException.class);
        proposals.complete(2, "x");
        assertThat(proposals.register(9)).isNotDone();
    }

    @Test
    void proposal_overwritten_by_another_leader_is_never_applied() {
        CompletableFuture<String> future = proposals.register(1);
        proposals.placed(1, new EntryId(3, 20));
        proposals.settle(entry(3, 19));
        assertThat(future).isNotDone();
        proposals.settle(entry(4, 20));
        assertFailed(future, NotLeaderException.class);
    }

    @Test
    void proposal_that_keeps_its_index_is_answered_by_the_state_machine() {
        CompletableFuture<String> future = proposals.register(1);
        proposals.placed(1, new EntryId(3, 20));
        proposals.settle(entry(3, 20));
        assertThat(future).isNotDone();
        proposals.complete(1, "x");
        assertThat(future).isCompletedWithValue("x");
    }

    @Test
    void outcome_is_unknown_after_a_timeout() {
        CompletableFuture<String> future = proposals.register(1);
        proposals.startTimeout(1, 100, 1);
        proposals.expire(100 + TIMEOUT - 1);
        assertThat(future).isNotDone();
        proposals.expire(100 + TIMEOUT);
        assertFailed(future, ProposalOutcomeUnknownException.class);
    }

    @Test
    void timeout_of_an_answered_proposal_does_not_affect_a_later_one_with_the_same_id() {
        assertThat(proposals.register(1)).isNotDone();
        proposals.startTimeout(1, 100, 1);
        proposals.complete(1, "x");
        CompletableFuture<String> successor = proposals.register(1);
        proposals.startTimeout(1, 105, 1);
        proposals.expire(100 + TIMEOUT);
        assertThat(successor).isNotDone();
        proposals.expire(105 + TIMEOUT);
        assertFailed(successor, ProposalOutcomeUnknownException.class);
    }

    @Test
    void cancelled_proposal_frees_its_slot_at_its_timeout() {
        for (long id = 1; id <= CAPACITY; id++) {
            CompletableFuture<String> future = proposals.register(id);
            proposals.startTimeout(id, 100, 1);
            assertThat(future.cancel(false)).isTrue();
        }
        proposals.expire(100 + TIMEOUT);
        assertThat(proposals.register(9)).isNotDone();
        assertThat(proposals.register(1)).isNotDone();
    }

    @Test
    void proposal_covered_by_a_snapshot_waits_for_its_timeout() {
        CompletableFuture<String> covered = proposals.register(1);
        CompletableFuture<String> behind = proposals.register(2);
        proposals.placed(1, new EntryId(3, 20));
        proposals.placed(2, new EntryId(3, 21));
        proposals.skipThrough(20);
        proposals.settle(entry(4, 20));
        assertThat(covered).isNotDone();
        proposals.settle(entry(4, 21));
        assertFailed(behind, NotLeaderException.class);
        assertThat(covered).isNotDone();
    }

    @Test
    void member_shutdown_fails_everything_that_waits() {
        List<CompletableFuture<String>> futures = new ArrayList<>();
        for (long id = 1; id <= CAPACITY; id++) {
            futures.add(proposals.register(id));
        }
        proposals.failAll(new ProposalOutcomeUnknownException("stopped"));
        assertThat(futures).allSatisfy(future -> assertFailed(future, ProposalOutcomeUnknownException.class));
        assertThat(proposals.register(1)).isNotDone();
    }

    @Test
    void timeout_starts_only_for_pending_proposals() {
        proposals.startTimeout(7, 100, 1);
        CompletableFuture<String> future = proposals.register(7);
        proposals.expire(100 + TIMEOUT);
        assertThat(future).isNotDone();
    }

    static void assertFailed(CompletableFuture<?> future, Class<? extends Exception> reason) {
        assertThat(future).isCompletedExceptionally();
        assertThatThrownBy(future::join).hasCauseInstanceOf(reason);
    }

    private static Entry entry(long term, long index) {
        return new Entry(EntryType.NORMAL, term, index, Payload.EMPTY);
    }

    @Test
    void proposals_to_an_earlier_leader_time_out_soon_after_entries_of_the_next_are_applied() {
        CompletableFuture<String> lost = proposals.register(1);
        CompletableFuture<String> passedOn = proposals.register(2);
        proposals.startTimeout(1, 0, 4);
        proposals.startTimeout(2, 0, 4);
        proposals.applied(4, 1, 3);
        proposals.expire(5);
        assertThat(lost).as("its own term is no other").isNotDone();
        proposals.applied(5, 5, 3);
        proposals.expire(7);
        assertThat(lost).isNotDone();
        proposals.complete(2, "late, and there");
        proposals.expire(8);
        assertThatThrownBy(lost::join).hasCauseInstanceOf(LeaderLostException.class);
        assertThat(passedOn).isCompletedWithValue("late, and there");
    }

    @Test
    void new_leader_does_not_extend_a_timeout() {
        CompletableFuture<String> old = proposals.register(1);
        CompletableFuture<String> fresh = proposals.register(2);
        proposals.startTimeout(1, 0, 4);
        proposals.startTimeout(2, 8, 5);
        proposals.applied(5, 8, 3);
        proposals.expire(TIMEOUT);
        assertThatThrownBy(old::join).hasCauseInstanceOf(ProposalOutcomeUnknownException.class);
        proposals.expire(TIMEOUT + 7);
        assertThat(fresh).as("of the new term").isNotDone();
    }

    @Test
    void proposal_placed_after_an_entry_of_a_later_term_may_be_retried_at_once() {
        CompletableFuture<String> behind = proposals.register(1);
        CompletableFuture<String> ofThatTerm = proposals.register(2);
        proposals.placed(1, new EntryId(4, 12));
        proposals.placed(2, new EntryId(5, 13));
        proposals.settle(new Entry(EntryType.NORMAL, 5, 10, Payload.EMPTY));
        assertThatThrownBy(behind::join).hasCauseInstanceOf(NotLeaderException.class);
        assertThat(ofThatTerm).isNotDone();
    }
}
