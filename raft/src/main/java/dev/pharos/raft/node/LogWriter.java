package dev.pharos.raft.node;

import dev.pharos.raft.core.Ready.Write;
import dev.pharos.raft.node.ActorPool.MailboxActor;
import dev.pharos.raft.statemachine.RaftObserver;
import dev.pharos.raft.storage.SnapshotMarker;
import dev.pharos.raft.storage.WalWrite;
import dev.pharos.raft.storage.WriteAheadLog;
import dev.pharos.raft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Persists the output of the raft loop. It persists all pending jobs with one write and one sync, then
 * sends the messages that had to wait for it, and then confirms the writes. Any disk failure stops the member.
 */
final class LogWriter extends MailboxActor<LogWriter.Job> {
    private static final int MAX_AT_ONCE = 1024;

    private final WriteAheadLog log;
    private final SharedSnapshotStore snapshots;
    private final Transport transport;
    private final Mailbox<LoopInput> toLoop;
    private final RaftObserver observer;
    private final LongSupplier nanoClock;
    private final Stopwatch stopwatch;

    /** The first entry that other members will need. */
    private volatile long neededFrom = Long.MAX_VALUE;

    private long newestMarker;

    LogWriter(RaftNodeBuilder<?> setup, WriteAheadLog log, SharedSnapshotStore snapshots, Mailbox<LoopInput> toLoop) {
        super("the log writer", new Mailbox<>(Integer.MAX_VALUE), MAX_AT_ONCE);
        this.log = log;
        this.snapshots = snapshots;
        this.transport = setup.transport;
        this.toLoop = toLoop;
        this.observer = setup.observer;
        this.nanoClock = setup.nanoClock;
        this.stopwatch = new Stopwatch(nanoClock);
    }

    /** Returns how long the current write has taken so far. Thread-safe. */
    Duration elapsed() {
        return stopwatch.elapsed();
    }

    /** Called by the raft loop. */
    void persist(Write write) {
        mailbox().put(new Persist(write));
    }

    /** Called by the raft loop with the first entry that other members will need, or empty. */
    void keepFrom(OptionalLong index) {
        neededFrom = index.orElse(Long.MAX_VALUE);
    }

    /** Writes a marker for a snapshot whose file is durable, deletes older snapshots, and then runs {@code done}. */
    void mark(SnapshotMarker marker, Runnable done) {
        mailbox().put(new Mark(marker, done));
    }

    @Override
    void take(List<Job> batch) {
        stopwatch.time(() -> write(batch));
        batch.forEach(Job::finish);
    }

    private void write(List<Job> batch) {
        List<WalWrite> writes = new ArrayList<>(batch.size());
        for (Job job : batch) {
            job.prepare().ifPresent(writes::add);
        }
        int entries = 0;
        for (WalWrite write : writes) {
            entries += write.entries().size();
        }
        long before = nanoClock.getAsLong();
        log.persist(writes);
        observer.onLogWrite(entries, nanoClock.getAsLong() - before);
    }

    /** Deletes snapshots that recovery no longer needs, and the log before the oldest remaining one. */
    private void deleteOldSnapshots() {
        ActorPool.shareWork();
        long firstIndex = log.release(snapshots.keepNewest(), neededFrom);
        toLoop.put(loop -> loop.core().diskStartsAt(firstIndex));
    }

    /** A task for the log writer: something to write, and something to do once it is durable. */
    interface Job {
        Optional<WalWrite> prepare();

        void finish();
    }

    private final class Persist implements Job {
        private final Write write;

        Persist(Write write) {
            this.write = write;
        }

        /** Saves the file of the snapshot before its marker is written to the log. */
        @Override
        public Optional<WalWrite> prepare() {
            write.install().ifPresent(snapshots::save);
            Optional<SnapshotMarker> restart = write.install().map(SnapshotMarker::of);
            restart.ifPresent(installed -> newestMarker = installed.at().index());
            return Optional.of(new WalWrite(write.hardState(), write.entries(), Optional.empty(), restart));
        }

        @Override
        public void finish() {
            write.sendAfter().forEach(transport::send);
            long number = write.number();
            toLoop.put(loop -> loop.core().persisted(number));
            if (write.install().isPresent()) {
                deleteOldSnapshots();
            }
        }
    }

    private final class Mark implements Job {
        private final SnapshotMarker marker;
        private final Runnable done;

        Mark(SnapshotMarker marker, Runnable done) {
            this.marker = marker;
            this.done = done;
        }

        /**
         * Skips the marker if the leader has sent a newer snapshot while this member saved its own. The log after the
         * older one has been deleted by then, so recovery must not use that snapshot.
         */
        @Override
        public Optional<WalWrite> prepare() {
            if (marker.at().index() <= newestMarker) {
                return Optional.empty();
            }
            newestMarker = marker.at().index();
            return Optional.of(WalWrite.of(marker));
        }

        @Override
        public void finish() {
            deleteOldSnapshots();
            done.run();
        }
    }
}
