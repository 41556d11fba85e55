package dev.pharos.raft.storage;

import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.storage.RecordReader.Seed;
import dev.pharos.raft.storage.RecordReader.Step;
import dev.pharos.raft.storage.WriteAheadLog.WalDirectory;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.raft.storage.disk.StorageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Opens the log and the snapshots of one member, and locks them until it is closed. New segments are prepared on the
 * {@code background} executor, which may run its tasks late, on any thread, or directly. Not thread-safe.
 */
public final class MemberStorage implements AutoCloseable {
    private final WalDirectory directory;
    private final SnapshotStore snapshots;
    private @Nullable WriteAheadLog log;

    private MemberStorage(WalDirectory directory, SnapshotStore snapshots) {
        this.directory = directory;
        this.snapshots = snapshots;
    }

    /** Uses the directories {@code wal} and {@code snap} in {@code root}, and creates them if necessary. */
    public static MemberStorage inDirectory(Path root, WalOptions options, Executor background) {
        return on(FileSystemDisk.at(root.resolve("wal")), FileSystemDisk.at(root.resolve("snap")), options, background);
    }

    public static MemberStorage on(Disk log, Disk snapshots, WalOptions options, Executor background) {
        return new MemberStorage(new WalDirectory(log, log.lock(), options, background), new SnapshotStore(snapshots));
    }

    /**
     * Returns whether there is a log to recover. A log whose {@link #create} was interrupted by a crash doesn't count.
     */
    public boolean exists() {
        return !SegmentFinder.find(directory.disk()).isEmpty();
    }

    /** Returns the member and the cluster that the log belongs to, or empty if there is no log. */
    public Optional<LogIdentity> identity() {
        return SegmentFinder.find(directory.disk()).stream().findFirst().map(this::readIdentity);
    }

    /** The head of a segment is durable before the segment has its name, so it can be damaged, but not torn. */
    private LogIdentity readIdentity(SegmentName segment) {
        try (DiskFile file = directory.disk().open(segment.fileName())) {
            RecordReader reader = new RecordReader(file, 0, Seed.ANY);
            boolean crcFirst = reader.next() == Step.RECORD && reader.type() == RecordType.CRC;
            if (!crcFirst || reader.next() != Step.RECORD || reader.type() != RecordType.METADATA) {
                throw StorageException.at(segment.fileName(), reader.start(), "the segment header is damaged");
            }
            return LogIdentity.read(reader.data());
        }
    }

    /** Creates an empty log. Fails if there is one already. */
    public RecoveredLog create(LogIdentity identity) {
        if (exists()) {
            throw StorageException.of(
                    "a WAL already exists in " + directory.disk().location());
        }
        if (!snapshots.stored().isEmpty()) {
            throw StorageException.of("snapshots exist, but the WAL is missing in "
                    + directory.disk().location());
        }
        SegmentFinder.removeUnfinished(directory.disk());
        WriteAheadLog created = WriteAheadLog.create(directory, identity);
        log = created;
        return new RecoveredLog(identity, Snapshot.NONE, HardState.INITIAL, List.of(), created);
    }

    /** Recovers the existing log. */
    public RecoveredLog recover() {
        RecoveredLog recovered = new WalRecovery(directory, snapshots).run();
        log = recovered.log();
        return recovered;
    }

    /**
     * Returns a reader for entries that are no longer in memory. It can be used while the log is written; the caller
     * must close it.
     */
    public WalEntryReader openEntryReader() {
        return new WalEntryReader(directory.disk());
    }

    public SnapshotStore snapshots() {
        return snapshots;
    }

    /** Syncs and closes the log, and releases the lock. */
    @Override
    public void close() {
        try {
            if (log != null) {
                log.close();
            }
        } finally {
            directory.lock().close();
        }
    }
}
