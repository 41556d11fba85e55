package dev.pharos.raft.core;

import dev.pharos.raft.core.RaftCore.ProposalOutcome;
import dev.pharos.raft.core.RaftCore.RejectionReason;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.AppendAccepted;
import dev.pharos.raft.model.RaftMessage.AppendRejected;
import dev.pharos.raft.model.RaftMessage.Forward;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.HeartbeatResponse;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RaftMessage.ReadIndexRequest;
import dev.pharos.raft.model.RaftMessage.ReadIndexResponse;
import dev.pharos.raft.model.RaftMessage.TimeoutNow;
import dev.pharos.raft.model.RaftMessage.TransferLeader;
import dev.pharos.raft.model.RaftMessage.VoteRequest;
import dev.pharos.raft.model.RaftMessage.VoteResponse;
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.model.VoteKind;
import java.util.Optional;

/**
 * The behaviour of a member in one role. Each method returns the role that the member has afterwards, which is usually
 * the same one. {@code TermFilter} has checked the messages before: their term is the member's own, or their kind is
 * exempt from that rule. A role ignores the inputs whose methods it doesn't override.
 */
abstract sealed class RaftRole implements RaftMessage.Handler<RaftRole> permits Follower, Candidate, Leader {
    final CoreState state;

    RaftRole(CoreState state) {
        this.state = state;
    }

    abstract RoleName name();

    /** Returns the leader of this term, or 0. */
    abstract long leader();

    /**
     * Advances the clocks of the role. The election timer has already been advanced. Actions that are due wait for
     * {@link #onTimersChecked}.
     */
    void elapse(int ticks) {}

    abstract RaftRole onTimersChecked();

    abstract ProposalOutcome propose(Proposal proposal);

    /** Requests an index at which reads with this context are linearizable. */
    abstract Optional<RejectionReason> readIndex(Payload context);

    /** Called when the disk has confirmed a write. */
    RaftRole onPersisted() {
        return this;
    }

    /** Called when the state machine has applied more entries. */
    RaftRole onApplied() {
        return this;
    }

    /** Called when the membership has changed. */
    RaftRole onMembershipChanged() {
        return this;
    }

    /** Called when messages to this member may have been lost. */
    void onUnreachable(long member) {}

    /** Sends what has become due since the last call. Called once for every {@link Ready}. */
    void flush() {}

    @Override
    public RaftRole onVoteRequest(VoteRequest request) {
        boolean preVote = request.kind() == VoteKind.PRE_VOTE;
        boolean free = state.vote.vote() == request.from()
                || (state.vote.vote() == 0 && leader() == 0)
                || (preVote && request.term() > state.vote.term());
        EntryId own = state.log.last();
        if (!free || !request.last().isAtLeastAsUpToDateAs(own)) {
            respondToVote(request, state.vote.term(), Verdict.REJECTED);
            return this;
        }
        if (!preVote) {
            state.clock.restart();
            state.clock.backOff();
            state.vote.voteFor(request.from());
        }
        respondToVote(request, request.term(), Verdict.GRANTED);
        return this;
    }

    private void respondToVote(VoteRequest request, long term, Verdict verdict) {
        VoteKind kind = request.kind() == VoteKind.PRE_VOTE ? VoteKind.PRE_VOTE : VoteKind.ELECTION;
        state.outbox.send(new VoteResponse(new Envelope(state.self, request.from(), term), kind, verdict));
    }

    @Override
    public RaftRole onAppend(Append append) {
        return this;
    }

    @Override
    public RaftRole onAppendAccepted(AppendAccepted accepted) {
        return this;
    }

    @Override
    public RaftRole onAppendRejected(AppendRejected rejected) {
        return this;
    }

    @Override
    public RaftRole onHeartbeat(Heartbeat heartbeat) {
        return this;
    }

    @Override
    public RaftRole onHeartbeatResponse(HeartbeatResponse response) {
        return this;
    }

    @Override
    public RaftRole onVoteResponse(VoteResponse response) {
        return this;
    }

    @Override
    public RaftRole onInstallSnapshot(InstallSnapshot install) {
        return this;
    }

    @Override
    public RaftRole onTimeoutNow(TimeoutNow timeoutNow) {
        return this;
    }

    @Override
    public RaftRole onTransferLeader(TransferLeader transfer) {
        return this;
    }

    @Override
    public RaftRole onReadIndexRequest(ReadIndexRequest request) {
        return this;
    }

    @Override
    public RaftRole onReadIndexResponse(ReadIndexResponse response) {
        return this;
    }

    @Override
    public RaftRole onForward(Forward forward) {
        return this;
    }
}
