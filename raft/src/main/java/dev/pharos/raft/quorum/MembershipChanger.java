package dev.pharos.raft.quorum;

import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Membership.LeaveMode;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.Step;
import java.util.Optional;

/**
 * Applies a change to a membership. A change that would leave no voters, or doesn't fit the current membership, is
 * rejected with a reason. All members decide alike, because the result depends only on the two values.
 */
public final class MembershipChanger {
    /** The next membership, or the reason why the change was rejected. */
    public record Outcome(Membership membership, Optional<String> rejection) {
        static Outcome taken(Membership next) {
            return new Outcome(next, Optional.empty());
        }

        static Outcome rejected(Membership present, String reason) {
            return new Outcome(present, Optional.of(reason));
        }
    }

    private MembershipChanger() {}

    public static Outcome apply(Membership present, MembershipChange change) {
        if (change.leavesJoint()) {
            return present.isJoint()
                    ? Outcome.taken(leaveJoint(present))
                    : Outcome.rejected(present, "the configuration is not joint");
        }
        if (present.isJoint()) {
            return Outcome.rejected(present, "the configuration is already joint");
        }
        Draft draft = new Draft(present.voters(), present.learners(), MemberSet.EMPTY);
        MemberSet outgoing = change.entersJoint() ? present.voters() : MemberSet.EMPTY;
        for (Step step : change.steps()) {
            draft = draft.take(step, outgoing);
        }
        if (draft.voters.isEmpty()) {
            return Outcome.rejected(present, "the change would remove all voters");
        }
        LeaveMode mode = outgoing.isEmpty() ? LeaveMode.EXPLICIT : change.leaveMode();
        return Outcome.taken(new Membership(draft.voters, outgoing, draft.learners, draft.nextLearners, mode));
    }

    private static Membership leaveJoint(Membership joint) {
        return Membership.of(joint.voters(), joint.learners().union(joint.nextLearners()));
    }

    /** The sets of members while the steps of a change are applied in order. */
    private record Draft(MemberSet voters, MemberSet learners, MemberSet nextLearners) {
        Draft take(Step step, MemberSet outgoing) {
            long member = step.member();
            if (member == 0) {
                // In etcd, a change that the state machine has rejected is replaced by one without a member.
                return this;
            }
            return switch (step.kind()) {
                case ADD_VOTER ->
                    new Draft(voters.with(member), learners.without(member), nextLearners.without(member));
                case REMOVE ->
                    new Draft(voters.without(member), learners.without(member), nextLearners.without(member));
                case ADD_LEARNER -> addLearner(member, outgoing);
                case UPDATE -> this;
            };
        }

        /**
         * An outgoing voter still votes in the old half, so it only becomes a learner when the joint configuration
         * ends.
         */
        private Draft addLearner(long member, MemberSet outgoing) {
            return outgoing.contains(member)
                    ? new Draft(voters.without(member), learners.without(member), nextLearners.with(member))
                    : new Draft(voters.without(member), learners.with(member), nextLearners);
        }
    }
}
