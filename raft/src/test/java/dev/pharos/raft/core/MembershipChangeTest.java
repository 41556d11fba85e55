package dev.pharos.raft.core;

import static dev.pharos.raft.core.CoreTestDriver.Start.EMPTY;
import static dev.pharos.raft.core.CoreTestDriver.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.core.RaftCore.ProposalOutcome;
import dev.pharos.raft.core.RaftCore.RejectionReason;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Membership.LeaveMode;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.Step;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.raft.model.MembershipChange.Transition;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftEvent.MembershipChanged;
import dev.pharos.raft.model.RoleName;
import java.util.List;
import org.junit.jupiter.api.Test;

class MembershipChangeTest {
    private static final EntryId FIRST = new EntryId(1, 1);
    private static final MembershipChange ADD_FOUR = MembershipChange.single(StepKind.ADD_VOTER, 4);
    private static final MembershipChange REMOVE_SELF = MembershipChange.single(StepKind.REMOVE, 1);
    private static final MembershipChange SWAP =
            MembershipChange.of(new Step(StepKind.ADD_VOTER, 4), new Step(StepKind.REMOVE, 3));
    private static final Membership FOUR = Membership.ofVoters(1, 2, 3, 4);

    private final CoreTestDriver driver = EMPTY.leader();

    @Test
    void change_is_an_entry_like_any_other_until_it_is_applied() {
        assertThat(driver.propose(ADD_FOUR)).isEqualTo(new ProposalOutcome.Appended(new EntryId(1, 2)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(
                                ExpectedReady.append(2, 1, FIRST, 1, IncomingMessages.entry(1, 2, ADD_FOUR)),
                                ExpectedReady.append(3, 1, FIRST, 1, IncomingMessages.entry(1, 2, ADD_FOUR))),
                        ExpectedReady.write(ExpectedReady.with(
                                ExpectedReady.write(3, new HardState(1, 1, 1)),
                                IncomingMessages.entry(1, 2, ADD_FOUR)))));
        assertThat(driver.core().status().membership()).isEqualTo(CoreTestDriver.THREE);
    }

    @Test
    void replication_to_a_new_member_starts_once_the_change_is_applied() {
        driver.propose(ADD_FOUR);
        commitAll();
        driver.core().membershipApplied(FOUR);
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(ExpectedReady.append(4, 1, new EntryId(1, 2), 2)),
                        ExpectedReady.told(new MembershipChanged(FOUR))));
        driver.core().membershipApplied(FOUR);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
    }

    @Test
    void second_change_waits_until_the_first_is_applied() {
        driver.propose(ADD_FOUR);
        assertThat(driver.propose(ADD_FOUR)).isEqualTo(new ProposalOutcome.Rejected(RejectionReason.CHANGE_PENDING));
        commitAll();
        assertThat(driver.propose(ADD_FOUR)).isEqualTo(new ProposalOutcome.Rejected(RejectionReason.CHANGE_PENDING));
        driver.core().membershipApplied(FOUR);
        driver.core().applied(2);
        assertThat(driver.propose(MembershipChange.single(StepKind.REMOVE, 2)))
                .isInstanceOf(ProposalOutcome.Appended.class);
    }

    @Test
    void new_leader_takes_no_change_before_it_has_applied_what_it_inherited() {
        CoreTestDriver fresh = EMPTY.in(1, 0, 0)
                .holding(entry(1, 1), IncomingMessages.entry(1, 2, ADD_FOUR))
                .follower();
        fresh.core().campaign();
        fresh.drain();
        fresh.core().step(IncomingMessages.vote(2, 2));
        fresh.drain();
        assertThat(fresh.propose(ADD_FOUR)).isEqualTo(new ProposalOutcome.Rejected(RejectionReason.CHANGE_PENDING));
        fresh.core().step(IncomingMessages.accepted(2, 2, 3));
        fresh.drain();
        assertThat(fresh.core().status().membership()).isEqualTo(FOUR);
        assertThat(fresh.propose(MembershipChange.single(StepKind.REMOVE, 2)))
                .isInstanceOf(ProposalOutcome.Appended.class);
    }

    @Test
    void change_that_does_not_fit_or_cannot_be_read_is_rejected_and_leaves_nothing() {
        ProposalOutcome impossible = new ProposalOutcome.Rejected(RejectionReason.CHANGE_IMPOSSIBLE);
        assertThat(driver.propose(MembershipChange.LEAVE_JOINT)).isEqualTo(impossible);
        assertThat(driver.propose(MembershipChange.of(
                        new Step(StepKind.REMOVE, 1), new Step(StepKind.REMOVE, 2), new Step(StepKind.REMOVE, 3))))
                .isEqualTo(impossible);
        assertThat(driver.core().propose(new Proposal(EntryType.CHANGE_V2, Payload.utf8("\u0007garbage"))))
                .isEqualTo(impossible);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        assertThat(driver.propose(ADD_FOUR)).isInstanceOf(ProposalOutcome.Appended.class);
    }

    @Test
    void member_number_zero_cannot_be_added() {
        assertThat(driver.propose(MembershipChange.single(StepKind.ADD_VOTER, 0)))
                .isEqualTo(new ProposalOutcome.Rejected(RejectionReason.CHANGE_IMPOSSIBLE));
    }

    @Test
    void joint_configuration_is_left_by_the_leader_once_it_is_applied() {
        driver.propose(SWAP);
        commitAll();
        driver.apply(List.of(IncomingMessages.entry(1, 2, SWAP)));
        assertThat(driver.core().status().membership()).isEqualTo(joint(MemberSet.of(1, 2, 4), LeaveMode.AUTOMATIC));
        Entry leave = IncomingMessages.entry(1, 3, MembershipChange.LEAVE_JOINT);
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(
                                ExpectedReady.append(2, 1, new EntryId(1, 2), 2, leave),
                                ExpectedReady.append(3, 1, new EntryId(1, 2), 2, leave),
                                ExpectedReady.append(4, 1, new EntryId(1, 2), 2, leave)),
                        ExpectedReady.write(ExpectedReady.with(ExpectedReady.write(4, new HardState(1, 1, 2)), leave)),
                        ExpectedReady.told(new MembershipChanged(joint(MemberSet.of(1, 2, 4), LeaveMode.AUTOMATIC)))));
    }

    @Test
    void joint_configuration_commits_by_both_halves() {
        driver.propose(SWAP);
        commitAll();
        driver.apply(List.of(IncomingMessages.entry(1, 2, SWAP)));
        driver.drain();
        driver.core().step(IncomingMessages.accepted(4, 1, 3));
        assertThat(driver.core().status().committed()).isEqualTo(2);
        driver.core().step(IncomingMessages.accepted(3, 1, 3));
        assertThat(driver.core().status().committed()).isEqualTo(3);
        driver.drain();
        assertThat(driver.core().status().membership()).isEqualTo(Membership.ofVoters(1, 2, 4));
    }

    @Test
    void explicit_joint_configuration_is_left_on_demand() {
        MembershipChange explicit = new MembershipChange(Transition.JOINT_EXPLICIT, SWAP.steps(), Payload.EMPTY);
        driver.propose(explicit);
        commitAll();
        driver.apply(List.of(IncomingMessages.entry(1, 2, explicit)));
        driver.drain();
        assertThat(driver.core().log().lastIndex()).isEqualTo(2);
        assertThat(driver.propose(ADD_FOUR)).isEqualTo(new ProposalOutcome.Rejected(RejectionReason.CHANGE_PENDING));
        assertThat(driver.propose(MembershipChange.LEAVE_JOINT)).isInstanceOf(ProposalOutcome.Appended.class);
    }

    @Test
    void proposals_are_rejected_after_the_removal_of_the_leader() {
        driver.propose(REMOVE_SELF);
        ProposalOutcome rejected = new ProposalOutcome.Rejected(RejectionReason.LEAVING);
        assertThat(driver.propose("x")).isEqualTo(rejected);
        assertThat(driver.propose(ADD_FOUR)).isEqualTo(rejected);
        driver.core().step(IncomingMessages.forward(2, IncomingMessages.command("y")));
        assertThat(driver.core().log().lastIndex()).isEqualTo(2);
    }

    @Test
    void proposals_are_rejected_after_an_inherited_removal_of_the_leader() {
        CoreTestDriver fresh = EMPTY.in(1, 0, 0)
                .holding(entry(1, 1), IncomingMessages.entry(1, 2, REMOVE_SELF))
                .follower();
        fresh.core().campaign();
        fresh.drain();
        fresh.core().step(IncomingMessages.vote(2, 2));
        fresh.drain();
        assertThat(fresh.propose("x")).isEqualTo(new ProposalOutcome.Rejected(RejectionReason.LEAVING));
    }

    @Test
    void removed_leader_announces_the_commit_and_steps_down() {
        driver.propose(REMOVE_SELF);
        driver.drain();
        driver.core().step(IncomingMessages.accepted(2, 1, 2));
        long write = 3;
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(
                                ExpectedReady.append(2, 1, new EntryId(1, 2), 2),
                                ExpectedReady.append(3, 1, new EntryId(1, 2), 2)),
                        ExpectedReady.apply(IncomingMessages.entry(1, 2, REMOVE_SELF))));
        assertThat(driver.core().log().persistence().isClean())
                .as("write %d", write)
                .isTrue();
        driver.core().membershipApplied(Membership.ofVoters(2, 3));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.told(
                        new MembershipChanged(Membership.ofVoters(2, 3)), ExpectedReady.role(RoleName.FOLLOWER, 1, 0)));
        driver.core().applied(2);
        driver.tick(3 * CoreTestDriver.ELECTION_TICKS);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
    }

    @Test
    void leader_continues_if_its_removal_is_vetoed() {
        driver.propose(REMOVE_SELF);
        commitAll();
        driver.core().membershipApplied(CoreTestDriver.THREE);
        driver.core().applied(2);
        assertThat(driver.core().status().role()).isEqualTo(RoleName.LEADER);
        assertThat(driver.propose("x")).isInstanceOf(ProposalOutcome.Appended.class);
    }

    @Test
    void removal_of_a_slow_member_can_commit_what_waited_for_it() {
        driver.propose("x");
        driver.propose(MembershipChange.single(StepKind.REMOVE, 3));
        driver.drain();
        driver.core().membershipApplied(Membership.ofVoters(1));
        assertThat(driver.core().status().committed()).isEqualTo(3);
    }

    @Test
    void follower_adopts_the_applied_membership() {
        CoreTestDriver follower = EMPTY.followerOfTwo();
        follower.core().membershipApplied(FOUR);
        assertThat(follower.ready()).isEqualTo(ExpectedReady.told(new MembershipChanged(FOUR)));
        assertThat(follower.core().status().membership()).isEqualTo(FOUR);
    }

    private static Membership joint(MemberSet voters, LeaveMode mode) {
        return new Membership(voters, MemberSet.of(1, 2, 3), MemberSet.EMPTY, MemberSet.EMPTY, mode);
    }

    /** Replicates all entries to all members. The committed entries are handed out, but not applied. */
    private void commitAll() {
        driver.ready().write().ifPresent(write -> driver.core().persisted(write.number()));
        driver.hear((from, term) ->
                IncomingMessages.accepted(from, term, driver.core().log().lastIndex()));
        assertThat(driver.ready().committed()).isNotEmpty();
    }
}
