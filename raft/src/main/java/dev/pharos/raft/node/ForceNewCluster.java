package dev.pharos.raft.node;

import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.raft.quorum.MembershipChanger;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import dev.pharos.raft.storage.RecoveredLog;
import dev.pharos.raft.storage.WalWrite;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets one member continue alone after the majority of its group was lost permanently. Its log is kept completely,
 * because the stored commit index may be outdated and any entry may have been acknowledged. After the last entry, it
 * appends the changes that remove all other members, in a term that no other member has used, and commits them by
 * itself.
 *
 * <p>The changes are one write. If a crash tears it, no other member has seen the part that was kept, and the next
 * attempt appends to it. An attempt after a complete write has nothing to do.
 *
 * @param promotion the change that makes the member {@code self} a voter if it is a learner
 */
record ForceNewCluster(long self, MembershipChange promotion) {

    /**
     * Appends the changes to a recovered log, unless the member is already alone.
     *
     * @param machine the applied state of the state machine, which may be older or newer than the log's snapshot
     */
    RecoveredLog in(RecoveredLog log, AppliedState machine) {
        if (machine.applied().index() > lastIndex(log)) {
            // The end of the log is missing. The startup that follows reports this error.
            return log;
        }
        List<MembershipChange> changes = changes(membershipAt(lastIndex(log), log, machine));
        boolean isDone =
                changes.isEmpty() && isAlone(membershipAt(log.hardState().commit(), log, machine));
        return isDone ? log : append(log, changes);
    }

    private boolean isAlone(Membership membership) {
        return !membership.isJoint() && membership.members().equals(MemberSet.of(self)) && membership.isVoter(self);
    }

    private static long lastIndex(RecoveredLog log) {
        return log.snapshot().at().index() + log.entries().size();
    }

    /**
     * Returns the membership if the log ended at an index. This also applies changes that the state machine vetoed. The
     * result may then contain members that don't exist, and removing them again does no harm.
     */
    private static Membership membershipAt(long index, RecoveredLog log, AppliedState machine) {
        boolean isAhead = machine.applied().index() >= log.snapshot().at().index();
        long from = isAhead ? machine.applied().index() : log.snapshot().at().index();
        Membership membership = isAhead ? machine.membership() : log.snapshot().membership();
        for (Entry entry : log.entries()) {
            if (entry.index() > from && entry.index() <= index && entry.changesMembership()) {
                membership = MembershipChanger.apply(membership, MembershipChangeCodec.decode(entry))
                        .membership();
            }
        }
        return membership;
    }

    private List<MembershipChange> changes(Membership present) {
        List<MembershipChange> changes = new ArrayList<>();
        Membership rest = present;
        if (rest.isJoint()) {
            changes.add(MembershipChange.LEAVE_JOINT);
            rest = MembershipChanger.apply(rest, MembershipChange.LEAVE_JOINT).membership();
        }
        if (!rest.contains(self)) {
            throw new IllegalStateException(
                    "cannot force a new cluster: this member is not in the membership recorded in its WAL: " + rest);
        }
        if (rest.isLearner(self)) {
            changes.add(promotion);
        }
        for (long other : rest.members().without(self).toArray()) {
            changes.add(MembershipChange.single(StepKind.REMOVE, other));
        }
        return changes;
    }

    private RecoveredLog append(RecoveredLog log, List<MembershipChange> changes) {
        long term = log.hardState().term() + 1;
        List<Entry> added = new ArrayList<>();
        for (MembershipChange change : changes) {
            var type = MembershipChangeCodec.typeOf(change);
            added.add(new Entry(
                    type, term, lastIndex(log) + added.size() + 1, MembershipChangeCodec.encode(type, change)));
        }
        HardState alone = new HardState(term, self, lastIndex(log) + added.size());
        log.log().persist(List.of(WalWrite.of(alone, added)));
        log.log().handOver();
        List<Entry> entries = new ArrayList<>(log.entries());
        entries.addAll(added);
        return new RecoveredLog(log.identity(), log.snapshot(), alone, entries, log.log());
    }
}
