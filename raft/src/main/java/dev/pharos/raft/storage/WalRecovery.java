package dev.pharos.raft.storage;

import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.StorageException;
import java.util.List;
import java.util.Optional;

/**
 * Recovers an existing write-ahead log when a member starts.
 *
 * <p>The whole log is checked before anything is changed:
 *
 * <pre>
 *   first pass:  markers, last hard state, identity, checksums --> newest marker with a usable snapshot
 *   second pass: the entries after that snapshot                --> is the hard state possible?
 *   then:        copy a torn tail, overwrite it with zeros, continue
 * </pre>
 */
public final class WalRecovery {
    private static final System.Logger LOG = System.getLogger(WalRecovery.class.getName());

    private final WalDirectory folder;
    private final Disk disk;
    private final SnapshotStore snapshots;
    private final List<SegmentName> segments;

    public WalRecovery(WalDirectory folder, SnapshotStore snapshots) {
        this.folder = folder;
        this.disk = folder.disk();
        this.snapshots = snapshots;
        this.segments = SegmentFinder.find(disk);
        if (segments.isEmpty()) {
            throw StorageException.of("there is no log in " + disk.location());
        }
    }

    /**
     * Reads all segments of a log and its newest snapshot, and repairs nothing. A torn end is no damage.
     *
     * @throws StorageException if something is damaged
     */
    public static LogContent read(Disk disk, SnapshotStore snapshots) {
        List<SegmentName> segments = SegmentFinder.find(disk);
        WalSummary summary = new WalSummary(segments);
        new WalScanner(disk, segments, summary).run();
        Snapshot snapshot = snapshots.newestUsable(summary.markers());
        EntryCollector collector = new EntryCollector(snapshot.at());
        ScanEnd end = new WalScanner(disk, segmentsFrom(segments, snapshot.at()), collector).run();
        HardState hardState = consistentHardState(summary.hardState(), snapshot.at(), collector.last(), end, segments);
        return new LogContent(summary.identity(), snapshot, hardState, collector.entries());
    }

    /** Reads the log, repairs its end if a crash has torn it, and prepares it for appending. */
    public RecoveredLog run() {
        List<EntryId> stored = snapshots.stored();
        EntryId oldest = stored.isEmpty() ? EntryId.ZERO : stored.get(stored.size() - 1);
        return recover(oldest).or(() -> recover(EntryId.ZERO)).orElseThrow();
    }

    /**
     * Reads the log from the segment that contains this position; earlier ones were only kept for lagging members.
     * Empty if no snapshot at or after the position can be used.
     */
    private Optional<RecoveredLog> recover(EntryId oldest) {
        WalSummary summary = new WalSummary(segments);
        ScanEnd end = new WalScanner(disk, segmentsFrom(segments, oldest), summary).run();
        Snapshot snapshot = snapshots.newestUsable(summary.markers());
        return snapshot.at().index() < oldest.index() ? Optional.empty() : Optional.of(recover(summary, end, snapshot));
    }

    private RecoveredLog recover(WalSummary summary, ScanEnd end, Snapshot snapshot) {
        EntryCollector collector = new EntryCollector(snapshot.at());
        new WalScanner(disk, segmentsFrom(segments, snapshot.at()), collector).run();
        HardState hardState = consistentHardState(summary.hardState(), snapshot.at(), collector.last(), end, segments);

        SegmentFinder.removeUnfinished(disk);
        repair(end);
        writeAgain(end);
        snapshots.keepMarked(summary.markers());
        WalEnd walEnd = new WalEnd(end.offset(), end.crc(), collector.last().index(), summary.hardState());
        WriteAheadLog log = WriteAheadLog.resume(folder, summary.identity(), summary.chain(), walEnd);
        return new RecoveredLog(summary.identity(), snapshot, hardState, collector.entries(), log);
    }

    /** The first index of a segment is the one after the end of the log when the segment began. */
    private static List<SegmentName> segmentsFrom(List<SegmentName> segments, EntryId start) {
        int from = segments.size() - 1;
        while (from > 0 && segments.get(from).firstIndex() > start.index()) {
            from--;
        }
        return segments.subList(from, segments.size());
    }

    private static HardState consistentHardState(
            HardState stored, EntryId start, EntryId last, ScanEnd end, List<SegmentName> segments) {
        long commit = Math.max(stored.commit(), start.index());
        if (stored.commit() < 0 || commit > last.index()) {
            throw StorageException.at(
                    segments.get(segments.size() - 1).fileName(),
                    end.offset(),
                    "the log ends with " + last + ", but " + Long.toUnsignedString(stored.commit()) + " is committed");
        }
        return last.term() > stored.term()
                ? new HardState(last.term(), 0, commit)
                : new HardState(stored.term(), stored.vote(), commit);
    }

    private void repair(ScanEnd end) {
        try (DiskFile file = disk.open(newest())) {
            SegmentTail tail = new SegmentTail(file, end.offset());
            if (!tail.isZero()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "{0}/{1}: a torn write at byte {2} is cut off",
                        disk.location(),
                        newest(),
                        Long.toString(end.offset()));
                tail.keepCopy(disk);
                tail.erase();
            }
        }
    }

    /**
     * Makes the recovered data durable. If the last process was killed between a write and its sync, or stopped because
     * the sync failed, the records may only be in the page cache. After a failed sync, the operating system may
     * consider these pages clean, so only writing them again brings them to the disk.
     */
    private void writeAgain(ScanEnd end) {
        try (DiskFile file = disk.open(newest())) {
            new SegmentTail(file, end.provenSynced()).writeAgain(end.offset());
        }
        disk.syncDirectory();
    }

    private String newest() {
        return segments.get(segments.size() - 1).fileName();
    }
}
