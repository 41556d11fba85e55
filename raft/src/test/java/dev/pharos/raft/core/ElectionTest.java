package dev.pharos.raft.core;

import static dev.pharos.raft.core.CoreTestDriver.PRE_VOTE;
import static dev.pharos.raft.core.CoreTestDriver.Start.EMPTY;
import static dev.pharos.raft.core.CoreTestDriver.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.core.RaftCore.ProposalOutcome;
import dev.pharos.raft.core.RaftCore.RejectionReason;
import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Membership.LeaveMode;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.RaftOptions.Reads;
import dev.pharos.raft.model.ReadMode;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.model.VoteKind;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class ElectionTest {
    @Test
    void vote_is_sent_when_it_is_on_disk() {
        CoreTestDriver driver = EMPTY.follower();
        driver.core().step(IncomingMessages.voteRequest(2, 1, VoteKind.ELECTION, EntryId.ZERO));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.write(
                                1,
                                new HardState(1, 2, 0),
                                ExpectedReady.answer(2, 1, VoteKind.ELECTION, Verdict.GRANTED))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.FOLLOWER, 1, 0))));
    }

    @Test
    void repeated_request_gets_the_same_vote_once_the_first_write_is_done() {
        CoreTestDriver driver = EMPTY.in(1, 2, 0).follower();
        driver.core().step(IncomingMessages.voteRequest(2, 1, VoteKind.ELECTION, EntryId.ZERO));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.now(ExpectedReady.answer(2, 1, VoteKind.ELECTION, Verdict.GRANTED)));
    }

    @Test
    void second_candidate_of_a_term_is_rejected_even_after_a_restart() {
        CoreTestDriver driver = EMPTY.in(1, 2, 0).follower();
        driver.core().step(IncomingMessages.voteRequest(3, 1, VoteKind.ELECTION, new EntryId(9, 9)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.now(ExpectedReady.answer(3, 1, VoteKind.ELECTION, Verdict.REJECTED)));
    }

    @Test
    void candidate_with_an_older_log_is_rejected_but_its_term_taken() {
        CoreTestDriver driver =
                EMPTY.in(2, 0, 0).holding(entry(1, 1), entry(2, 2)).follower();
        driver.core().step(IncomingMessages.voteRequest(2, 3, VoteKind.ELECTION, new EntryId(1, 9)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.write(
                                1,
                                new HardState(3, 0, 0),
                                ExpectedReady.answer(2, 3, VoteKind.ELECTION, Verdict.REJECTED))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.FOLLOWER, 3, 0))));
    }

    @Test
    void vote_is_not_given_against_a_leader_of_the_same_term() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        driver.core().step(IncomingMessages.voteRequest(3, 1, VoteKind.ELECTION, EntryId.ZERO));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.now(ExpectedReady.answer(3, 1, VoteKind.ELECTION, Verdict.REJECTED)));
    }

    @Test
    void member_that_hears_from_a_leader_ignores_campaigns_until_the_leader_is_silent() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        driver.tick(CoreTestDriver.ELECTION_TICKS - 1);
        driver.core().step(IncomingMessages.voteRequest(3, 2, VoteKind.ELECTION, EntryId.ZERO));
        driver.core().step(IncomingMessages.voteRequest(3, 2, VoteKind.PRE_VOTE, EntryId.ZERO));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().step(IncomingMessages.voteRequest(3, 2, VoteKind.TRANSFER, EntryId.ZERO));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.write(
                                1,
                                new HardState(2, 3, 0),
                                ExpectedReady.answer(3, 2, VoteKind.ELECTION, Verdict.GRANTED))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.FOLLOWER, 2, 0))));
    }

    @Test
    void restarted_member_respects_a_possible_leader_lease() {
        CoreTestDriver driver = EMPTY.with(CoreTestDriver.OPTIONS.with(new Reads(ReadMode.LEASE, 2, 10)))
                .follower();
        driver.tick(CoreTestDriver.ELECTION_TICKS - 1);
        driver.core().step(IncomingMessages.voteRequest(3, 1, VoteKind.ELECTION, EntryId.ZERO));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.tick(1);
        driver.drain();
        driver.core().step(IncomingMessages.voteRequest(3, 2, VoteKind.ELECTION, EntryId.ZERO));
        driver.drain();
        assertThat(driver.core().status().vote()).isEqualTo(3);
    }

    @Test
    void pre_vote_is_not_binding_and_is_not_persisted() {
        CoreTestDriver driver = EMPTY.with(PRE_VOTE).follower();
        driver.core().step(IncomingMessages.voteRequest(2, 1, VoteKind.PRE_VOTE, EntryId.ZERO));
        driver.core().step(IncomingMessages.voteRequest(3, 1, VoteKind.PRE_VOTE, EntryId.ZERO));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.now(
                        ExpectedReady.answer(2, 1, VoteKind.PRE_VOTE, Verdict.GRANTED),
                        ExpectedReady.answer(3, 1, VoteKind.PRE_VOTE, Verdict.GRANTED)));
        assertThat(driver.core().status().term()).isZero();
    }

    @Test
    void pre_vote_is_rejected_in_the_voters_own_term() {
        CoreTestDriver driver = EMPTY.with(PRE_VOTE)
                .in(3, 0, 0)
                .holding(entry(1, 1), entry(1, 2))
                .follower();
        driver.core().step(IncomingMessages.voteRequest(2, 4, VoteKind.PRE_VOTE, new EntryId(1, 1)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.now(ExpectedReady.answer(2, 3, VoteKind.PRE_VOTE, Verdict.REJECTED)));
    }

    @Test
    void pre_candidate_asks_without_raising_its_term() {
        CoreTestDriver driver =
                EMPTY.with(PRE_VOTE).in(3, 0, 0).holding(entry(1, 1)).follower();
        driver.tick(CoreTestDriver.ELECTION_TICKS);
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(
                                ExpectedReady.voteRequest(2, 4, VoteKind.PRE_VOTE, new EntryId(1, 1)),
                                ExpectedReady.voteRequest(3, 4, VoteKind.PRE_VOTE, new EntryId(1, 1))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.PRE_CANDIDATE, 3, 0))));
    }

    @Test
    void won_pre_vote_starts_the_campaign_whose_requests_wait_for_the_disk() {
        CoreTestDriver driver = EMPTY.with(PRE_VOTE).follower();
        driver.core().campaign();
        driver.drain();
        driver.core().step(IncomingMessages.answer(2, 1, VoteKind.PRE_VOTE, Verdict.GRANTED));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.write(
                                1,
                                new HardState(1, 1, 0),
                                ExpectedReady.voteRequest(2, 1, VoteKind.ELECTION, EntryId.ZERO),
                                ExpectedReady.voteRequest(3, 1, VoteKind.ELECTION, EntryId.ZERO))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.CANDIDATE, 1, 0))));
    }

    @Test
    void answers_of_another_phase_or_campaign_are_ignored() {
        CoreTestDriver driver = EMPTY.with(PRE_VOTE).in(3, 0, 0).follower();
        driver.core().campaign();
        driver.drain();
        driver.core().step(IncomingMessages.answer(2, 3, VoteKind.PRE_VOTE, Verdict.GRANTED));
        driver.core().step(IncomingMessages.answer(2, 5, VoteKind.PRE_VOTE, Verdict.GRANTED));
        driver.core().step(IncomingMessages.answer(2, 3, VoteKind.ELECTION, Verdict.GRANTED));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        assertThat(driver.core().status().role()).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void pre_candidate_that_cannot_win_becomes_a_follower() {
        CoreTestDriver driver = EMPTY.with(PRE_VOTE).follower();
        driver.core().campaign();
        driver.drain();
        driver.core().step(IncomingMessages.answer(2, 1, VoteKind.PRE_VOTE, Verdict.REJECTED));
        driver.core().step(IncomingMessages.answer(3, 1, VoteKind.PRE_VOTE, Verdict.REJECTED));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.write(1, new HardState(1, 0, 0))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.FOLLOWER, 1, 0))));
    }

    @Test
    void own_vote_counts_once_it_is_on_disk() {
        CoreTestDriver driver = EMPTY.with(Membership.ofVoters(1)).follower();
        driver.core().campaign();
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.write(1, new HardState(1, 1, 0))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.CANDIDATE, 1, 0))));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().persisted(1);
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.with(ExpectedReady.write(2), entry(1, 1))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.LEADER, 1, 1))));
    }

    @Test
    void candidate_can_win_before_its_own_vote_is_on_disk() {
        CoreTestDriver driver = EMPTY.follower();
        driver.core().campaign();
        assertThat(driver.ready().write()).isPresent();
        driver.core().step(IncomingMessages.vote(2, 1));
        assertThat(driver.core().status().role()).isEqualTo(RoleName.CANDIDATE);
        driver.core().step(IncomingMessages.vote(3, 1));
        assertThat(driver.core().status().role()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void new_leader_replicates_an_empty_entry_during_its_own_disk_write() {
        CoreTestDriver driver = EMPTY.in(1, 0, 0).holding(entry(1, 1)).follower();
        driver.core().campaign();
        driver.drain();
        driver.core().step(IncomingMessages.vote(2, 2));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(
                                ExpectedReady.append(2, 2, new EntryId(1, 1), 0, entry(2, 2)),
                                ExpectedReady.append(3, 2, new EntryId(1, 1), 0, entry(2, 2))),
                        ExpectedReady.write(ExpectedReady.with(ExpectedReady.write(2), entry(2, 2))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.LEADER, 2, 1))));
    }

    @Test
    void duplicate_votes_and_votes_of_non_voters_do_not_count() {
        Membership five = Membership.of(MemberSet.of(1, 2, 3, 4, 5), MemberSet.of(6));
        CoreTestDriver driver = EMPTY.with(five).follower();
        driver.core().campaign();
        driver.drain();
        for (long voter : new long[] {2, 2, 6, 9}) {
            driver.core().step(IncomingMessages.vote(voter, 1));
        }
        assertThat(driver.core().status().role()).isEqualTo(RoleName.CANDIDATE);
        driver.core().step(IncomingMessages.vote(5, 1));
        assertThat(driver.core().status().role()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void joint_candidate_asks_both_halves_and_needs_both() {
        CoreTestDriver driver = EMPTY.with(new Membership(
                        MemberSet.of(1, 2), MemberSet.of(1, 3), MemberSet.EMPTY, MemberSet.EMPTY, LeaveMode.EXPLICIT))
                .follower();
        driver.core().campaign();
        assertThat(driver.ready().write().orElseThrow().sendAfter())
                .containsExactly(
                        ExpectedReady.voteRequest(2, 1, VoteKind.ELECTION, EntryId.ZERO),
                        ExpectedReady.voteRequest(3, 1, VoteKind.ELECTION, EntryId.ZERO));
        driver.core().persisted(1);
        driver.core().step(IncomingMessages.vote(2, 1));
        assertThat(driver.core().status().role()).isEqualTo(RoleName.CANDIDATE);
        driver.core().step(IncomingMessages.vote(3, 1));
        assertThat(driver.core().status().role()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void candidate_yields_to_the_leader_of_its_term() {
        CoreTestDriver driver = EMPTY.follower();
        driver.core().campaign();
        driver.drain();
        driver.core().step(IncomingMessages.append(2, 1, EntryId.ZERO, 0, entry(1, 1)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.with(
                                ExpectedReady.write(2, ExpectedReady.accepted(2, 1, 1)), entry(1, 1))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.FOLLOWER, 1, 2))));
    }

    @Test
    void candidate_without_an_answer_campaigns_again_in_the_next_term() {
        CoreTestDriver driver = EMPTY.follower();
        driver.core().campaign();
        driver.drain();
        driver.tick(CoreTestDriver.ELECTION_TICKS);
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.write(
                                2,
                                new HardState(2, 1, 0),
                                ExpectedReady.voteRequest(2, 2, VoteKind.ELECTION, EntryId.ZERO),
                                ExpectedReady.voteRequest(3, 2, VoteKind.ELECTION, EntryId.ZERO))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.CANDIDATE, 2, 0))));
    }

    @Test
    void candidate_takes_no_proposals_and_no_reads() {
        CoreTestDriver driver = EMPTY.follower();
        driver.core().campaign();
        driver.drain();
        assertThat(driver.propose("x")).isEqualTo(new ProposalOutcome.Rejected(RejectionReason.NO_LEADER));
        assertThat(driver.core().readIndex(Payload.EMPTY)).contains(RejectionReason.NO_LEADER);
    }

    @Test
    void member_with_an_unapplied_membership_change_waits_before_it_campaigns() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        driver.core()
                .step(IncomingMessages.append(
                        2,
                        1,
                        EntryId.ZERO,
                        1,
                        IncomingMessages.entry(1, 1, MembershipChange.single(StepKind.ADD_VOTER, 4))));
        driver.core().persisted(driver.ready().write().orElseThrow().number());
        assertThat(driver.ready().committed()).hasSize(1);
        driver.core().campaign();
        driver.tick(3 * CoreTestDriver.ELECTION_TICKS);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().applied(1);
        driver.tick(CoreTestDriver.ELECTION_TICKS);
        assertThat(driver.core().status().role()).isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void leadership_transfer_skips_the_pre_vote() {
        CoreTestDriver driver = EMPTY.with(PRE_VOTE).followerOfTwo();
        driver.core().step(new RaftMessage.TimeoutNow(IncomingMessages.envelope(2, 1)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.write(ExpectedReady.write(
                                1,
                                new HardState(2, 1, 0),
                                ExpectedReady.voteRequest(2, 2, VoteKind.TRANSFER, EntryId.ZERO),
                                ExpectedReady.voteRequest(3, 2, VoteKind.TRANSFER, EntryId.ZERO))),
                        ExpectedReady.told(ExpectedReady.role(RoleName.CANDIDATE, 2, 0))));
    }

    @Test
    void candidate_removed_from_the_group_gives_up() {
        CoreTestDriver driver = EMPTY.follower();
        driver.core().campaign();
        driver.drain();
        driver.core().membershipApplied(Membership.ofVoters(2, 3));
        assertThat(driver.core().status().role()).isEqualTo(RoleName.FOLLOWER);
    }

    @Test
    void message_to_another_member_or_from_itself_is_dropped() {
        CoreTestDriver driver = EMPTY.followerOfTwo();
        RaftMessage astray = new RaftMessage.TimeoutNow(new Envelope(2, 3, 9));
        RaftMessage echo = new RaftMessage.TimeoutNow(new Envelope(1, 1, 9));
        driver.core().step(astray);
        driver.core().step(echo);
        assertThat(driver.core().status().term()).isEqualTo(1);
        assertThat(driver.ready().events()).hasSize(2);
    }

    /** Always produces the longest election timeout. */
    private static final RandomGenerator PATIENT = new RandomGenerator() {
        @Override
        public long nextLong() {
            return -1;
        }

        @Override
        public int nextInt(int bound) {
            return bound - 1;
        }
    };

    private static RoleName roleAfter(CoreTestDriver driver, int ticks) {
        for (int tick = 0; tick < ticks; tick++) {
            driver.tick(1);
            driver.drain();
        }
        return driver.core().status().role();
    }

    @Test
    void follower_that_lost_its_leader_campaigns_as_soon_as_others_may_vote() {
        CoreTestDriver driver = EMPTY.with(PRE_VOTE).followerOfTwo(PATIENT);
        driver.core().unreachable(2);
        assertThat(roleAfter(driver, CoreTestDriver.ELECTION_TICKS)).isEqualTo(RoleName.FOLLOWER);
        assertThat(roleAfter(driver, 1)).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void members_campaign_in_turn_when_the_leader_is_lost() {
        Membership five = Membership.ofVoters(1, 2, 3, 4, -5);
        assertThat(turnOf(3, five)).isEqualTo(1);
        assertThat(turnOf(4, five)).isEqualTo(2);
        assertThat(turnOf(-5, five)).isEqualTo(3);

        ElectionTimer clock = new ElectionTimer(CoreTestDriver.ELECTION_TICKS, PATIENT);
        clock.shortenTimeout(1);
        clock.elapse(CoreTestDriver.ELECTION_TICKS + 3);
        assertThat(clock.isTimeToCampaign()).isFalse();
        clock.elapse(1);
        assertThat(clock.isTimeToCampaign()).isTrue();
    }

    /** Returns after how many other members {@code self} campaigns if member 2 is lost. */
    private static int turnOf(long self, Membership membership) {
        HardState none = HardState.INITIAL;
        RaftLog log = new RaftLog(Snapshot.NONE, List.of(), none, 0);
        return new CoreState(new RaftCore.Start(self, CoreTestDriver.OPTIONS, none, log, membership, PATIENT))
                .votersBefore(2);
    }

    @Test
    void no_early_campaign_starts_if_the_leader_returns_or_another_member_is_lost() {
        CoreTestDriver driver = EMPTY.with(PRE_VOTE).followerOfTwo(PATIENT);
        driver.core().unreachable(3);
        assertThat(roleAfter(driver, 5)).isEqualTo(RoleName.FOLLOWER);
        driver.core().unreachable(2);
        driver.core().step(IncomingMessages.heartbeat(2, 1, 0));
        assertThat(roleAfter(driver, 2 * CoreTestDriver.ELECTION_TICKS - 2)).isEqualTo(RoleName.FOLLOWER);
        assertThat(roleAfter(driver, 1)).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void a_leader_that_is_gone_is_forgotten_and_the_campaign_is_repeated_soon_but_not_for_ever() {
        CoreTestDriver driver = EMPTY.with(PRE_VOTE).followerOfTwo(PATIENT);
        driver.core().gone(3);
        assertThat(driver.core().status().leader()).isEqualTo(2);
        driver.core().gone(2);
        assertThat(driver.core().status().role()).isEqualTo(RoleName.PRE_CANDIDATE);
        driver.drain();

        assertThat(campaignsWithin(driver, CoreTestDriver.ELECTION_TICKS)).isEqualTo(3);
        campaignsWithin(driver, CoreTestDriver.ELECTION_TICKS);
        assertThat(campaignsWithin(driver, CoreTestDriver.ELECTION_TICKS)).isZero();
    }

    private static int campaignsWithin(CoreTestDriver driver, int ticks) {
        int campaigns = 0;
        for (int tick = 0; tick < ticks; tick++) {
            driver.tick(1);
            campaigns += driver.core().ready().sendNow().isEmpty() ? 0 : 1;
        }
        return campaigns;
    }

    @Test
    void a_leader_is_not_forgotten_without_pre_votes() {
        CoreTestDriver driver = EMPTY.followerOfTwo(PATIENT);
        driver.core().gone(2);
        assertThat(driver.core().status().leader()).isEqualTo(2);
    }
}
