package dev.pharos.raft.node;

import dev.pharos.raft.core.RaftCore;
import dev.pharos.raft.core.RaftCore.ProposalOutcome;
import dev.pharos.raft.core.RaftCore.ProposalOutcome.Appended;
import dev.pharos.raft.core.RaftCore.ProposalOutcome.Rejected;
import dev.pharos.raft.core.RaftCore.RejectionReason;
import dev.pharos.raft.core.RaftStatus;
import dev.pharos.raft.core.Ready;
import dev.pharos.raft.error.MembershipChangeRejectedException;
import dev.pharos.raft.error.NodeStoppedException;
import dev.pharos.raft.error.NotLeaderException;
import dev.pharos.raft.error.OverloadedException;
import dev.pharos.raft.error.RaftException;
import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftEvent;
import dev.pharos.raft.model.RaftEvent.RoleChanged;
import dev.pharos.raft.model.RaftEvent.SnapshotOutdated;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Forward;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.node.ActorPool.MailboxActor;
import dev.pharos.raft.statemachine.AppendListener;
import dev.pharos.raft.statemachine.RaftObserver;
import dev.pharos.raft.transport.Transport;
import dev.pharos.raft.transport.Transport.SnapshotDelivery;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The raft loop: owns the {@link RaftCore}, feeds it the inputs from the mailbox, and carries out its output. A turn
 * takes a batch of the waiting inputs and then one {@link Ready}, so batches grow with the load and need no timer. It
 * never blocks: other actors do the slow work, and their confirmations come back as inputs.
 */
final class RaftLoop extends MailboxActor<LoopInput> {
    private static final int MAX_AT_ONCE = 1024;
    private static final int MAX_TICKS_AT_ONCE = 1_000_000;

    private final RaftCore core;
    private final Transport transport;
    private final LogWriter log;
    private final LogReader reader;
    private final Applier<?> applier;
    private final SnapshotCoordinator snapshots;
    private final PendingProposals<?> proposals;
    private final PendingReads reads;
    private final RaftObserver observer;
    private final AppendListener appendListener;

    /** Returns the number of ticks since some moment, even if the loop was paused. */
    private final LongSupplier tickClock;

    private final long maxUnappliedEntries;
    private final int electionTicks;
    private long nowTick;

    /** The term of a leader that is silent or gone, until it is back or a later term has begun; otherwise 0. */
    private long goneTerm;

    private volatile RaftStatus status;

    RaftLoop(
            RaftNodeBuilder<?> setup,
            RaftCore core,
            Mailbox<LoopInput> mailbox,
            LogWriter log,
            LogReader reader,
            Applier<?> applier,
            SnapshotCoordinator snapshots,
            PendingProposals<?> proposals) {
        super("the raft loop", mailbox, MAX_AT_ONCE);
        this.core = core;
        this.transport = setup.transport;
        this.log = log;
        this.reader = reader;
        this.applier = applier;
        this.snapshots = snapshots;
        this.proposals = proposals;
        this.electionTicks = setup.raftOptions.timing().electionTicks();
        this.reads = new PendingReads(setup.random.nextLong(), setup.nodeOptions, Math.max(1, electionTicks / 2));
        this.observer = setup.observer;
        this.appendListener = setup.appendListener;
        this.tickClock = setup.tickClock();
        this.maxUnappliedEntries = setup.nodeOptions.maxUnappliedEntries();
        this.nowTick = tickClock.getAsLong();
        this.status = core.status();
    }

    @Override
    void take(List<LoopInput> inputs) {
        long tickNow = tickClock.getAsLong();
        boolean timePassed = tickNow != nowTick;
        advanceTo(tickNow);
        if (core.isLeaderSilent()) {
            goneTerm = status.term();
        }
        // After a pause, a leader must first check whether it still leads, before it responds to anything. Other
        // members should first read their messages, before they conclude that the leader is dead.
        boolean leads = status.role() == RoleName.LEADER;
        if (timePassed && leads) {
            core.checkTimers();
        }
        for (LoopInput input : inputs) {
            input.into(this);
        }
        if (timePassed && !leads) {
            core.checkTimers();
        }
        reads.ask(core, nowTick);
        processReady(core.ready());
        log.keepFrom(core.neededFrom());
        status = core.status();
        if (status.term() == goneTerm && status.leader() != 0 && !core.isLeaderSilent()) {
            goneTerm = 0;
        }
    }

    private void processReady(Ready ready) {
        ready.sendNow().forEach(this::send);
        ready.write().ifPresent(log::persist);
        appendListener.afterAppend(
                ready.write().map(Ready.Write::entries).orElse(List.of()),
                core.log().applied());
        ready.diskReads().forEach(reader::read);
        ready.restore().ifPresent(applier::restore);
        if (!ready.committed().isEmpty()) {
            applier.apply(ready.committed());
        }
        ready.reads().forEach(grant -> reads.grant(grant.context(), grant.index()));
        ready.events().forEach(this::publishEvent);
        reads.applied(core.log().applied());
    }

    private void send(RaftMessage message) {
        if (message instanceof InstallSnapshot install) {
            snapshots.send(install, transport, deliveryTo(install.to()));
        } else {
            transport.send(message);
        }
    }

    private SnapshotDelivery deliveryTo(long member) {
        return new SnapshotDelivery() {
            @Override
            public void delivered() {
                mailbox().put(loop -> loop.core.snapshotDelivered(member));
            }

            @Override
            public void failed() {
                mailbox().put(loop -> loop.core.snapshotFailed(member));
            }
        };
    }

    private void publishEvent(RaftEvent event) {
        if (event instanceof RoleChanged) {
            reads.leaderChanged();
        } else if (event instanceof SnapshotOutdated) {
            applier.takeSnapshot();
        }
        observer.onEvent(event);
    }

    RaftStatus status() {
        return status;
    }

    RaftCore core() {
        return core;
    }

    private void advanceTo(long tick) {
        core.elapse((int) Math.min(tick - nowTick, MAX_TICKS_AT_ONCE));
        nowTick = tick;
        proposals.expire(nowTick);
        reads.tick(nowTick);
    }

    /**
     * Processes a message. Forwarded proposals have the same limit as the member's own ones. If they are dropped, the
     * proposer finds out when they time out.
     */
    void step(RaftMessage message) {
        if (!(message instanceof Forward forward)) {
            core.step(message);
        } else if (isApplyingTooFarBehind()) {
            observer.onDropped();
        } else {
            core.step(new Forward(
                    forward.envelope(),
                    forward.proposals().stream().map(this::prepare).toList()));
        }
    }

    private Proposal prepare(Proposal proposal) {
        return proposal.type() == EntryType.NORMAL
                ? Proposal.command(appendListener.beforeAppend(proposal.data()))
                : proposal;
    }

    private boolean isApplyingTooFarBehind() {
        RaftLog raftLog = core.log();
        return raftLog.committed() - raftLog.applied() > maxUnappliedEntries;
    }

    void propose(long requestId, Proposal proposal) {
        if (isApplyingTooFarBehind()) {
            proposals.fail(requestId, new OverloadedException("too many committed entries are not applied yet"));
            return;
        }
        ProposalOutcome outcome = core.propose(prepare(proposal));
        if (outcome instanceof Rejected rejected) {
            proposals.fail(requestId, explain(rejected.reason()));
            return;
        }
        proposals.startTimeout(requestId, nowTick, core.status().term());
        if (outcome instanceof Appended appended) {
            proposals.placed(requestId, appended.id());
        }
    }

    void proposeInTerm(long term, long requestId, Proposal proposal) {
        RaftStatus now = core.status();
        if (now.role() == RoleName.LEADER && now.term() == term) {
            propose(requestId, proposal);
        } else {
            proposals.fail(requestId, new NotLeaderException("this member is not the leader of term " + term));
        }
    }

    private static RaftException explain(RejectionReason reason) {
        return switch (reason) {
            case NO_LEADER -> new NotLeaderException("no leader is known");
            case TRANSFERRING -> new NotLeaderException("a leadership transfer is in progress");
            case LEAVING -> new NotLeaderException("the leader is being removed from the cluster");
            case OVERLOADED -> new OverloadedException("the size limit for uncommitted proposals is reached");
            case CHANGE_PENDING -> new MembershipChangeRejectedException("another membership change is in progress");
            case CHANGE_IMPOSSIBLE ->
                new MembershipChangeRejectedException("the change is invalid for the current membership");
        };
    }

    void read(CompletableFuture<Long> future) {
        reads.add(future, nowTick);
    }

    void applied(long index) {
        core.applied(index);
        long term = core.log().termAt(index);
        // A leader that is gone forwards nothing to its successor, so there is nothing to wait for.
        boolean followsGoneLeader = goneTerm != 0 && term > goneTerm;
        proposals.applied(term, nowTick, followsGoneLeader ? 0 : electionTicks);
        if (followsGoneLeader) {
            goneTerm = 0;
            proposals.expire(nowTick);
        }
    }

    void gone(long member) {
        RaftStatus before = core.status();
        if (before.leader() == member) {
            goneTerm = before.term();
        }
        core.gone(member);
    }

    /** Fails the waiting reads and the inputs that are left in the mailbox. Proposals may still be applied. */
    @Override
    void ended() {
        NodeStoppedException reason = new NodeStoppedException("the member stopped");
        reads.failAll(reason);
        List<LoopInput> left = new ArrayList<>();
        mailbox().drainTo(left, Integer.MAX_VALUE);
        left.forEach(input -> input.abandoned(reason));
    }
}
