package dev.pharos.raft.core;

import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.core.RaftCore.ProposalOutcome;
import dev.pharos.raft.core.RaftCore.RejectionReason;
import dev.pharos.raft.core.Ready.DiskReadRequest;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftEvent.ImpossibleMessage;
import dev.pharos.raft.model.RaftEvent.LeaderStalled;
import dev.pharos.raft.model.RaftEvent.QuorumLost;
import dev.pharos.raft.model.RaftEvent.TransferAbandoned;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.AppendAccepted;
import dev.pharos.raft.model.RaftMessage.AppendRejected;
import dev.pharos.raft.model.RaftMessage.Forward;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.HeartbeatResponse;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RaftMessage.ReadIndexRequest;
import dev.pharos.raft.model.RaftMessage.TimeoutNow;
import dev.pharos.raft.model.RaftMessage.TransferLeader;
import dev.pharos.raft.model.RoleName;
import java.util.List;
import java.util.Optional;

/**
 * The leader of one term. It accepts proposals, replicates its log, commits what a quorum holds (Raft 5.3, 5.4.2), and
 * steps down if it hasn't heard from a quorum.
 */
final class Leader extends RaftRole {
    private final ProgressTracker tracker;
    private final Replicator replicator;
    private final LeaderReads reads;
    private final LeaderProposals proposals;
    private final LeaderTransferState transfer;
    private int ticksSinceHeartbeat;
    /**
     * How many ticks this member must be stalled before it retries a leadership transfer. Doubles with each
     * attempt.
     */
    private int ticksToNextTransfer;

    private Leader(CoreState state) {
        super(state);
        long last = state.log.lastIndex();
        this.tracker = new ProgressTracker(state.self, state.membership(), last, state.options.flow());
        this.reads = new LeaderReads(state);
        this.replicator = new Replicator(state, tracker, reads.rounds());
        this.proposals = new LeaderProposals(state);
        this.transfer = new LeaderTransferState(state);
        this.ticksToNextTransfer = state.options.timing().electionTicks();
    }

    /**
     * Creates the leader after a won election. Its first entry is empty and serves to commit the entries of earlier
     * terms (Raft 8).
     */
    static Leader elected(CoreState state) {
        Leader leader = new Leader(state);
        state.clock.restart();
        leader.proposals.appendEmpty();
        return leader;
    }

    @Override
    RoleName name() {
        return RoleName.LEADER;
    }

    @Override
    long leader() {
        return state.self;
    }

    ProgressTracker progressTracker() {
        return tracker;
    }

    long transferTarget() {
        return transfer.target();
    }

    /** Ignores entries that were read from disk for an earlier term. */
    void onDiskRead(DiskReadRequest readRequest, List<Entry> entries) {
        if (readRequest.term() == state.vote.term()) {
            replicator.onDiskRead(readRequest, entries);
        }
    }

    @Override
    void elapse(int ticks) {
        reads.elapse(ticks);
        replicator.elapse(ticks);
        ticksSinceHeartbeat += ticks;
    }

    @Override
    RaftRole onTimersChecked() {
        if (state.clock.isElectionTimeoutOver()) {
            state.clock.heardLeader();
            transfer.abandon();
            if (!tracker.checkQuorumActive()) {
                state.outbox.addEvent(new QuorumLost(state.vote.term()));
                return Follower.following(state, 0);
            }
        }
        transferLeadershipIfStalled();
        if (ticksSinceHeartbeat >= state.options.timing().heartbeatTicks()) {
            ticksSinceHeartbeat = 0;
            if (reads.renewsLease()) {
                reads.startRound();
            }
            replicator.sendHeartbeats();
        }
        return this;
    }

    /**
     * Transfers leadership if this member is stalled. A leader applies only entries that are on its own disk, so while
     * that disk or the state machine is stalled, clients get no response although the other members are healthy. The
     * successor is the next voter that holds all committed entries.
     */
    private void transferLeadershipIfStalled() {
        int stalledTicks = state.stalls.stalledTicks();
        if (stalledTicks == 0) {
            ticksToNextTransfer = state.options.timing().electionTicks();
        } else if (stalledTicks >= ticksToNextTransfer && !transfer.isUnderWay()) {
            long successor = successor();
            if (successor != 0) {
                ticksToNextTransfer *= 2;
                state.outbox.addEvent(new LeaderStalled(state.vote.term(), successor));
                startTransfer(successor);
            }
        }
    }

    /** Returns the next reachable voter after the last one that was asked, or 0 if none holds all committed entries. */
    private long successor() {
        MemberSet voters = state.membership().voters();
        long candidate = transfer.lastTarget();
        for (int i = 0; i < voters.size(); i++) {
            candidate = voters.after(candidate);
            Progress progress = tracker.of(candidate);
            if (progress != null && progress.isWithinReach() && progress.match() >= state.log.committed()) {
                return candidate;
            }
        }
        return 0;
    }

    @Override
    void onUnreachable(long member) {
        Progress progress = tracker.of(member);
        if (progress != null) {
            progress.unreachable();
        }
    }

    @Override
    ProposalOutcome propose(Proposal proposal) {
        return transfer.isUnderWay()
                ? new ProposalOutcome.Rejected(RejectionReason.TRANSFERRING)
                : proposals.propose(proposal);
    }

    /** Proposals that are rejected here are lost. The follower that forwarded them finds out when they time out. */
    @Override
    public RaftRole onForward(Forward forward) {
        forward.proposals().forEach(this::propose);
        return this;
    }

    @Override
    Optional<RejectionReason> readIndex(Payload context) {
        if (reads.isFull()) {
            return Optional.of(RejectionReason.OVERLOADED);
        }
        reads.add(state.self, context);
        return Optional.empty();
    }

    @Override
    public RaftRole onReadIndexRequest(ReadIndexRequest request) {
        if (!reads.isFull()) {
            reads.add(request.from(), request.context());
        }
        return this;
    }

    @Override
    public RaftRole onAppendAccepted(AppendAccepted accepted) {
        Progress progress = tracker.of(accepted.from());
        if (progress == null) {
            return this;
        }
        if (accepted.index() > state.log.lastIndex()) {
            state.outbox.addEvent(new ImpossibleMessage(accepted));
            return this;
        }
        progress.heard();
        if (accepted.index() == 0) {
            // A response with index 0 only serves to depose an older leader. It says nothing about the log.
            return this;
        }
        progress.accepted(accepted.index(), state.log.firstIndex());
        transfer.onMatch(accepted.from(), progress.match());
        return commit();
    }

    @Override
    public RaftRole onAppendRejected(AppendRejected rejected) {
        Progress progress = tracker.of(rejected.from());
        if (progress != null) {
            EntryId hint = rejected.hint();
            progress.heard();
            progress.rejected(rejected.rejected(), lastPossibleMatch(hint));
        }
        return this;
    }

    /**
     * Returns the last index at which the logs can agree. Older versions of etcd send no term in the hint; the hint is
     * then the end of their log.
     */
    private long lastPossibleMatch(EntryId hint) {
        return hint.term() == 0
                ? hint.index()
                : state.log.lastAtOrBelow(hint.index(), hint.term()).index();
    }

    @Override
    public RaftRole onHeartbeatResponse(HeartbeatResponse response) {
        Progress progress = tracker.of(response.from());
        long round = ReadIndexRounds.roundOf(response.context());
        if (round < 0 || round > reads.rounds().round()) {
            state.outbox.addEvent(new ImpossibleMessage(response));
        } else if (progress != null) {
            progress.answeredHeartbeat(round, state.log.lastIndex());
            reads.confirm(tracker.roundAnsweredByQuorum(reads.rounds().round()));
        }
        return this;
    }

    @Override
    public RaftRole onAppend(Append append) {
        return rejectOtherLeader(append);
    }

    @Override
    public RaftRole onHeartbeat(Heartbeat heartbeat) {
        return rejectOtherLeader(heartbeat);
    }

    @Override
    public RaftRole onInstallSnapshot(InstallSnapshot install) {
        return rejectOtherLeader(install);
    }

    /**
     * A second leader in the same term would be a bug, but only if it is a member. Messages from non-members prove
     * nothing.
     */
    private RaftRole rejectOtherLeader(RaftMessage fromLeader) {
        if (!state.membership().contains(fromLeader.from())) {
            state.outbox.addEvent(new ImpossibleMessage(fromLeader));
            return this;
        }
        Invariant.check(false, "a term has at most one leader", state.self, fromLeader.from());
        return this;
    }

    @Override
    RaftRole onPersisted() {
        return commit();
    }

    /**
     * Only entries of the current term are committed by counting replicas. Earlier entries are committed along with
     * them (Raft 5.4.2).
     */
    private RaftRole commit() {
        long reached = tracker.matchedByQuorum(state.log.persistence().persistedIndex());
        if (reached > state.log.committed() && state.log.termAt(reached) == state.vote.term()) {
            proposals.onCommit(reached);
            state.log.commitTo(reached);
            reads.onCommit();
        }
        return this;
    }

    /** Leaves the joint configuration once it is applied, if it should end automatically. */
    @Override
    RaftRole onApplied() {
        proposals.leaveJointIfDue();
        return this;
    }

    /**
     * A leader that is no longer a voter steps down once the change is applied (thesis 4.2.2). Until then it counts
     * itself, because changes take effect when they are applied.
     */
    @Override
    RaftRole onMembershipChanged() {
        tracker.changeTo(state.membership(), state.log.lastIndex());
        transfer.onMembershipChanged();
        if (!state.membership().isVoter(state.self)) {
            replicator.flush();
            return Follower.following(state, 0);
        }
        reads.confirm(tracker.roundAnsweredByQuorum(reads.rounds().round()));
        return commit();
    }

    @Override
    public RaftRole onTransferLeader(TransferLeader request) {
        startTransfer(request.from());
        return this;
    }

    private void startTransfer(long successor) {
        Progress progress = tracker.of(successor);
        if (progress != null && state.membership().isVoter(successor) && transfer.begin(successor)) {
            reads.giveUpLease();
            transfer.onMatch(successor, progress.match());
        }
    }

    @Override
    void flush() {
        if (reads.wantsRound()) {
            reads.startRound();
            replicator.sendHeartbeats();
            reads.confirm(tracker.roundAnsweredByQuorum(reads.rounds().round()));
        }
        replicator.flush();
    }

    /**
     * A leadership transfer to a chosen member (thesis 3.10). Meanwhile the leader accepts no proposals, so that the
     * target can catch up. The transfer is abandoned if it takes longer than an election timeout.
     */
    private static final class LeaderTransferState {
        private final CoreState state;
        /** 0 if no transfer is in progress. */
        private long target;
        /** The target of the latest transfer, in progress or not; 0 before the first one. */
        private long lastTarget;

        private boolean isTimeoutNowSent;

        LeaderTransferState(CoreState state) {
            this.state = state;
        }

        boolean isUnderWay() {
            return target != 0;
        }

        long target() {
            return target;
        }

        long lastTarget() {
            return lastTarget;
        }

        /**
         * Starts a transfer and restarts the election timeout. Returns false if this transfer is already in progress.
         */
        boolean begin(long member) {
            if (member == target) {
                return false;
            }
            abandon();
            target = member;
            lastTarget = member;
            isTimeoutNowSent = false;
            state.clock.heardLeader();
            return true;
        }

        /** Tells the target to campaign as soon as it has the whole log. */
        void onMatch(long member, long match) {
            if (member == target && !isTimeoutNowSent && match == state.log.lastIndex()) {
                isTimeoutNowSent = true;
                state.outbox.send(new TimeoutNow(state.envelopeTo(target)));
            }
        }

        void onMembershipChanged() {
            if (isUnderWay() && !state.membership().isVoter(target)) {
                abandon();
            }
        }

        void abandon() {
            if (isUnderWay()) {
                state.outbox.addEvent(new TransferAbandoned(target));
                target = 0;
            }
        }
    }
}
