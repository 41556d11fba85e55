package dev.pharos.raft.node;

import dev.pharos.raft.core.RaftCore;
import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.node.SnapshotCoordinator.Borrowed;
import dev.pharos.raft.statemachine.StateMachine;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import dev.pharos.raft.storage.RecoveredLog;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Creates the components of a member and connects them through their mailboxes. It starts no threads. */
final class NodeComponents<R> {
    private final Mailbox<LoopInput<R>> mailbox;
    private final RaftLoop<R> loop;
    private final LogWriter log;
    private final LogReader reader;
    private final Applier<R> applier;
    private final PendingProposals<R> proposals;

    NodeComponents(RaftNodeBuilder<R> setup, RecoveredLog recovered, Executor borrowed, Consumer<Throwable> onFailure) {
        NodeOptions options = setup.nodeOptions;
        this.mailbox = new Mailbox<>(options.mailboxCapacity());
        this.proposals = new PendingProposals<>(options.maxPendingProposals(), options.timeoutTicks());
        SharedSnapshotStore files = new SharedSnapshotStore(setup.storage.snapshots());
        this.log = new LogWriter(
                new LogWriter.Disks(recovered.log(), files),
                setup.transport,
                logSinkInto(mailbox),
                setup.instrumentation);
        this.reader = new LogReader(
                setup.storage.openEntryReader(),
                setup.raftOptions.flow().maxMessageBytes(),
                (readRequest, entries) -> mailbox.put(loop -> loop.core().entriesRead(readRequest, entries)));
        SnapshotCoordinator snapshots = new SnapshotCoordinator(
                options.snapshots(),
                files,
                log,
                new Borrowed(borrowed, onFailure),
                snapshot -> mailbox.put(loop -> loop.snapshotTaken(snapshot, options.snapshots())));
        AppliedState start = recoverStateMachine(setup.machine, recovered.snapshot());
        this.applier = new Applier<>(
                setup.machine,
                start,
                proposals,
                snapshots,
                new Applier.Reports(appliedSinkInto(mailbox), setup.instrumentation));
        this.loop = new RaftLoop<>(
                setup, core(setup, recovered, start), mailbox, log, reader, applier, snapshots, proposals);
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
        return new RaftCore(new RaftCore.Start(
                setup.self, setup.raftOptions, recovered.hardState(), raftLog, membership, setup.random));
    }

    private static <R> LogWriter.Sink logSinkInto(Mailbox<LoopInput<R>> mailbox) {
        return new LogWriter.Sink() {
            @Override
            public void persisted(long writeNumber) {
                mailbox.put(loop -> loop.persisted(writeNumber));
            }

            @Override
            public void startsAt(long index) {
                mailbox.put(loop -> loop.core().diskStartsAt(index));
            }
        };
    }

    private static <R> Applier.AppliedSink appliedSinkInto(Mailbox<LoopInput<R>> mailbox) {
        return new Applier.AppliedSink() {
            @Override
            public void applied(long index) {
                mailbox.put(loop -> loop.applied(index));
            }

            @Override
            public void membershipApplied(Membership membership) {
                mailbox.put(loop -> loop.membershipApplied(membership));
            }

            @Override
            public void restored(long index) {
                mailbox.put(loop -> loop.restored(index));
            }
        };
    }

    Mailbox<LoopInput<R>> mailbox() {
        return mailbox;
    }

    RaftLoop<R> loop() {
        return loop;
    }

    LogWriter log() {
        return log;
    }

    LogReader reader() {
        return reader;
    }

    Applier<R> applier() {
        return applier;
    }

    PendingProposals<R> proposals() {
        return proposals;
    }
}
