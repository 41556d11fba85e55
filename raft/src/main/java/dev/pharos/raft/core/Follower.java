package dev.pharos.raft.core;

import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.core.RaftCore.ProposalOutcome;
import dev.pharos.raft.core.RaftCore.RejectionReason;
import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftEvent.ImpossibleMessage;
import dev.pharos.raft.model.RaftEvent.MembershipChanged;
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
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.model.VoteKind;
import java.util.List;
import java.util.Optional;

/**
 * The role that accepts entries from the leader, and campaigns if it hears from none (Raft 5.2). Learners always stay
 * followers.
 */
final class Follower extends RaftRole {
    private final FollowerLog log;
    /** 0 if no leader of this term is known. */
    private long leader;

    Follower(CoreState state, long leader) {
        super(state);
        this.log = new FollowerLog(state);
        this.leader = leader;
    }

    /**
     * Returns the follower that a member becomes when it leaves another role. It starts a new election timeout (Raft
     * 5.2).
     */
    static Follower following(CoreState state, long leader) {
        state.clock.restart();
        return new Follower(state, leader);
    }

    @Override
    RoleName name() {
        return RoleName.FOLLOWER;
    }

    @Override
    long leader() {
        return leader;
    }

    @Override
    RaftRole onTimersChecked() {
        if (!state.clock.isTimeToCampaign() || !state.isPromotable()) {
            return this;
        }
        state.clock.restart();
        return state.mayCampaign() ? Candidate.campaign(state, Candidate.firstPhase(state)) : this;
    }

    /**
     * Ignores the request if the state machine is stalled, because this member would be no better as a leader than the
     * current one.
     */
    @Override
    public RaftRole onTimeoutNow(TimeoutNow timeoutNow) {
        return state.mayCampaign() && !state.stalls.isApplyStalled()
                ? Candidate.campaign(state, VoteKind.TRANSFER)
                : this;
    }

    @Override
    public RaftRole onAppend(Append append) {
        recordLeaderContact(append.from());
        log.append(append);
        return this;
    }

    @Override
    public RaftRole onHeartbeat(Heartbeat heartbeat) {
        recordLeaderContact(heartbeat.from());
        if (heartbeat.commit() > state.log.lastIndex()) {
            state.outbox.addEvent(new ImpossibleMessage(heartbeat));
            return this;
        }
        state.log.commitTo(heartbeat.commit());
        state.outbox.send(new HeartbeatResponse(state.envelopeTo(heartbeat.from()), heartbeat.context()));
        return this;
    }

    @Override
    public RaftRole onInstallSnapshot(InstallSnapshot install) {
        recordLeaderContact(install.from());
        log.install(install);
        return this;
    }

    /** If the leader is cut off, its followers needn't wait for longer than the shortest election timeout. */
    @Override
    void onUnreachable(long member) {
        if (member == leader && leader != 0) {
            state.clock.shortenTimeout(state.votersBefore(member));
        }
    }

    private void recordLeaderContact(long from) {
        Invariant.check(leader == 0 || leader == from, "a term has at most one leader", leader, from);
        leader = from;
        state.leaderHeard();
    }

    @Override
    ProposalOutcome propose(Proposal proposal) {
        if (leader == 0) {
            return new ProposalOutcome.Rejected(RejectionReason.NO_LEADER);
        }
        state.outbox.send(new Forward(new Envelope(state.self, leader, 0), List.of(proposal)));
        return new ProposalOutcome.Forwarded(leader);
    }

    /** Forwards proposals that were sent to this member by mistake to the leader, but never back to the sender. */
    @Override
    public RaftRole onForward(Forward forward) {
        if (leader != 0 && leader != forward.from()) {
            state.outbox.send(new Forward(new Envelope(forward.from(), leader, 0), forward.proposals()));
        }
        return this;
    }

    /** Forwards the request to the leader, unless the target already leads. */
    @Override
    public RaftRole onTransferLeader(TransferLeader transfer) {
        if (leader != 0 && leader != transfer.from()) {
            Envelope envelope = new Envelope(transfer.from(), leader, state.vote.term());
            state.outbox.send(new TransferLeader(envelope));
        }
        return this;
    }

    @Override
    Optional<RejectionReason> readIndex(Payload context) {
        if (leader == 0) {
            return Optional.of(RejectionReason.NO_LEADER);
        }
        state.outbox.send(new ReadIndexRequest(new Envelope(state.self, leader, 0), context));
        return Optional.empty();
    }

    @Override
    public RaftRole onReadIndexResponse(ReadIndexResponse response) {
        state.outbox.grantRead(response.context(), response.index());
        return this;
    }

    /** Keeps the log of a follower equal to the leader's. */
    private static final class FollowerLog {
        private static final long HIGHEST_INDEX = Long.MAX_VALUE / 2;

        private final CoreState state;
        private final RaftLog log;

        FollowerLog(CoreState state) {
            this.state = state;
            this.log = state.log;
        }

        void append(Append append) {
            EntryId previous = append.previous();
            if (!isPossible(append)) {
                state.outbox.addEvent(new ImpossibleMessage(append));
                return;
            }
            if (previous.index() < log.committed()) {
                accept(append.from(), log.committed());
                return;
            }
            if (!log.holds(previous)) {
                EntryId hint = log.lastAtOrBelow(previous.index(), previous.term());
                state.outbox.send(new AppendRejected(state.envelopeTo(append.from()), previous.index(), hint));
                return;
            }
            if (!append.entries().isEmpty() && isFull()) {
                return;
            }
            log.replaceAfter(previous, append.entries());
            long lastNew = previous.index() + append.entries().size();
            log.commitTo(Math.min(append.commit(), lastNew));
            accept(append.from(), lastNew);
        }

        /**
         * Returns whether the state machine lags so far behind that no more entries may be accepted. They are treated
         * as lost, and the leader sends them again after a later heartbeat. Only committed entries count: they will be
         * applied in any case, while uncommitted ones may need further entries to become committed.
         */
        private boolean isFull() {
            return log.unappliedBytes() > state.options.flow().maxUnappliedBytes();
        }

        /**
         * Returns whether a correct leader can have sent this: indexes are consecutive, terms never decrease, and none
         * is above the leader's own.
         */
        private static boolean isPossible(Append append) {
            EntryId before = append.previous();
            if (before.index() < 0 || before.term() < 0) {
                return false;
            }
            for (Entry entry : append.entries()) {
                if (entry.index() != before.index() + 1 || entry.term() < before.term()) {
                    return false;
                }
                before = entry.id();
            }
            return before.term() <= append.term();
        }

        /**
         * Replaces the log with the snapshot, unless the log has already committed that much. If the log contains the
         * position of the snapshot, it keeps the entries after it (Raft 7).
         */
        void install(InstallSnapshot install) {
            Snapshot snapshot = install.snapshot();
            EntryId at = snapshot.at();
            if (at.index() <= 0 || at.index() > HIGHEST_INDEX || at.term() <= 0 || at.term() > install.term()) {
                state.outbox.addEvent(new ImpossibleMessage(install));
                return;
            }
            if (at.index() <= log.committed()) {
                accept(install.from(), log.committed());
                return;
            }
            if (log.holds(at)) {
                log.commitTo(at.index());
                accept(install.from(), log.committed());
                return;
            }
            log.install(snapshot);
            if (!snapshot.membership().equals(state.membership())) {
                state.changeMembership(snapshot.membership());
                state.outbox.addEvent(new MembershipChanged(snapshot.membership()));
            }
            accept(install.from(), at.index());
        }

        private void accept(long leader, long index) {
            state.outbox.send(new AppendAccepted(state.envelopeTo(leader), index));
        }
    }
}
