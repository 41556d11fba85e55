package dev.pharos.raft.model;

import dev.pharos.raft.check.Invariant;

/**
 * The members of the group. While {@code outgoing} isn't empty, the group is in a joint configuration: elections and
 * commits need a majority of {@code voters} and one of {@code outgoing} (thesis 4.3). {@code nextLearners} are outgoing
 * voters that become learners when the joint configuration ends. {@code leaveMode} says whether the leader ends it
 * automatically.
 */
public record Membership(
        MemberSet voters, MemberSet outgoing, MemberSet learners, MemberSet nextLearners, LeaveMode leaveMode) {

    /** How a joint configuration ends. */
    public enum LeaveMode {
        /** By an explicit change without steps. */
        EXPLICIT,
        /** By the leader, as soon as the joint configuration is applied. */
        AUTOMATIC
    }

    public static final Membership EMPTY = of(MemberSet.EMPTY, MemberSet.EMPTY);

    public Membership {
        for (int i = 0; i < learners.size(); i++) {
            long learner = learners.get(i);
            Invariant.check(
                    !voters.contains(learner) && !outgoing.contains(learner),
                    "no member is both a learner and a voter",
                    learner);
        }
        for (int i = 0; i < nextLearners.size(); i++) {
            Invariant.check(
                    outgoing.contains(nextLearners.get(i)),
                    "every member of nextLearners is an outgoing voter",
                    nextLearners.get(i));
        }
        Invariant.check(
                !outgoing.isEmpty() || leaveMode == LeaveMode.EXPLICIT,
                "automatic leave is set only in a joint configuration");
    }

    public static Membership of(MemberSet voters, MemberSet learners) {
        return new Membership(voters, MemberSet.EMPTY, learners, MemberSet.EMPTY, LeaveMode.EXPLICIT);
    }

    public static Membership ofVoters(long... voters) {
        return of(MemberSet.of(voters), MemberSet.EMPTY);
    }

    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    public boolean isVoter(long member) {
        return voters.contains(member) || outgoing.contains(member);
    }

    public boolean isLearner(long member) {
        return learners.contains(member);
    }

    public boolean contains(long member) {
        return isVoter(member) || isLearner(member);
    }

    /** Returns all members that receive entries. */
    public MemberSet members() {
        return voters.union(outgoing).union(learners);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("voters=").append(voters);
        if (isJoint()) {
            text.append("&&").append(outgoing);
        }
        if (!learners.isEmpty()) {
            text.append(" learners=").append(learners);
        }
        if (!nextLearners.isEmpty()) {
            text.append(" nextLearners=").append(nextLearners);
        }
        return text.append(leaveMode == LeaveMode.AUTOMATIC ? " autoleave" : "").toString();
    }
}
