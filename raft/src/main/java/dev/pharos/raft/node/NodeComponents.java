package dev.pharos.raft.node;

import dev.pharos.raft.core.RaftCore;
import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.statemachine.StateMachine;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import dev.pharos.raft.storage.RecoveredLog;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Creates the components of a member and connects them through their mailboxes. It starts no threads. */
final class NodeComponents<R> {
    final Mailbox<LoopInput> mailbox;
    final RaftLoop loop;
    final LogWriter log;
    final LogReader reader;
    final Applier<R> applier;
    final PendingProposals<R> proposals;

    NodeComponents(RaftNodeBuilder<R> setup, RecoveredLog recovered, Executor executor, Consumer<Throwable> onFailure) {
        NodeOptions options = setup.nodeOptions;
        this.mailbox = new Mailbox<>(options.mailboxCapacity());
        this.proposals = new PendingProposals<>(options.maxPendingProposals(), options.timeoutTicks());
        SharedSnapshotStore files = new SharedSnapshotStore(setup.storage.snapshots());
        this.log = new LogWriter(setup, recovered.log(), files, mailbox);
        this.reader = new LogReader(
                setup.storage.openEntryReader(), setup.raftOptions.flow().maxMessageBytes(), mailbox);
        SnapshotCoordinator snapshots =
                new SnapshotCoordinator(options.snapshots(), files, log, executor, onFailure, mailbox);
        AppliedState start = recoverStateMachine(setup.machine, recovered.snapshot());
        snapshots.countRecovered(recovered.entries(), start.applied());
        this.applier = new Applier<>(
                setup.machine, start, proposals, snapshots, appliedSinkInto(mailbox), setup.observer, setup.nanoClock);
        this.loop =
                new RaftLoop(setup, core(setup, recovered, start), mailbox, log, reader, applier, snapshots, proposals);
    }

    /**
     * Returns the applied state. A state machine that has no files of its own, or older ones, first restores the
     * snapshot.
     */
    private static AppliedState recoverStateMachine(StateMachine<?> machine, Snapshot snapshot) {
        AppliedState recovered = machine.recovered();
        if (recovered.applied().index() >= snapshot.at().index()) {
            return recovered;
        }
        machine.restore(snapshot);
        return new AppliedState(snapshot.at(), snapshot.membership());
    }

    private static <R> RaftCore core(RaftNodeBuilder<R> setup, RecoveredLog recovered, AppliedState start) {
        RaftLog raftLog = new RaftLog(
                recovered.snapshot(),
                recovered.entries(),
                recovered.hardState(),
                start.applied().index());
        Membership membership = start.membership();
        RaftCore core = new RaftCore(new RaftCore.Start(
                setup.self, setup.raftOptions, recovered.hardState(), raftLog, membership, setup.random));
        if (setup.machine.requiresSnapshotForNewMembers()) {
            core.requireSnapshotForNewMembers();
        }
        return core;
    }

    private static Applier.AppliedSink appliedSinkInto(Mailbox<LoopInput> mailbox) {
        return new Applier.AppliedSink() {
            @Override
            public void applied(long index) {
                mailbox.put(loop -> loop.applied(index));
            }

            @Override
            public void membershipApplied(Membership membership) {
                mailbox.put(loop -> loop.core().membershipApplied(membership));
            }

            @Override
            public void restored(long index) {
                mailbox.put(loop -> loop.core().restored(index));
            }

            @Override
            public void requireSnapshotForNewMembers() {
                mailbox.put(loop -> loop.core().requireSnapshotForNewMembers());
            }
        };
    }
}
