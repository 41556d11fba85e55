package dev.pharos.raft.node;

import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.node.ActorPool.MailboxActor;
import dev.pharos.raft.quorum.MembershipChanger;
import dev.pharos.raft.statemachine.RaftObserver;
import dev.pharos.raft.statemachine.StateMachine;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import dev.pharos.raft.statemachine.StateMachine.ChangeVerdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Applies committed entries to the state machine, in order, and reports the progress. */
final class Applier<R> extends MailboxActor<Runnable> {
    /** Receives the progress of the state machine, in order. */
    interface AppliedSink {
        void applied(long index);

        void membershipApplied(Membership membership);

        void restored(long index);

        void requireSnapshotForNewMembers();
    }

    /** The raft loop learns of a batch when the turn ends. */
    private static final int MAX_AT_ONCE = 1;

    /** The interval at which a long batch reports that it makes progress, so that it isn't considered stalled. */
    private static final long PROGRESS_INTERVAL_NANOS = 20_000_000;

    private final StateMachine<R> machine;
    private final PendingProposals<R> proposals;
    private final SnapshotCoordinator snapshots;
    private final AppliedSink sink;
    private final RaftObserver observer;
    private final Stopwatch stopwatch;
    private EntryId applied;
    private long reported;
    private long reportedNanos;
    private Membership membership;

    Applier(
            StateMachine<R> machine,
            AppliedState start,
            PendingProposals<R> proposals,
            SnapshotCoordinator snapshots,
            AppliedSink sink,
            RaftObserver observer,
            LongSupplier nanoClock) {
        super("the applier", new Mailbox<>(Integer.MAX_VALUE), MAX_AT_ONCE);
        this.machine = machine;
        this.applied = start.applied();
        this.reported = applied.index();
        this.membership = start.membership();
        this.proposals = proposals;
        this.snapshots = snapshots;
        this.sink = sink;
        this.observer = observer;
        this.stopwatch = new Stopwatch(nanoClock);
    }

    /** Returns how long the current entry has taken so far. Thread-safe. */
    Duration elapsed() {
        return stopwatch.elapsed();
    }

    void restore(Snapshot snapshot) {
        mailbox().put(() -> restoreNow(snapshot));
    }

    /** Takes a snapshot even if none is due. */
    void takeSnapshot() {
        mailbox().put(() -> snapshots.takeNow(machine, applied, membership));
    }

    void apply(List<Entry> entries) {
        mailbox().put(() -> applyNow(entries));
    }

    @Override
    void take(List<Runnable> work) {
        work.forEach(stopwatch::time);
    }

    private void restoreNow(Snapshot snapshot) {
        machine.restore(snapshot);
        applied = snapshot.at();
        membership = snapshot.membership();
        reported = applied.index();
        proposals.skipThrough(applied.index());
        sink.restored(applied.index());
    }

    private void applyNow(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) {
            Invariant.check(
                    entry.index() == applied.index() + 1,
                    "entries are applied in order and without gaps",
                    entry.index(),
                    applied.index());
            proposals.settle(entry);
            if (entry.changesMembership()) {
                change(entry);
            } else {
                machine.apply(entry, proposals);
            }
            applied = entry.id();
            bytes += entry.sizeBytes();
            reportProgressIfDue();
        }
        machine.batchApplied(proposals);
        observer.onApplied(entries.size());
        snapshots.applied(entries.size(), bytes, machine, applied, membership);
        report(applied.index());
    }

    /**
     * Reports progress during a long batch. The entries of a batch count as applied only when all of them are, so this
     * repeats the last reported index.
     */
    private void reportProgressIfDue() {
        if (stopwatch.lap() - reportedNanos >= PROGRESS_INTERVAL_NANOS) {
            report(reported);
        }
    }

    private void report(long index) {
        reported = index;
        reportedNanos = stopwatch.lap();
        sink.applied(index);
    }

    private void change(Entry entry) {
        MembershipChange change = MembershipChangeCodec.decode(entry);
        boolean accepted = machine.validateChange(entry, change) == ChangeVerdict.ACCEPTED;
        if (accepted) {
            membership = MembershipChanger.apply(membership, change).membership();
        }
        List<Runnable> completions = new ArrayList<>();
        machine.applyMembership(
                entry, membership, (requestId, result) -> completions.add(() -> proposals.complete(requestId, result)));
        if (machine.requiresSnapshotForNewMembers()) {
            sink.requireSnapshotForNewMembers();
        }
        sink.membershipApplied(membership);
        report(entry.index());
        // Only now, because the caller may propose the next change as soon as it has the result.
        completions.forEach(Runnable::run);
    }
}
