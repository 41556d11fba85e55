package dev.pharos.raft.node;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.statemachine.SnapshotImage;
import dev.pharos.raft.statemachine.StateMachine;
import dev.pharos.raft.storage.SnapshotMarker;
import dev.pharos.raft.transport.Transport;
import dev.pharos.raft.transport.Transport.SnapshotDelivery;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Takes the snapshots of this member, one at a time, and sends the newest one to lagging members. The steps are: freeze
 * the state (apply thread), save and sync the file (executor), write the marker to the log (log thread). Only then may
 * the raft loop compact the log.
 */
final class SnapshotCoordinator {

    private final NodeOptions.SnapshotPolicy policy;
    private final SharedSnapshotStore files;
    private final LogWriter log;
    private final Executor executor;
    private final Consumer<Throwable> onFailure;
    private final Mailbox<LoopInput> toLoop;
    private final AtomicBoolean underWay = new AtomicBoolean();
    private long entriesSince;
    private long bytesSince;

    SnapshotCoordinator(
            NodeOptions.SnapshotPolicy policy,
            SharedSnapshotStore files,
            LogWriter log,
            Executor executor,
            Consumer<Throwable> onFailure,
            Mailbox<LoopInput> toLoop) {
        this.policy = policy;
        this.files = files;
        this.log = log;
        this.executor = executor;
        this.onFailure = onFailure;
        this.toLoop = toLoop;
    }

    /**
     * Counts the entries after the last snapshot that the state machine applied before the restart. Otherwise, a member
     * that restarts often would never take a snapshot, and its log would fill the heap. Called before the start.
     */
    void countRecovered(List<Entry> afterSnapshot, EntryId applied) {
        for (Entry entry : afterSnapshot) {
            if (entry.index() <= applied.index()) {
                entriesSince++;
                bytesSince += entry.sizeBytes();
            }
        }
    }

    /** Called by the apply thread after each batch. Takes a snapshot of the state after {@code at} if one is due. */
    void applied(int entries, long bytes, StateMachine<?> machine, EntryId at, Membership membership) {
        entriesSince += entries;
        bytesSince += bytes;
        if (entriesSince >= policy.everyEntries() || bytesSince >= policy.everyBytes()) {
            takeNow(machine, at, membership);
        }
    }

    /**
     * Called by the apply thread. Takes a snapshot of the state after {@code at}, unless another one is in progress.
     */
    void takeNow(StateMachine<?> machine, EntryId at, Membership membership) {
        if (underWay.compareAndSet(false, true)) {
            entriesSince = 0;
            bytesSince = 0;
            SnapshotImage image = machine.capture(at, membership);
            runOnExecutor(() -> save(image, at, membership));
        }
    }

    private void save(SnapshotImage image, EntryId at, Membership membership) {
        Snapshot snapshot = new Snapshot(at, membership, image.save());
        files.save(snapshot);
        log.mark(SnapshotMarker.of(snapshot), () -> {
            underWay.set(false);
            toLoop.put(loop -> loop.core().snapshotTaken(snapshot, policy.keepEntries(), policy.everyBytes()));
        });
    }

    /** Loads the snapshot that the message names, and sends it. */
    void send(InstallSnapshot message, Transport transport, SnapshotDelivery delivery) {
        runOnExecutor(() -> {
            Optional<Snapshot> snapshot = files.load(message.snapshot().at());
            if (snapshot.isEmpty()) {
                // A newer snapshot has replaced it. The leader will send that one next time.
                delivery.failed();
            } else {
                transport.sendSnapshot(new InstallSnapshot(message.envelope(), snapshot.get()), delivery);
            }
        });
    }

    private void runOnExecutor(Runnable work) {
        executor.execute(() -> {
            try {
                work.run();
            } catch (RuntimeException | Error failure) {
                onFailure.accept(failure);
            }
        });
    }
}
