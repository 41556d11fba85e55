package dev.pharos.raft.core;

import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.core.Ready.Write;
import dev.pharos.raft.log.PersistenceTracker;
import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftEvent.ImpossibleMessage;
import dev.pharos.raft.model.RaftEvent.MembershipChanged;
import dev.pharos.raft.model.RaftEvent.RoleChanged;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.AppendAccepted;
import dev.pharos.raft.model.RaftMessage.Forward;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RaftMessage.ReadIndexRequest;
import dev.pharos.raft.model.RaftMessage.VoteRequest;
import dev.pharos.raft.model.RaftMessage.VoteResponse;
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.RaftOptions;
import dev.pharos.raft.model.RaftOptions.PreVote;
import dev.pharos.raft.model.ReadMode;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.model.VoteKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The Raft protocol of one member, as a state machine without threads, clocks or I/O. The caller feeds it inputs in any
 * order, then takes a {@link Ready} and carries it out. It confirms writes with {@link #persisted} and applied entries
 * with {@link #applied}. Any number of writes and applications may be in progress at the same time. Not thread-safe.
 *
 * <pre>
 *                  election timeout            a majority would vote
 *    +----------+ -----------------> +---------------+ --------> +-----------+
 *    | Follower |                    | pre-candidate |           | candidate | --+
 *    +----------+ <----------------- +---------------+           +-----------+   | a majority voted
 *      ^     ^      rejected, leader found                         |     ^       v
 *      |     |                                                     |     |   +--------+
 *      |     +-----------------------------------------------------+     |   | Leader |
 *      |        rejected, leader found, newer term             asked to  |   +--------+
 *      |                                                       campaign -+       |
 *      +-------------------------------------------------------------------------+
 *            newer term, no response from a majority, or removed from the group
 * </pre>
 *
 * <p>What outlives a role, such as the term, the vote and the log, is in {@link CoreState}. A {@link RaftRole} holds
 * the rest, and each of its handlers returns the next role, so nothing has to be reset. Time is passed in as ticks and
 * randomness as a constructor argument, so that a run can be repeated from its seed.
 *
 * <p>A message that no correct member sends is reported and dropped. If messages show that the group itself violates a
 * guarantee (two leaders in a term, a different entry in place of a committed one), the input methods throw as for any
 * other violated invariant, and the member must stop.
 */
public final class RaftCore {
    /** The initial state of a member. */
    public record Start(
            long self,
            RaftOptions options,
            HardState hardState,
            RaftLog log,
            Membership membership,
            RandomGenerator random) {}

    private final CoreState state;
    private final TermFilter termFilter;
    private final ReadyBuilder readyBuilder;
    private RaftRole role;
    private RoleChanged lastReported;

    public RaftCore(Start start) {
        Invariant.check(start.self() != 0, "a member ID is not 0");
        this.state = new CoreState(start);
        this.termFilter = new TermFilter(state);
        this.readyBuilder = new ReadyBuilder(state);
        this.role = new Follower(state, 0);
        this.lastReported = describeRole();
    }

    public void tick() {
        elapse(1);
        checkTimers();
    }

    /**
     * Advances the clock. This is separate from {@link #checkTimers} for a member that was paused: it should first read
     * the messages that arrived meanwhile, and only then conclude that others are silent.
     */
    public void elapse(int ticks) {
        state.elapse(ticks);
        role.elapse(ticks);
    }

    /** Does what is due: campaigns, sends heartbeats, or steps down. */
    public void checkTimers() {
        enter(role.onTimersChecked());
    }

    public void step(RaftMessage message) {
        if (message.to() != state.self || message.from() == 0 || isImpossibleEcho(message)) {
            state.outbox.addEvent(new ImpossibleMessage(message));
            return;
        }
        switch (termFilter.judge(message, role.leader())) {
            case NONE -> {}
            case IN -> enter(message.accept(role));
            case IN_NEWER_TERM -> {
                state.vote.advanceTo(message.term());
                enter(Follower.following(state, TermFilter.leaderBy(message)));
                enter(message.accept(role));
            }
        }
    }

    /**
     * Returns whether a message from this member to itself is invalid. A follower may forward a request that this
     * member sent before it became the leader. No other message returns to its sender.
     */
    private boolean isImpossibleEcho(RaftMessage message) {
        boolean isForwarded = message instanceof RaftMessage.Forward || message instanceof RaftMessage.ReadIndexRequest;
        return message.from() == state.self && !isForwarded;
    }

    public ProposalOutcome propose(Proposal proposal) {
        return role.propose(proposal);
    }

    /** Requests an index at which reads are linearizable. It arrives with a later {@link Ready}, or never. */
    public Optional<RejectionReason> readIndex(Payload context) {
        return role.readIndex(context);
    }

    /** Asks the leader, which may be this member, to transfer leadership to {@code target}. */
    public void transferLeadership(long target) {
        if (target != state.self || role.leader() != state.self) {
            Envelope envelope = new Envelope(target, state.self, state.vote.term());
            enter(role.onTransferLeader(new RaftMessage.TransferLeader(envelope)));
        }
    }

    /**
     * Campaigns without waiting for the election timeout, unless the lease of a leader forbids it. An election in
     * progress continues: a new one would increase the term and invalidate its votes.
     */
    public void campaign() {
        boolean isElecting = role.name() == RoleName.CANDIDATE || role.name() == RoleName.LEADER;
        if (!isElecting && state.mayCampaign() && !state.isBoundByLease()) {
            enter(Candidate.campaign(state, Candidate.firstPhase(state)));
        }
    }

    /** Confirms that a write is on disk. */
    public void persisted(long writeNumber) {
        state.log.persistence().completed(writeNumber);
        state.stalls.diskAnswered();
        enter(role.onPersisted());
    }

    /** Confirms that the state machine has applied all entries up to {@code index}. */
    public void applied(long index) {
        state.log.appliedTo(index);
        state.stalls.applied();
        enter(role.onApplied());
    }

    /**
     * Sets the membership that results from an applied entry. Must be called before {@link #applied} for that entry.
     */
    public void membershipApplied(Membership membership) {
        if (!state.log.awaitsRestore()) {
            takeMembership(membership);
        }
    }

    /** From now on, a member with an empty log is sent a snapshot, even if the log still has its first entry. */
    public void requireSnapshotForNewMembers() {
        state.requiresSnapshotForNewMembers = true;
    }

    /** Confirms that the state machine has restored the snapshot that it was given. */
    public void restored(long index) {
        state.log.restored(index);
        state.stalls.applied();
        enter(role.onApplied());
    }

    private void takeMembership(Membership membership) {
        if (!membership.equals(state.membership())) {
            state.changeMembership(membership);
            state.outbox.addEvent(new MembershipChanged(membership));
            enter(role.onMembershipChanged());
        }
    }

    /**
     * Compacts the log after a snapshot of this member's own state was persisted. Of the entries before the snapshot,
     * {@code keepEntries} stay in memory for lagging members, as far as they fit into {@code keepBytes}. The others are
     * read from disk from now on.
     */
    public void snapshotTaken(Snapshot snapshot, long keepEntries, long keepBytes) {
        state.log.compact(snapshot, snapshot.at().index() - keepEntries, keepBytes);
    }

    /** Sets the first entry that can still be read from disk. */
    public void diskStartsAt(long index) {
        state.log.diskStartsAt(index);
    }

    /** Returns the first entry that other members will need from this one, or empty if none will. */
    public OptionalLong neededFrom() {
        return role instanceof Leader leader ? leader.progressTracker().neededFrom() : OptionalLong.empty();
    }

    /**
     * Delivers the result of a {@link Ready.DiskReadRequest}: the first entries of the span, or none if they no longer
     * exist.
     */
    public void entriesRead(Ready.DiskReadRequest readRequest, List<Entry> entries) {
        if (role instanceof Leader leader) {
            leader.onDiskRead(readRequest, entries);
        }
    }

    /** Reports that messages to this member may have been lost. */
    public void unreachable(long member) {
        role.onUnreachable(member);
    }

    /**
     * Reports that the process of a member has probably exited. If that member is the leader, this member clears its
     * leader, so that it may vote immediately, and asks for pre-votes. Without pre-vote, a single false report would
     * depose the leader, and with lease reads this member must wait. In both cases, the leader only counts as
     * unreachable.
     */
    public void gone(long member) {
        if (state.options.timing().preVote() == PreVote.OFF
                || state.options.reads().mode() == ReadMode.LEASE) {
            role.onUnreachable(member);
        } else if (role instanceof Follower && member != 0 && member == role.leader()) {
            state.clock.startFastRetries(state.votersBefore(member));
            enter(state.mayCampaign() ? Candidate.race(state) : Follower.following(state, 0));
        }
    }

    /** Returns whether this member follows a leader that has sent nothing for half an election timeout. */
    public boolean isLeaderSilent() {
        return role instanceof Follower && role.leader() != 0 && state.isLeaderSilent();
    }

    public void snapshotDelivered(long member) {
        Progress progress = progressOf(member);
        if (progress != null) {
            progress.snapshotDelivered();
        }
    }

    public void snapshotFailed(long member) {
        Progress progress = progressOf(member);
        if (progress != null) {
            progress.snapshotFailed();
        }
    }

    private @Nullable Progress progressOf(long member) {
        return role instanceof Leader leader ? leader.progressTracker().of(member) : null;
    }

    private void enter(RaftRole next) {
        role = next;
    }

    /** Returns everything that is due. The caller must carry it out. */
    public Ready ready() {
        role.flush();
        reportRoleChange();
        return readyBuilder.next();
    }

    private void reportRoleChange() {
        RoleChanged current = describeRole();
        if (!current.equals(lastReported)) {
            lastReported = current;
            state.outbox.addEvent(current);
        }
    }

    private RoleChanged describeRole() {
        return new RoleChanged(role.name(), state.vote.term(), role.leader());
    }

    public RaftStatus status() {
        RaftLog log = state.log;
        return new RaftStatus(
                role.name(),
                state.vote.term(),
                state.vote.vote(),
                role.leader(),
                log.committed(),
                log.applied(),
                log.last(),
                state.membership(),
                log.heldBytes());
    }

    /** Returns the leader's view of the other members; empty if this member doesn't lead. */
    public RaftStatus.Peers peers() {
        if (!(role instanceof Leader leader)) {
            return RaftStatus.Peers.NONE;
        }
        List<RaftStatus.Peer> peers = new ArrayList<>();
        leader.progressTracker()
                .forEach((progress, member) ->
                        peers.add(new RaftStatus.Peer(member, progress.mode(), progress.match(), progress.next())));
        return new RaftStatus.Peers(peers, leader.transferTarget());
    }

    /** Returns the log, for reading only. */
    public RaftLog log() {
        return state.log;
    }

    /**
     * The rules for terms that apply in every role (Raft 5.1), including those of pre-vote and of the quorum check
     * (thesis 4.2.3, 9.6).
     */
    private static final class TermFilter {
        /** Far higher than elections can reach, and far enough from an overflow. */
        private static final long HIGHEST_TERM = Long.MAX_VALUE / 2;

        private final CoreState state;

        TermFilter(CoreState state) {
            this.state = state;
        }

        /** How a message is processed. */
        enum Decision {
            /** The role handles it. */
            IN,
            /** The member first becomes a follower in the term of the message. */
            IN_NEWER_TERM,
            /** The message is dropped. */
            NONE
        }

        Decision judge(RaftMessage message, long leader) {
            if (message.term() < 0 || message.term() > HIGHEST_TERM) {
                return impossible(message);
            }
            boolean outsideTerms = message instanceof Forward || message instanceof ReadIndexRequest;
            if (outsideTerms || message.term() == 0) {
                return outsideTerms && message.term() == 0 ? Decision.IN : impossible(message);
            }
            if (message instanceof VoteRequest request
                    && request.kind() != VoteKind.TRANSFER
                    && state.isBoundByLease()) {
                return Decision.NONE;
            }
            long term = state.vote.term();
            if (message.term() == term) {
                return Decision.IN;
            }
            if (message.term() < term) {
                respondToStaleTerm(message);
                return Decision.NONE;
            }
            return decideOnNewerTerm(message, leader);
        }

        private Decision decideOnNewerTerm(RaftMessage message, long leader) {
            if (message instanceof VoteRequest request) {
                // A member that hears from a leader ignores other candidates. Otherwise a member that was removed or
                // partitioned could disturb the group indefinitely.
                if (request.kind() != VoteKind.TRANSFER && hasActiveLeader(leader)) {
                    return Decision.NONE;
                }
                return request.kind() == VoteKind.PRE_VOTE ? Decision.IN : Decision.IN_NEWER_TERM;
            }
            boolean promise = message instanceof VoteResponse response
                    && response.kind() == VoteKind.PRE_VOTE
                    && response.verdict() == Verdict.GRANTED;
            return promise ? Decision.IN : Decision.IN_NEWER_TERM;
        }

        private boolean hasActiveLeader(long leader) {
            return leader != 0 && !state.clock.isElectionTimeoutOver();
        }

        /**
         * Tells a sender with an older term about the newer term. With pre-vote, the sender wouldn't learn the term
         * from a campaign of this member, and would be stuck.
         */
        private void respondToStaleTerm(RaftMessage message) {
            if (message instanceof Append || message instanceof Heartbeat) {
                state.outbox.send(new AppendAccepted(state.envelopeTo(message.from()), 0));
            } else if (message instanceof VoteRequest request && request.kind() == VoteKind.PRE_VOTE) {
                state.outbox.send(
                        new VoteResponse(state.envelopeTo(message.from()), VoteKind.PRE_VOTE, Verdict.REJECTED));
            }
        }

        private Decision impossible(RaftMessage message) {
            state.outbox.addEvent(new ImpossibleMessage(message));
            return Decision.NONE;
        }

        /** Returns the leader that the member follows after it has adopted the newer term of this message, or 0. */
        static long leaderBy(RaftMessage message) {
            boolean fromLeader =
                    message instanceof Append || message instanceof Heartbeat || message instanceof InstallSnapshot;
            return fromLeader ? message.from() : 0;
        }
    }

    /**
     * Builds the next {@link Ready}. Everything that isn't on disk yet becomes a write. Each message is sent
     * immediately or after that write, depending on what it promises.
     */
    private static final class ReadyBuilder {
        private final CoreState state;
        private final RaftLog log;

        ReadyBuilder(CoreState state) {
            this.state = state;
            this.log = state.log;
        }

        Ready next() {
            Optional<Snapshot> install = log.takeInstall();
            List<Entry> entries = log.unwritten();
            HardState hardState = state.vote.hardState(log.committed());
            boolean hasNewTermOrVote =
                    hardState.hasNewTermOrVote(log.persistence().handedOutState());
            boolean writes = hasNewTermOrVote || install.isPresent() || !entries.isEmpty();

            List<RaftMessage> now = new ArrayList<>();
            List<RaftMessage> after = new ArrayList<>();
            boolean diskIsBehind = writes || !log.persistence().isClean();
            boolean termIsNew = hasNewTermOrVote || !state.isBallotPersisted();
            for (RaftMessage message : state.outbox.takeMessages()) {
                boolean waits = diskIsBehind && Outbox.needsDisk(message, termIsNew);
                (waits ? after : now).add(message);
            }
            Optional<Write> write = writes || !after.isEmpty()
                    ? Optional.of(handOut(hardState, entries, install, after))
                    : Optional.empty();
            Optional<Snapshot> restore = log.takeRestore();
            List<Entry> committed = log.takeCommitted(state.options.flow().maxApplyingBytes());
            Outbox outbox = state.outbox;
            return new Ready(
                    write, now, restore, committed, outbox.takeReads(), outbox.takeDiskReads(), outbox.takeEvents());
        }

        private Write handOut(
                HardState hardState, List<Entry> entries, Optional<Snapshot> install, List<RaftMessage> after) {
            PersistenceTracker persistence = log.persistence();
            boolean changed = !hardState.equals(persistence.handedOutState());
            long number = persistence.handOut(hardState, log.lastIndex());
            return new Write(number, changed ? Optional.of(hardState) : Optional.empty(), entries, install, after);
        }
    }

    /** What happened to a proposal when it was made. */
    public sealed interface ProposalOutcome {
        /** The proposal was appended to the log of this member, which is the leader. It isn't committed yet. */
        record Appended(EntryId id) implements ProposalOutcome {}

        /** The proposal was forwarded to the leader. It may get lost on the way. */
        record Forwarded(long leader) implements ProposalOutcome {}

        /** The proposal was rejected and has no effect. */
        record Rejected(RejectionReason reason) implements ProposalOutcome {}
    }

    /** Why a proposal or a read was rejected. It had no effect, and a later attempt may succeed. */
    public enum RejectionReason {
        /** This member knows no leader. */
        NO_LEADER,
        /** The leader is transferring its leadership. */
        TRANSFERRING,
        /** The leader is about to leave the group. */
        LEAVING,
        /** There are too many uncommitted proposals or waiting reads. */
        OVERLOADED,
        /** Another membership change isn't applied yet, or the group is in a joint configuration. */
        CHANGE_PENDING,
        /** The membership change isn't possible with the current membership. */
        CHANGE_IMPOSSIBLE
    }
}
