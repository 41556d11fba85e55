package dev.pharos.raft.core;

import dev.pharos.raft.core.RaftCore.ProposalOutcome;
import dev.pharos.raft.core.RaftCore.RejectionReason;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RaftMessage.VoteRequest;
import dev.pharos.raft.model.RaftMessage.VoteResponse;
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.RaftOptions.PreVote;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.model.VoteKind;
import dev.pharos.raft.quorum.Quorum;
import dev.pharos.raft.quorum.Quorum.VoteResult;
import dev.pharos.raft.quorum.Quorum.VoteTally;
import java.util.Optional;

/**
 * The role that asks for votes. With pre-vote, it first asks whether it could win, and then starts the real election
 * (Raft 5.2, thesis 9.6).
 */
final class Candidate extends RaftRole {
    private final VoteKind kind;
    private final VoteTally tally = new VoteTally();
    /** Whether this member's own vote is on disk. The other members are asked for their votes only after that. */
    private boolean isOwnVotePersisted;

    /** Whether the leader is gone, so that the other members ask for pre-votes at the same time. */
    private boolean isRacing;

    private Candidate(CoreState state, VoteKind kind) {
        super(state);
        this.kind = kind;
    }

    static VoteKind firstPhase(CoreState state) {
        return state.options.timing().preVote() == PreVote.ON ? VoteKind.PRE_VOTE : VoteKind.ELECTION;
    }

    static RaftRole campaign(CoreState state, VoteKind kind) {
        Candidate candidate = new Candidate(state, kind);
        if (kind == VoteKind.PRE_VOTE) {
            candidate.tally.grant(state.self);
        } else {
            state.vote.advanceTo(state.vote.term() + 1);
            state.vote.voteFor(state.self);
            state.clock.backOff();
        }
        state.clock.restart();
        candidate.askForVotes();
        return candidate.count();
    }

    /** Asks for pre-votes at once, because the leader is gone. */
    static RaftRole race(CoreState state) {
        RaftRole role = campaign(state, VoteKind.PRE_VOTE);
        if (role instanceof Candidate candidate && candidate.kind == VoteKind.PRE_VOTE) {
            candidate.isRacing = true;
        }
        return role;
    }

    /**
     * Two racing pre-candidates that granted each other's pre-votes would split the real vote. So the member with the
     * shorter log, or else the greater ID, withdraws. The other member repeats its request, because the first request
     * may have been ignored while the old leader still seemed alive.
     */
    @Override
    public RaftRole onVoteRequest(VoteRequest request) {
        if (!isRacing || request.kind() != VoteKind.PRE_VOTE || request.term() != campaignTerm()) {
            return super.onVoteRequest(request);
        }
        EntryId own = state.log.last();
        if (own.equals(request.last())
                ? request.from() < state.self
                : request.last().isAtLeastAsUpToDateAs(own)) {
            return Follower.following(state, 0).onVoteRequest(request);
        }
        askForVote(request.from());
        return this;
    }

    private void askForVote(long member) {
        state.outbox.send(new VoteRequest(new Envelope(state.self, member, campaignTerm()), kind, state.log.last()));
    }

    private void askForVotes() {
        MemberSet members = state.membership().voters().union(state.membership().outgoing());
        for (int i = 0; i < members.size(); i++) {
            long member = members.get(i);
            if (member != state.self) {
                askForVote(member);
            }
        }
    }

    private long campaignTerm() {
        return kind == VoteKind.PRE_VOTE ? state.vote.term() + 1 : state.vote.term();
    }

    @Override
    RoleName name() {
        return kind == VoteKind.PRE_VOTE ? RoleName.PRE_CANDIDATE : RoleName.CANDIDATE;
    }

    @Override
    long leader() {
        return 0;
    }

    /** While the disk is still writing this member's vote, a new election would only queue another write. */
    @Override
    RaftRole onTimersChecked() {
        boolean waitsForDisk = kind != VoteKind.PRE_VOTE && !isOwnVotePersisted;
        if (waitsForDisk || !state.clock.isTimeToCampaign()) {
            return this;
        }
        state.clock.restart();
        return state.mayCampaign() ? campaign(state, firstPhase(state)) : Follower.following(state, 0);
    }

    /**
     * This member's vote counts once it is on disk, like every other vote. The timeout for the other votes starts then.
     */
    @Override
    RaftRole onPersisted() {
        if (kind != VoteKind.PRE_VOTE && !isOwnVotePersisted && state.isBallotPersisted()) {
            isOwnVotePersisted = true;
            state.clock.restart();
            tally.grant(state.self);
        }
        return count();
    }

    @Override
    public RaftRole onVoteResponse(VoteResponse response) {
        boolean ofThisPhase = (response.kind() == VoteKind.PRE_VOTE) == (kind == VoteKind.PRE_VOTE);
        boolean granted = response.verdict() == Verdict.GRANTED;
        if (!ofThisPhase || (granted && response.term() != campaignTerm())) {
            return this;
        }
        if (granted) {
            tally.grant(response.from());
        } else {
            tally.reject(response.from());
        }
        return count();
    }

    private RaftRole count() {
        VoteResult result = new Quorum(state.membership()).result(tally);
        return switch (result) {
            case PENDING -> this;
            case LOST -> Follower.following(state, 0);
            case WON -> kind == VoteKind.PRE_VOTE ? campaign(state, VoteKind.ELECTION) : Leader.elected(state);
        };
    }

    @Override
    RaftRole onMembershipChanged() {
        return state.isPromotable() ? count() : Follower.following(state, 0);
    }

    @Override
    public RaftRole onAppend(Append append) {
        return Follower.following(state, append.from()).onAppend(append);
    }

    @Override
    public RaftRole onHeartbeat(Heartbeat heartbeat) {
        return Follower.following(state, heartbeat.from()).onHeartbeat(heartbeat);
    }

    @Override
    public RaftRole onInstallSnapshot(InstallSnapshot install) {
        return Follower.following(state, install.from()).onInstallSnapshot(install);
    }

    @Override
    ProposalOutcome propose(Proposal proposal) {
        return new ProposalOutcome.Rejected(RejectionReason.NO_LEADER);
    }

    @Override
    Optional<RejectionReason> readIndex(Payload context) {
        return Optional.of(RejectionReason.NO_LEADER);
    }
}
