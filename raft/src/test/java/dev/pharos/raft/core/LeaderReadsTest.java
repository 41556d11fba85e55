package dev.pharos.raft.core;

import static dev.pharos.raft.core.CoreTestDriver.Start.EMPTY;
import static dev.pharos.raft.core.CoreTestDriver.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.core.RaftCore.RejectionReason;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftOptions;
import dev.pharos.raft.model.RaftOptions.Reads;
import dev.pharos.raft.model.ReadMode;
import org.junit.jupiter.api.Test;

class LeaderReadsTest {
    private static final RaftOptions LEASE = CoreTestDriver.OPTIONS.with(new Reads(ReadMode.LEASE, 2, 4));

    private final CoreTestDriver driver = EMPTY.leader();

    @Test
    void reads_of_one_turn_share_a_round() {
        ask(driver, "a");
        ask(driver, "b");
        driver.core().step(IncomingMessages.readRequest(3, "c"));
        assertThat(driver.ready()).isEqualTo(round(1));
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 1));
        Ready released = driver.ready();
        assertThat(released.reads())
                .containsExactly(new Ready.ReadGrant(Payload.utf8("a"), 1), new Ready.ReadGrant(Payload.utf8("b"), 1));
        assertThat(released.sendNow())
                .containsExactly(new RaftMessage.ReadIndexResponse(ExpectedReady.to(3, 1), Payload.utf8("c"), 1));
    }

    @Test
    void read_joins_the_next_round_and_not_the_one_in_flight() {
        ask(driver, "a");
        driver.drain();
        ask(driver, "b");
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().step(IncomingMessages.heartbeatAnswer(2, 1, 1));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.all(round(2), ExpectedReady.grant("a", 1)));
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 1));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 2));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.grant("b", 1));
    }

    @Test
    void read_is_at_the_commit_index_of_its_arrival() {
        ask(driver, "a");
        driver.propose("x");
        driver.drain();
        driver.core().step(IncomingMessages.accepted(2, 1, 2));
        driver.drain();
        driver.core().step(IncomingMessages.heartbeatAnswer(2, 1, 1));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.grant("a", 1));
    }

    @Test
    void lost_round_is_repeated_by_the_regular_heartbeats() {
        ask(driver, "a");
        driver.drain();
        driver.tick(1);
        assertThat(driver.ready()).isEqualTo(round(1));
    }

    @Test
    void read_waits_for_the_first_commit_of_the_term() {
        CoreTestDriver fresh = EMPTY.in(1, 0, 1).holding(entry(1, 1)).follower();
        fresh.core().campaign();
        fresh.drain();
        fresh.core().step(IncomingMessages.vote(2, 2));
        fresh.drain();
        ask(fresh, "a");
        assertThat(fresh.ready()).isEqualTo(ExpectedReady.NOTHING);
        fresh.core().step(IncomingMessages.accepted(2, 2, 2));
        assertThat(fresh.ready().sendNow())
                .contains(ExpectedReady.heartbeat(2, 2, 2, 1), ExpectedReady.heartbeat(3, 2, 0, 1));
        fresh.core().step(IncomingMessages.heartbeatAnswer(2, 2, 1));
        assertThat(fresh.ready().reads()).containsExactly(new Ready.ReadGrant(Payload.utf8("a"), 2));
    }

    @Test
    void single_leader_confirms_reads_without_messages() {
        CoreTestDriver alone = EMPTY.with(Membership.ofVoters(1)).leader();
        ask(alone, "a");
        assertThat(alone.ready()).isEqualTo(ExpectedReady.grant("a", 1));
    }

    @Test
    void too_many_reads_are_rejected_and_those_of_others_dropped() {
        CoreTestDriver narrow = EMPTY.with(CoreTestDriver.OPTIONS.with(new Reads(ReadMode.QUORUM, 1, 2)))
                .leader();
        ask(narrow, "a");
        ask(narrow, "b");
        assertThat(narrow.core().readIndex(Payload.utf8("c"))).contains(RejectionReason.OVERLOADED);
        narrow.core().step(IncomingMessages.readRequest(3, "d"));
        narrow.drain();
        narrow.core().step(IncomingMessages.heartbeatAnswer(2, 1, 1));
        assertThat(narrow.ready().reads()).hasSize(2);
        ask(narrow, "e");
    }

    @Test
    void early_reads_are_bounded_too() {
        CoreTestDriver narrow = EMPTY.with(CoreTestDriver.OPTIONS.with(new Reads(ReadMode.QUORUM, 1, 2)))
                .follower();
        narrow.core().campaign();
        narrow.drain();
        narrow.core().step(IncomingMessages.vote(2, 1));
        ask(narrow, "a");
        ask(narrow, "b");
        assertThat(narrow.core().readIndex(Payload.utf8("c"))).contains(RejectionReason.OVERLOADED);
    }

    @Test
    void removal_of_silent_members_can_confirm_a_round() {
        ask(driver, "a");
        driver.drain();
        driver.core().membershipApplied(Membership.ofVoters(1));
        assertThat(driver.ready().reads()).containsExactly(new Ready.ReadGrant(Payload.utf8("a"), 1));
    }

    @Test
    void answer_to_a_round_that_was_never_started_confirms_nothing() {
        driver.core().step(IncomingMessages.heartbeatAnswer(2, 1, Long.MAX_VALUE));
        driver.drain();
        ask(driver, "a");
        assertThat(driver.ready().reads()).isEmpty();
    }

    @Test
    void lease_answers_without_a_round_while_it_lasts() {
        CoreTestDriver lessee = EMPTY.with(LEASE).leader();
        lessee.tick(1);
        lessee.drain();
        lessee.core().step(IncomingMessages.heartbeatAnswer(2, 1, 1));
        lessee.drain();
        ask(lessee, "a");
        assertThat(lessee.ready()).isEqualTo(ExpectedReady.grant("a", 1));
        lessee.tick(CoreTestDriver.ELECTION_TICKS - 2 - 1);
        lessee.drain();
        ask(lessee, "b");
        assertThat(lessee.ready()).isEqualTo(ExpectedReady.grant("b", 1));
        lessee.tick(1);
        lessee.drain();
        ask(lessee, "c");
        assertThat(lessee.ready().reads()).isEmpty();
    }

    @Test
    void leader_that_hands_over_has_given_up_its_lease_permanently() {
        CoreTestDriver lessee = EMPTY.with(LEASE).leader();
        lessee.tick(1);
        lessee.drain();
        lessee.core().step(IncomingMessages.heartbeatAnswer(2, 1, 1));
        lessee.core().transferLeadership(3);
        lessee.drain();
        ask(lessee, "a");
        assertThat(lessee.ready().reads()).isEmpty();
        lessee.core().step(IncomingMessages.heartbeatAnswer(2, 1, 2));
        assertThat(lessee.ready().reads()).hasSize(1);
        ask(lessee, "b");
        assertThat(lessee.ready().reads()).isEmpty();
    }

    @Test
    void lease_expires_while_the_leader_is_paused() {
        CoreTestDriver lessee = EMPTY.with(LEASE).leader();
        lessee.tick(1);
        lessee.drain();
        lessee.core().step(IncomingMessages.heartbeatAnswer(2, 1, 1));
        lessee.drain();
        lessee.core().elapse(CoreTestDriver.ELECTION_TICKS);
        ask(lessee, "a");
        assertThat(lessee.ready().reads()).isEmpty();
    }

    private static Ready round(long round) {
        return ExpectedReady.now(ExpectedReady.heartbeat(2, 1, 1, round), ExpectedReady.heartbeat(3, 1, 1, round));
    }

    private static void ask(CoreTestDriver driver, String context) {
        assertThat(driver.core().readIndex(Payload.utf8(context))).isEmpty();
    }
}
