package dev.pharos.raft.core;

import static dev.pharos.raft.core.CoreTestDriver.Start.EMPTY;
import static dev.pharos.raft.core.CoreTestDriver.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.raft.check.Invariant.InvariantViolationException;
import dev.pharos.raft.core.RaftCore.ProposalOutcome;
import dev.pharos.raft.core.RaftCore.RejectionReason;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftEvent.ImpossibleMessage;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftOptions.Flow;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.model.VoteKind;
import java.util.List;
import org.junit.jupiter.api.Test;

class FollowerTest {
    @Test
    void fresh_member_has_nothing_to_do() {
        assertThat(EMPTY.follower().ready()).isEqualTo(ExpectedReady.NOTHING);
    }

    @Test
    void member_number_zero_does_not_exist() {
        assertThatThrownBy(() -> new RaftCore(new RaftCore.Start(
                        0,
                        CoreTestDriver.OPTIONS,
                        HardState.INITIAL,
                        EMPTY.follower().core().log(),
                        CoreTestDriver.THREE,
                        () -> 0)))
                .isInstanceOf(InvariantViolationException.class);
    }

    @Test
    void accepted_entries_are_confirmed_when_they_are_on_disk() {
        CoreTestDriver driver = EMPTY.follower();
        driver.core().step(IncomingMessages.append(2, 1, EntryId.ZERO, 0, entry(1, 1), entry(1, 2)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.with(
                                ExpectedReady.write(1, new HardState(1, 0, 0), ExpectedReady.accepted(2, 1, 2)),
                                entry(1, 1),
                                entry(1, 2))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.FOLLOWER, 1, 2))));
    }

    @Test
    void committed_entries_are_applied_when_they_are_on_disk() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        driver.core().step(IncomingMessages.append(2, 1, EntryId.ZERO, 9, entry(1, 1), entry(1, 2)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.write(ExpectedReady.with(
                        ExpectedReady.write(1, new HardState(1, 0, 2), ExpectedReady.accepted(2, 1, 2)),
                        entry(1, 1),
                        entry(1, 2))));
        driver.core().persisted(1);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.apply(entry(1, 1), entry(1, 2)));
        driver.core().applied(2);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
    }

    @Test
    void append_without_new_entries_is_confirmed_at_once_if_no_write_is_pending() {
        CoreTestDriver driver = EMPTY.holding(entry(1, 1)).followerOfTwo();
        driver.core().step(IncomingMessages.append(2, 1, EntryId.ZERO, 0, entry(1, 1)));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.now(ExpectedReady.accepted(2, 1, 1)));
    }

    @Test
    void append_without_new_entries_waits_for_a_pending_write() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        driver.core().step(IncomingMessages.append(2, 1, EntryId.ZERO, 0, entry(1, 1)));
        assertThat(driver.ready().write()).isPresent();
        driver.core().step(IncomingMessages.append(2, 1, EntryId.ZERO, 0, entry(1, 1)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.write(ExpectedReady.write(2, ExpectedReady.accepted(2, 1, 1))));
    }

    @Test
    void append_after_a_gap_is_rejected_with_the_end_of_the_log_as_hint() {
        CoreTestDriver driver = EMPTY.holding(entry(1, 1)).followerOfTwo();
        driver.core().step(IncomingMessages.append(2, 1, new EntryId(1, 5), 0, entry(1, 6)));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.now(ExpectedReady.rejected(2, 1, 5, new EntryId(1, 1))));
    }

    @Test
    void append_after_another_term_is_rejected_with_a_hint_that_skips_that_term() {
        CoreTestDriver driver = EMPTY.in(4, 0, 0)
                .holding(entry(1, 1), entry(1, 2), entry(3, 3), entry(3, 4), entry(3, 5))
                .followerOfTwo();
        driver.core().step(IncomingMessages.append(2, 4, new EntryId(2, 4), 0, entry(4, 5)));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.now(ExpectedReady.rejected(2, 4, 4, new EntryId(1, 2))));
    }

    @Test
    void entries_of_a_deposed_leader_are_replaced() {
        CoreTestDriver driver =
                EMPTY.in(2, 0, 1).holding(entry(1, 1), entry(1, 2), entry(1, 3)).followerOfTwo();
        driver.core().step(IncomingMessages.append(2, 2, new EntryId(1, 1), 1, entry(2, 2)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.write(
                        ExpectedReady.with(ExpectedReady.write(1, ExpectedReady.accepted(2, 2, 2)), entry(2, 2))));
        assertThat(driver.core().log().last()).isEqualTo(new EntryId(2, 2));
    }

    @Test
    void append_before_the_commit_index_is_answered_with_the_commit_index() {
        CoreTestDriver driver =
                EMPTY.in(1, 0, 2).holding(entry(1, 1), entry(1, 2)).followerOfTwo();
        driver.core().step(IncomingMessages.append(2, 1, EntryId.ZERO, 0, entry(1, 1)));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.now(ExpectedReady.accepted(2, 1, 2)));
    }

    @Test
    void commit_index_of_an_append_counts_only_as_far_as_its_entries() {
        CoreTestDriver driver = EMPTY.holding(entry(1, 1), entry(1, 2)).followerOfTwo();
        driver.core().step(IncomingMessages.append(2, 1, new EntryId(1, 1), 2));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(ExpectedReady.accepted(2, 1, 1)), ExpectedReady.apply(entry(1, 1))));
    }

    @Test
    void heartbeat_is_answered_with_its_context_and_moves_the_commit_index() {
        CoreTestDriver driver = EMPTY.holding(entry(1, 1)).followerOfTwo();
        driver.core().step(new RaftMessage.Heartbeat(IncomingMessages.envelope(2, 1), 1, Payload.utf8("round")));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(
                                new RaftMessage.HeartbeatResponse(ExpectedReady.to(2, 1), Payload.utf8("round"))),
                        ExpectedReady.apply(entry(1, 1))));
    }

    @Test
    void new_term_is_on_disk_before_the_answer_to_a_heartbeat_leaves() {
        CoreTestDriver driver = EMPTY.follower();
        driver.core().step(IncomingMessages.heartbeat(2, 1, 0));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.write(
                                1,
                                new HardState(1, 0, 0),
                                new RaftMessage.HeartbeatResponse(ExpectedReady.to(2, 1), Payload.EMPTY))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.FOLLOWER, 1, 2))));
    }

    @Test
    void heartbeat_that_names_entries_not_held_is_impossible() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        RaftMessage heartbeat = IncomingMessages.heartbeat(2, 1, 1);
        driver.core().step(heartbeat);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.told(new ImpossibleMessage(heartbeat)));
    }

    @Test
    void entries_that_do_not_follow_each_other_are_impossible() {
        List<RaftMessage> impossible = List.of(
                IncomingMessages.append(2, 2, EntryId.ZERO, 0, entry(1, 2)),
                IncomingMessages.append(2, 2, EntryId.ZERO, 0, entry(1, 1), entry(1, 3)),
                IncomingMessages.append(2, 2, EntryId.ZERO, 0, entry(2, 1), entry(1, 2)),
                IncomingMessages.append(2, 2, EntryId.ZERO, 0, entry(3, 1)),
                IncomingMessages.append(2, 2, new EntryId(3, 1), 0));
        for (RaftMessage message : impossible) {
            CoreTestDriver driver = EMPTY.in(2, 0, 0).followerOfTwo();
            driver.core().step(message);
            assertThat(driver.ready()).isEqualTo(ExpectedReady.told(new ImpossibleMessage(message)));
        }
    }

    @Test
    void two_leaders_in_one_term_are_a_broken_protocol() {
        for (RaftMessage fromRival : List.of(
                IncomingMessages.heartbeat(3, 1, 0),
                IncomingMessages.append(3, 1, EntryId.ZERO, 0),
                IncomingMessages.install(3, 1, CoreTestDriver.snapshot(1, 5)))) {
            CoreTestDriver driver = EMPTY.followerOfTwo();
            assertThatThrownBy(() -> driver.core().step(fromRival))
                    .isInstanceOf(InvariantViolationException.class)
                    .hasMessageStartingWith("invariant violated: a term has at most one leader");
        }
    }

    @Test
    void silence_for_an_election_timeout_makes_it_campaign() {
        CoreTestDriver driver = EMPTY.in(1, 0, 0).holding(entry(1, 1)).followerOfTwo();
        driver.tick(CoreTestDriver.ELECTION_TICKS - 1);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.tick(1);
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.write(
                                1,
                                new HardState(2, 1, 0),
                                ExpectedReady.voteRequest(2, 2, VoteKind.ELECTION, new EntryId(1, 1)),
                                ExpectedReady.voteRequest(3, 2, VoteKind.ELECTION, new EntryId(1, 1)))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.CANDIDATE, 2, 0))));
    }

    @Test
    void messages_from_the_leader_prevent_a_campaign() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        for (int i = 0; i < 5; i++) {
            driver.tick(CoreTestDriver.ELECTION_TICKS - 1);
            driver.core().step(IncomingMessages.heartbeat(2, 1, 0));
            driver.drain();
        }
        assertThat(driver.core().status().role()).isEqualTo(RoleName.FOLLOWER);
    }

    @Test
    void paused_member_processes_its_messages_before_it_campaigns() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        driver.core().elapse(100 * CoreTestDriver.ELECTION_TICKS);
        driver.core().step(IncomingMessages.heartbeat(2, 1, 0));
        driver.core().checkTimers();
        assertThat(driver.core().status().role()).isEqualTo(RoleName.FOLLOWER);
        driver.core().elapse(CoreTestDriver.ELECTION_TICKS);
        assertThat(driver.core().status().role()).isEqualTo(RoleName.FOLLOWER);
        driver.core().checkTimers();
        assertThat(driver.core().status().role()).isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void learner_and_non_member_never_campaign() {
        for (Membership membership : List.of(
                Membership.of(MemberSet.of(2, 3), MemberSet.of(1)), Membership.ofVoters(2, 3), Membership.EMPTY)) {
            CoreTestDriver driver = EMPTY.with(membership).follower();
            driver.tick(5 * CoreTestDriver.ELECTION_TICKS);
            driver.core().campaign();
            driver.core().step(new RaftMessage.TimeoutNow(IncomingMessages.envelope(2, 1)));
            driver.drain();
            assertThat(driver.core().status().role()).isEqualTo(RoleName.FOLLOWER);
        }
    }

    @Test
    void request_is_rejected_at_once_without_a_leader_to_forward_to() {
        CoreTestDriver driver = EMPTY.follower();
        assertThat(driver.propose("x")).isEqualTo(new ProposalOutcome.Rejected(RejectionReason.NO_LEADER));
        assertThat(driver.core().readIndex(Payload.utf8("r"))).contains(RejectionReason.NO_LEADER);
        driver.core().transferLeadership(1);
        driver.core().step(IncomingMessages.forward(3, IncomingMessages.command("x")));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
    }

    @Test
    void proposal_is_forwarded_to_the_leader() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        assertThat(driver.propose("x")).isEqualTo(new ProposalOutcome.Forwarded(2));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.now(
                        new RaftMessage.Forward(ExpectedReady.to(2, 0), List.of(IncomingMessages.command("x")))));
    }

    @Test
    void forwarded_proposal_is_passed_to_the_leader_but_never_back() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        driver.core().step(IncomingMessages.forward(3, IncomingMessages.command("x")));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.now(
                        new RaftMessage.Forward(new Envelope(3, 2, 0), List.of(IncomingMessages.command("x")))));
        driver.core().step(IncomingMessages.forward(2, IncomingMessages.command("x")));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
    }

    @Test
    void read_is_forwarded_to_the_leader_and_released_by_its_answer() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        assertThat(driver.core().readIndex(Payload.utf8("r"))).isEmpty();
        assertThat(driver.ready())
                .isEqualTo(
                        ExpectedReady.now(new RaftMessage.ReadIndexRequest(ExpectedReady.to(2, 0), Payload.utf8("r"))));
        driver.core().step(new RaftMessage.ReadIndexResponse(IncomingMessages.envelope(2, 1), Payload.utf8("r"), 7));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.grant("r", 7));
    }

    @Test
    void transfer_request_is_forwarded_to_the_leader() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        driver.core().transferLeadership(3);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.now(new RaftMessage.TransferLeader(new Envelope(3, 2, 1))));
        driver.core().transferLeadership(1);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.now(new RaftMessage.TransferLeader(new Envelope(1, 2, 1))));
    }

    @Test
    void transfer_to_the_current_leader_does_nothing() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        driver.core().transferLeadership(2);
        assertThat(driver.ready().isEmpty()).isTrue();
    }

    @Test
    void entries_over_the_apply_backlog_limit_are_dropped_until_the_state_machine_catches_up() {
        Entry two = IncomingMessages.entry(1, 2, "b");
        Entry three = IncomingMessages.entry(1, 3, "c");
        CoreTestDriver driver = EMPTY.with(CoreTestDriver.OPTIONS.with(new Flow(1, 1, 1, 1, 1000, two.sizeBytes())))
                .holding(entry(1, 1), two)
                .followerOfTwo();
        driver.core().step(IncomingMessages.append(2, 1, two.id(), 2, three));
        driver.drain();
        assertThat(driver.core().status().last())
                .as("as much as the bound may wait")
                .isEqualTo(three.id());

        CoreTestDriver full = EMPTY.with(CoreTestDriver.OPTIONS.with(new Flow(1, 1, 1, 1, 1000, two.sizeBytes())))
                .holding(entry(1, 1), two)
                .followerOfTwo();
        full.core().step(IncomingMessages.heartbeat(2, 1, 2));
        Ready first = full.ready();
        full.core().step(IncomingMessages.append(2, 1, two.id(), 2, three));
        assertThat(full.ready()).isEqualTo(ExpectedReady.NOTHING);
        full.apply(first.committed());
        full.core().step(IncomingMessages.append(2, 1, two.id(), 2, three));
        full.drain();
        assertThat(full.core().status().last()).isEqualTo(three.id());
    }

    @Test
    void bytes_in_flight_to_the_state_machine_are_bounded() {
        CoreTestDriver driver = EMPTY.with(CoreTestDriver.OPTIONS.with(new Flow(1, 1, 1, 1, 1, 1000)))
                .holding(entry(1, 1), entry(1, 2))
                .followerOfTwo();
        driver.core().step(IncomingMessages.heartbeat(2, 1, 2));
        assertThat(driver.ready().committed()).containsExactly(entry(1, 1));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().applied(1);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.apply(entry(1, 2)));
    }
}
