package dev.pharos.raft.core;

import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftEvent.ImpossibleMessage;
import dev.pharos.raft.model.RaftEvent.MembershipTaken;
import dev.pharos.raft.model.RaftEvent.RoleTaken;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftOptions;
import dev.pharos.raft.model.RaftOptions.PreVote;
import dev.pharos.raft.model.ReadMode;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.model.Snapshot;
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
    private final TermFilter gate;
    private final ReadyBuilder readyBuilder;
    private RaftRole role;
    private RoleTaken lastTold;

    public RaftCore(Start start) {
        Invariant.check(start.self() != 0, "member id 0 means nobody");
        this.state = new CoreState(start);
        this.gate = new TermFilter(state);
        this.readyBuilder = new ReadyBuilder(state);
        this.role = new Follower(state, 0);
        this.lastTold = describeRole();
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
        switch (gate.judge(message, role.leader())) {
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
     * Returns whether a message from this member to itself is invalid. A follower may forward what this member asked
     * before it became the leader; nothing else comes back.
     */
    private boolean isImpossibleEcho(RaftMessage message) {
        boolean passedOn = message instanceof RaftMessage.Forward || message instanceof RaftMessage.ReadIndexRequest;
        return message.from() == state.self && !passedOn;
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

    /** Confirms that the state machine has restored the snapshot that it was given. */
    public void restored(long index) {
        state.log.restored(index);
        state.stalls.applied();
        enter(role.onApplied());
    }

    private void takeMembership(Membership membership) {
        if (!membership.equals(state.membership())) {
            state.changeMembership(membership);
            state.outbox.addEvent(new MembershipTaken(membership));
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
            leader.recalled(readRequest, entries);
        }
    }

    /** Reports that messages to this member may have been lost. */
    public void unreachable(long member) {
        role.onUnreachable(member);
    }

    /**
     * Reports that the process of a member has probably ended. If it is the leader, this member forgets it, so that it
     * may vote at once, and asks for pre-votes. Without pre-votes a single wrong report would depose the leader, and
     * with reads by lease this member has promised to wait; in both cases, it only counts as unreachable.
     */
    public void gone(long member) {
        if (state.options.timing().preVote() == PreVote.OFF
                || state.options.reads().mode() == ReadMode.LEASE) {
            role.onUnreachable(member);
        } else if (role instanceof Follower && member != 0 && member == role.leader()) {
            state.clock.hurry(state.votersBefore(member));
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
        RoleTaken current = describeRole();
        if (!current.equals(lastTold)) {
            lastTold = current;
            state.outbox.addEvent(current);
        }
    }

    private RoleTaken describeRole() {
        return new RoleTaken(role.name(), state.vote.term(), role.leader());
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
}
