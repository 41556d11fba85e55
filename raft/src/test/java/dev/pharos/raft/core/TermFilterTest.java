package dev.pharos.raft.core;

import static dev.pharos.raft.core.CoreTestDriver.Start.EMPTY;
import static dev.pharos.raft.core.CoreTestDriver.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftEvent.ImpossibleMessage;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.model.VoteKind;
import java.util.List;
import org.junit.jupiter.api.Test;

class TermFilterTest {
    @Test
    void message_that_belongs_to_a_term_must_name_one() {
        for (RaftMessage message : List.of(
                IncomingMessages.heartbeat(2, 0, 0),
                IncomingMessages.vote(2, 0),
                IncomingMessages.accepted(2, 0, 0),
                new RaftMessage.ReadIndexResponse(IncomingMessages.envelope(2, 0), Payload.EMPTY, 1),
                new RaftMessage.TimeoutNow(IncomingMessages.envelope(2, 0)))) {
            CoreTestDriver driver = EMPTY.follower();
            driver.core().step(message);
            assertThat(driver.ready()).isEqualTo(ExpectedReady.told(new ImpossibleMessage(message)));
        }
    }

    @Test
    void forwarded_request_that_names_a_term_is_impossible() {
        for (RaftMessage message : List.of(
                new RaftMessage.Forward(IncomingMessages.envelope(2, 1), List.of(IncomingMessages.command("x"))),
                new RaftMessage.ReadIndexRequest(IncomingMessages.envelope(2, 1), Payload.EMPTY))) {
            CoreTestDriver driver = EMPTY.follower();
            driver.core().step(message);
            assertThat(driver.ready()).isEqualTo(ExpectedReady.told(new ImpossibleMessage(message)));
        }
    }

    @Test
    void leader_of_an_older_term_learns_the_newer_one() {
        for (RaftMessage message : List.of(
                IncomingMessages.heartbeat(3, 1, 0), IncomingMessages.append(3, 1, EntryId.ZERO, 0, entry(1, 1)))) {
            CoreTestDriver driver = EMPTY.in(2, 0, 0).followerOfTwo();
            driver.core().step(message);
            assertThat(driver.ready()).isEqualTo(ExpectedReady.now(ExpectedReady.accepted(3, 2, 0)));
        }
    }

    @Test
    void pre_candidate_of_an_older_term_learns_the_newer_one() {
        CoreTestDriver driver = EMPTY.in(2, 0, 0).followerOfTwo();
        driver.core().step(IncomingMessages.voteRequest(3, 1, VoteKind.PRE_VOTE, new EntryId(9, 9)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.now(ExpectedReady.answer(3, 2, VoteKind.PRE_VOTE, Verdict.REJECTED)));
    }

    @Test
    void everything_else_from_an_older_term_is_dropped() {
        for (RaftMessage message : List.of(
                IncomingMessages.voteRequest(3, 1, VoteKind.ELECTION, new EntryId(9, 9)),
                IncomingMessages.vote(3, 1),
                IncomingMessages.accepted(3, 1, 5),
                IncomingMessages.rejected(3, 1, 5, EntryId.ZERO),
                IncomingMessages.heartbeatAnswer(3, 1, 1),
                IncomingMessages.install(3, 1, CoreTestDriver.snapshot(1, 5)),
                new RaftMessage.TimeoutNow(IncomingMessages.envelope(3, 1)),
                new RaftMessage.TransferLeader(IncomingMessages.envelope(3, 1)),
                new RaftMessage.ReadIndexResponse(IncomingMessages.envelope(3, 1), Payload.EMPTY, 5))) {
            CoreTestDriver driver = EMPTY.in(2, 0, 0).followerOfTwo();
            driver.core().step(message);
            assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        }
    }

    @Test
    void newer_term_makes_a_leader_follow() {
        CoreTestDriver driver = EMPTY.leader();
        driver.core().step(IncomingMessages.heartbeat(3, 5, 0));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.write(
                                3,
                                new HardState(5, 0, 1),
                                new RaftMessage.HeartbeatResponse(ExpectedReady.to(3, 5), Payload.EMPTY))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.FOLLOWER, 5, 3))));
    }

    @Test
    void answer_in_a_newer_term_does_not_identify_the_leader() {
        CoreTestDriver driver = EMPTY.leader();
        driver.core().step(IncomingMessages.accepted(3, 5, 0));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.write(3, new HardState(5, 0, 1))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.FOLLOWER, 5, 0))));
    }

    @Test
    void granted_pre_vote_does_not_raise_the_term() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        driver.core().step(IncomingMessages.answer(3, 9, VoteKind.PRE_VOTE, Verdict.GRANTED));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().step(IncomingMessages.answer(3, 9, VoteKind.PRE_VOTE, Verdict.REJECTED));
        assertThat(driver.core().status().term()).isEqualTo(9);
    }

    @Test
    void message_without_a_sender_is_impossible() {
        RaftMessage message = IncomingMessages.heartbeat(0, 1, 0);
        CoreTestDriver driver = EMPTY.followerOfTwo();
        driver.core().step(message);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.told(new ImpossibleMessage(message)));
    }

    @Test
    void term_that_leaves_no_room_for_a_next_one_is_impossible() {
        for (long term : new long[] {Long.MAX_VALUE, -1, Long.MIN_VALUE}) {
            RaftMessage message = IncomingMessages.heartbeat(2, term, 0);
            CoreTestDriver driver = EMPTY.followerOfTwo();
            driver.core().step(message);
            assertThat(driver.ready()).as("%d", term).isEqualTo(ExpectedReady.told(new ImpossibleMessage(message)));
        }
    }
}
