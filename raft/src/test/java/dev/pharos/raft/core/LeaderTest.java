package dev.pharos.raft.core;

import static dev.pharos.raft.core.CoreTestDriver.Start.EMPTY;
import static dev.pharos.raft.core.CoreTestDriver.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.raft.check.Invariant.InvariantViolationException;
import dev.pharos.raft.core.Progress.ProgressMode;
import dev.pharos.raft.core.RaftCore.ProposalOutcome;
import dev.pharos.raft.core.RaftCore.RejectionReason;
import dev.pharos.raft.core.RaftStatus.Peer;
import dev.pharos.raft.core.RaftStatus.Peers;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.RaftEvent.ImpossibleMessage;
import dev.pharos.raft.model.RaftEvent.QuorumLost;
import dev.pharos.raft.model.RaftEvent.TransferAbandoned;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftOptions.Flow;
import dev.pharos.raft.model.RoleName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a leader in term 1. Its empty entry 1 is committed on all members, and two more entries follow it. */
class LeaderTest {
    private static final EntryId FIRST = new EntryId(1, 1);

    private final CoreTestDriver driver = EMPTY.leader();

    @Test
    void proposal_is_replicated_during_the_local_disk_write() {
        assertThat(driver.propose("x")).isEqualTo(new ProposalOutcome.Appended(new EntryId(1, 2)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(
                                ExpectedReady.append(2, 1, FIRST, 1, IncomingMessages.entry(1, 2, "x")),
                                ExpectedReady.append(3, 1, FIRST, 1, IncomingMessages.entry(1, 2, "x"))),
                        ExpectedReady.write(ExpectedReady.with(
                                ExpectedReady.write(3, new HardState(1, 1, 1)), IncomingMessages.entry(1, 2, "x")))));
    }

    @Test
    void non_member_that_claims_to_lead_is_ignored() {
        RaftMessage claim = IncomingMessages.heartbeat(9, 1, 0);
        driver.core().step(claim);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.told(new ImpossibleMessage(claim)));
        assertThat(driver.core().status().role()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void proposals_between_two_readies_are_sent_in_one_append() {
        driver.propose("x");
        driver.propose("y");
        assertThat(driver.ready().sendNow())
                .containsExactly(
                        ExpectedReady.append(
                                2, 1, FIRST, 1, IncomingMessages.entry(1, 2, "x"), IncomingMessages.entry(1, 3, "y")),
                        ExpectedReady.append(
                                3, 1, FIRST, 1, IncomingMessages.entry(1, 2, "x"), IncomingMessages.entry(1, 3, "y")));
    }

    @Test
    void a_busy_leader_is_not_taken_for_stalled_within_a_tick() {
        driver.propose("x");
        driver.ready();
        driver.core().step(IncomingMessages.accepted(2, 1, 2));
        driver.core().step(IncomingMessages.accepted(3, 1, 2));

        for (int turn = 0; turn < 100; turn++) {
            driver.core().elapse(0);
        }
        driver.core().tick();

        assertThat(driver.propose("y")).isInstanceOf(ProposalOutcome.Appended.class);
    }

    @Test
    void appends_are_pipelined() {
        driver.propose("x");
        driver.ready();
        driver.propose("y");
        assertThat(driver.ready().sendNow())
                .containsExactly(
                        ExpectedReady.append(2, 1, new EntryId(1, 2), 1, IncomingMessages.entry(1, 3, "y")),
                        ExpectedReady.append(3, 1, new EntryId(1, 2), 1, IncomingMessages.entry(1, 3, "y")));
    }

    @Test
    void entry_is_committed_when_a_majority_holds_it_on_disk() {
        driver.propose("x");
        driver.drain();
        assertThat(driver.core().status().committed()).isEqualTo(1);
        driver.core().step(IncomingMessages.accepted(2, 1, 2));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(
                                ExpectedReady.append(2, 1, new EntryId(1, 2), 2),
                                ExpectedReady.append(3, 1, new EntryId(1, 2), 2)),
                        ExpectedReady.apply(IncomingMessages.entry(1, 2, "x"))));
    }

    @Test
    void entry_is_committed_without_the_local_disk_but_applied_after_it() {
        driver.propose("x");
        long write = driver.ready().write().orElseThrow().number();
        driver.core().step(IncomingMessages.accepted(2, 1, 2));
        assertThat(driver.core().status().committed()).isEqualTo(1);
        driver.core().step(IncomingMessages.accepted(3, 1, 2));
        assertThat(driver.core().status().committed()).isEqualTo(2);
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.now(
                        ExpectedReady.append(2, 1, new EntryId(1, 2), 2),
                        ExpectedReady.append(3, 1, new EntryId(1, 2), 2)));
        driver.core().persisted(write);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.apply(IncomingMessages.entry(1, 2, "x")));
    }

    @Test
    void entry_of_an_older_term_is_committed_only_with_one_of_the_current_term() {
        CoreTestDriver successor =
                EMPTY.in(3, 0, 0).holding(entry(2, 1), entry(3, 2)).follower();
        successor.core().campaign();
        successor.drain();
        successor.core().step(IncomingMessages.vote(2, 4));
        successor.drain();
        successor.core().step(IncomingMessages.accepted(2, 4, 2));
        assertThat(successor.core().status().committed()).isZero();
        successor.core().step(IncomingMessages.accepted(2, 4, 3));
        assertThat(successor.core().status().committed()).isEqualTo(3);
    }

    @Test
    void writes_complete_in_order() {
        driver.propose("x");
        driver.ready();
        driver.propose("y");
        driver.ready();
        assertThatThrownBy(() -> driver.core().persisted(4)).isInstanceOf(InvariantViolationException.class);
    }

    @Test
    void rejected_append_is_followed_by_one_from_the_last_possible_match() {
        CoreTestDriver fresh = EMPTY.in(3, 0, 0)
                .holding(entry(1, 1), entry(2, 2), entry(2, 3), entry(3, 4))
                .follower();
        fresh.core().campaign();
        fresh.drain();
        fresh.core().step(IncomingMessages.vote(2, 4));
        fresh.drain();
        fresh.core().step(IncomingMessages.rejected(2, 4, 4, new EntryId(2, 2)));
        assertThat(fresh.ready())
                .isEqualTo(ExpectedReady.now(
                        ExpectedReady.append(2, 4, new EntryId(2, 2), 0, entry(2, 3), entry(3, 4), entry(4, 5))));
        fresh.core().step(IncomingMessages.rejected(2, 4, 4, new EntryId(1, 1)));
        assertThat(fresh.ready()).isEqualTo(ExpectedReady.NOTHING);
    }

    @Test
    void large_append_is_split_and_the_window_bounds_what_is_in_flight() {
        CoreTestDriver narrow = EMPTY.with(CoreTestDriver.OPTIONS.with(new Flow(30, 2, 1000, 1000, 1000, 1000)))
                .leader();
        for (String command : List.of("x", "y", "z")) {
            narrow.propose(command);
        }
        assertThat(narrow.ready().sendNow())
                .containsExactly(
                        ExpectedReady.append(2, 1, FIRST, 1, IncomingMessages.entry(1, 2, "x")),
                        ExpectedReady.append(2, 1, new EntryId(1, 2), 1, IncomingMessages.entry(1, 3, "y")),
                        ExpectedReady.append(3, 1, FIRST, 1, IncomingMessages.entry(1, 2, "x")),
                        ExpectedReady.append(3, 1, new EntryId(1, 2), 1, IncomingMessages.entry(1, 3, "y")));
        narrow.core().step(IncomingMessages.accepted(3, 1, 2));
        assertThat(narrow.ready().sendNow())
                .containsExactly(ExpectedReady.append(3, 1, new EntryId(1, 3), 1, IncomingMessages.entry(1, 4, "z")));
    }

    @Test
    void lost_messages_are_sent_again_as_a_probe() {
        driver.propose("x");
        driver.drain();
        driver.core().unreachable(2);
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.now(ExpectedReady.append(2, 1, FIRST, 1, IncomingMessages.entry(1, 2, "x"))));
        assertThat(driver.core().peers())
                .isEqualTo(new Peers(
                        List.of(new Peer(2, ProgressMode.PROBE, 1, 2), new Peer(3, ProgressMode.REPLICATE, 1, 3)), 0));
        driver.core().unreachable(9);
    }

    @Test
    void heartbeats_name_no_commit_index_beyond_what_the_member_holds() {
        driver.propose("x");
        driver.drain();
        driver.core().step(IncomingMessages.accepted(2, 1, 2));
        driver.drain();
        driver.tick(1);
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.now(ExpectedReady.heartbeat(2, 1, 2, 0), ExpectedReady.heartbeat(3, 1, 1, 0)));
    }

    @Test
    void answered_heartbeat_of_a_member_that_lags_is_followed_by_an_append() {
        driver.propose("x");
        driver.drain();
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.now(ExpectedReady.append(3, 1, new EntryId(1, 2), 1)));
        driver.core().step(IncomingMessages.rejected(3, 1, 2, FIRST));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.now(ExpectedReady.append(3, 1, FIRST, 1, IncomingMessages.entry(1, 2, "x"))));
    }

    @Test
    void leader_that_hears_from_no_majority_for_an_election_timeout_steps_down() {
        driver.tick(CoreTestDriver.ELECTION_TICKS);
        driver.drain();
        assertThat(driver.core().status().role()).isEqualTo(RoleName.LEADER);
        driver.tick(CoreTestDriver.ELECTION_TICKS - 1);
        driver.drain();
        driver.tick(1);
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.told(new QuorumLost(1), ExpectedReady.role(RoleName.FOLLOWER, 1, 0)));
    }

    @Test
    void leader_that_hears_from_a_majority_stays() {
        for (int i = 0; i < 5; i++) {
            driver.tick(CoreTestDriver.ELECTION_TICKS);
            driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));
            driver.drain();
        }
        assertThat(driver.core().status().role()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void two_leaders_in_one_term_are_a_broken_protocol() {
        for (RaftMessage fromRival : List.of(
                IncomingMessages.heartbeat(3, 1, 0),
                IncomingMessages.append(3, 1, EntryId.ZERO, 0),
                IncomingMessages.install(3, 1, CoreTestDriver.snapshot(1, 5)))) {
            assertThatThrownBy(() -> EMPTY.leader().core().step(fromRival))
                    .isInstanceOf(InvariantViolationException.class)
                    .hasMessageStartingWith("invariant violated: a term has at most one leader");
        }
    }

    @Test
    void confirmation_of_entries_that_do_not_exist_is_impossible() {
        RaftMessage message = IncomingMessages.accepted(2, 1, 2);
        driver.core().step(message);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.told(new ImpossibleMessage(message)));
    }

    @Test
    void answers_of_non_members_are_ignored() {
        driver.propose("x");
        driver.drain();
        driver.core().step(IncomingMessages.accepted(9, 1, 2));
        driver.core().step(IncomingMessages.rejected(9, 1, 2, EntryId.ZERO));
        driver.core().step(IncomingMessages.heartbeatAnswer(9, 1, 0));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
    }

    @Test
    void forwarded_proposals_are_appended() {
        driver.core().step(IncomingMessages.forward(2, IncomingMessages.command("x"), IncomingMessages.command("y")));
        assertThat(driver.ready().write().orElseThrow().entries())
                .containsExactly(IncomingMessages.entry(1, 2, "x"), IncomingMessages.entry(1, 3, "y"));
    }

    @Test
    void proposals_over_the_uncommitted_limit_are_rejected_until_entries_commit() {
        CoreTestDriver narrow = EMPTY.with(CoreTestDriver.OPTIONS.with(new Flow(1000, 10, 1000, 10, 1000, 1000)))
                .leader();
        assertThat(narrow.propose("123456")).isInstanceOf(ProposalOutcome.Appended.class);
        assertThat(narrow.propose("12345")).isEqualTo(new ProposalOutcome.Rejected(RejectionReason.OVERLOADED));
        assertThat(narrow.propose("1234")).isInstanceOf(ProposalOutcome.Appended.class);
        narrow.drain();
        narrow.core().step(IncomingMessages.accepted(2, 1, 2));
        assertThat(narrow.propose("12345")).isInstanceOf(ProposalOutcome.Appended.class);
    }

    @Test
    void proposal_larger_than_the_bound_is_taken_when_nothing_else_is_in_flight() {
        CoreTestDriver narrow = EMPTY.with(CoreTestDriver.OPTIONS.with(new Flow(1000, 10, 1000, 10, 1000, 1000)))
                .leader();
        assertThat(narrow.propose("12345678901234567890")).isInstanceOf(ProposalOutcome.Appended.class);
        assertThat(narrow.propose("1")).isEqualTo(new ProposalOutcome.Rejected(RejectionReason.OVERLOADED));
    }

    @Test
    void up_to_date_successor_gets_timeout_now_at_once() {
        driver.core().transferLeadership(2);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.now(new RaftMessage.TimeoutNow(ExpectedReady.to(2, 1))));
        assertThat(driver.core().peers().transferTarget()).isEqualTo(2);
        assertThat(driver.propose("x")).isEqualTo(new ProposalOutcome.Rejected(RejectionReason.TRANSFERRING));
    }

    @Test
    void lagging_successor_gets_timeout_now_after_it_catches_up() {
        driver.propose("x");
        driver.drain();
        driver.core().transferLeadership(2);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().step(IncomingMessages.accepted(2, 1, 2));
        assertThat(driver.ready().sendNow()).contains(new RaftMessage.TimeoutNow(ExpectedReady.to(2, 1)));
    }

    @Test
    void handover_that_takes_longer_than_an_election_timeout_is_abandoned() {
        driver.core().transferLeadership(2);
        driver.drain();
        driver.core().step(IncomingMessages.heartbeatAnswer(2, 1, 0));
        driver.tick(CoreTestDriver.ELECTION_TICKS);
        assertThat(driver.ready().events()).containsExactly(new TransferAbandoned(2));
        assertThat(driver.propose("x")).isInstanceOf(ProposalOutcome.Appended.class);
    }

    @Test
    void later_transfer_request_replaces_the_first() {
        driver.core().transferLeadership(2);
        driver.drain();
        driver.core().step(new RaftMessage.TransferLeader(IncomingMessages.envelope(3, 1)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(new RaftMessage.TimeoutNow(ExpectedReady.to(3, 1))),
                        ExpectedReady.told(new TransferAbandoned(2))));
        driver.core().step(new RaftMessage.TransferLeader(IncomingMessages.envelope(3, 1)));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
    }

    @Test
    void leader_does_not_transfer_to_itself_a_non_member_or_a_learner() {
        driver.core().transferLeadership(1);
        driver.core().transferLeadership(9);
        driver.core()
                .membershipApplied(Membership.of(
                        Membership.ofVoters(1, 2).voters(),
                        Membership.ofVoters(3).voters()));
        driver.core().transferLeadership(3);
        driver.drain();
        assertThat(driver.core().peers().transferTarget()).isZero();
        assertThat(driver.propose("x")).isInstanceOf(ProposalOutcome.Appended.class);
    }
}
