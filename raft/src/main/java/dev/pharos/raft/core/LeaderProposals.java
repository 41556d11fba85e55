package dev.pharos.raft.core;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.core.RaftCore.ProposalOutcome;
import dev.pharos.raft.core.RaftCore.RejectionReason;
import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Membership.LeaveMode;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.quorum.MembershipChanger;
import java.util.Optional;

/** Decides which proposals a leader appends to its log. */
final class LeaderProposals {
    private final CoreState state;
    private final RaftLog log;
    /**
     * No membership change may be proposed before the entry at this index is applied, because it may be a change
     * itself. A new leader doesn't know which entries it inherited are changes, so it starts with its last index.
     */
    private long pendingChangeIndex;

    /** The last index of the log when this leader was elected. Earlier entries don't count as uncommitted bytes. */
    private final long inherited;

    /**
     * The index of the change that removes this member from the voters, or 0. Nothing is appended after it: otherwise
     * the leaving members would have longer logs than the remaining ones, and would reject their vote requests until
     * they learn that the change is committed.
     */
    private long ownRemovalIndex;

    private long uncommittedBytes;

    LeaderProposals(CoreState state) {
        this.state = state;
        this.log = state.log;
        this.inherited = log.lastIndex();
        this.pendingChangeIndex = inherited;
        this.ownRemovalIndex = inheritedRemoval();
    }

    /** Returns the index of an inherited change that removes this member from the voters, or 0. */
    private long inheritedRemoval() {
        Membership membership = state.membership();
        for (long index = log.applied() + 1; index <= inherited; index++) {
            Entry entry = log.get(index);
            if (entry.changesMembership()) {
                membership = MembershipChanger.apply(membership, MembershipChangeCodec.decode(entry))
                        .membership();
                if (!membership.isVoter(state.self)) {
                    return index;
                }
            }
        }
        return 0;
    }

    void appendEmpty() {
        append(new Proposal(EntryType.NORMAL, Payload.EMPTY));
    }

    ProposalOutcome propose(Proposal proposal) {
        if (ownRemovalIndex > log.applied()) {
            return new ProposalOutcome.Rejected(RejectionReason.LEAVING);
        }
        if (proposal.type() != EntryType.NORMAL) {
            Optional<RejectionReason> rejection = rejectChange(proposal);
            if (rejection.isPresent()) {
                return new ProposalOutcome.Rejected(rejection.get());
            }
            return new ProposalOutcome.Appended(appendChange(proposal).id());
        }
        boolean fits = uncommittedBytes == 0
                || uncommittedBytes + proposal.sizeBytes()
                        <= state.options.flow().maxUncommittedBytes();
        if (!fits) {
            return new ProposalOutcome.Rejected(RejectionReason.OVERLOADED);
        }
        return new ProposalOutcome.Appended(append(proposal).id());
    }

    private Entry appendChange(Proposal proposal) {
        Entry entry = append(proposal);
        pendingChangeIndex = entry.index();
        MembershipChange change = MembershipChangeCodec.decode(entry);
        if (!MembershipChanger.apply(state.membership(), change).membership().isVoter(state.self)) {
            ownRemovalIndex = entry.index();
        }
        return entry;
    }

    private Entry append(Proposal proposal) {
        Entry entry = new Entry(proposal.type(), state.vote.term(), log.lastIndex() + 1, proposal.data());
        log.append(entry);
        uncommittedBytes += proposal.sizeBytes();
        return entry;
    }

    private Optional<RejectionReason> rejectChange(Proposal proposal) {
        if (isChangePending()) {
            return Optional.of(RejectionReason.CHANGE_PENDING);
        }
        MembershipChange change;
        try {
            change = MembershipChangeCodec.decode(proposal.type(), proposal.data());
        } catch (MalformedRecordException malformed) {
            // The data came from a client or a follower, so it is rejected like any other impossible change.
            return Optional.of(RejectionReason.CHANGE_IMPOSSIBLE);
        }
        Membership membership = state.membership();
        if (membership.isJoint() && !change.leavesJoint()) {
            return Optional.of(RejectionReason.CHANGE_PENDING);
        }
        boolean hasZeroId = change.steps().stream().anyMatch(step -> step.member() == 0);
        boolean impossible = hasZeroId
                || MembershipChanger.apply(membership, change).rejection().isPresent();
        return impossible ? Optional.of(RejectionReason.CHANGE_IMPOSSIBLE) : Optional.empty();
    }

    private boolean isChangePending() {
        return pendingChangeIndex > log.applied();
    }

    void leaveJointIfDue() {
        Membership membership = state.membership();
        if (membership.leaveMode() == LeaveMode.AUTOMATIC && !isChangePending()) {
            appendChange(MembershipChangeCodec.propose(MembershipChange.LEAVE_JOINT));
        }
    }

    /** Must be called before the commit index moves to {@code index}. */
    void onCommit(long index) {
        for (long i = Math.max(log.committed(), inherited) + 1; i <= index; i++) {
            uncommittedBytes -= log.get(i).data().size();
        }
    }
}
