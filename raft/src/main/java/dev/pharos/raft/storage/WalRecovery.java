package dev.pharos.raft.storage;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.storage.WalScanner.RecordVisitor;
import dev.pharos.raft.storage.WalScanner.ScanEnd;
import dev.pharos.raft.storage.WriteAheadLog.WalDirectory;
import dev.pharos.raft.storage.WriteAheadLog.WalEnd;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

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

    private final WalDirectory directory;
    private final Disk disk;
    private final SnapshotStore snapshots;
    private final List<SegmentName> segments;

    WalRecovery(WalDirectory directory, SnapshotStore snapshots) {
        this.directory = directory;
        this.disk = directory.disk();
        this.snapshots = snapshots;
        this.segments = SegmentFinder.find(disk);
        if (segments.isEmpty()) {
            throw StorageException.of("no WAL found in " + disk.location());
        }
    }

    /**
     * Reads all segments of a log and its newest snapshot, and repairs nothing. A torn write at the end does not count
     * as damage.
     *
     * @throws StorageException if something is damaged
     */
    public static LogContent read(Disk disk, SnapshotStore snapshots) {
        List<SegmentName> segments = SegmentFinder.find(disk);
        WalSummary summary = new WalSummary(segments);
        new WalScanner(disk, segments, summary).run();
        Snapshot snapshot = snapshots.newestUsable(summary.markers);
        EntryCollector collector = new EntryCollector(snapshot.at());
        ScanEnd end = new WalScanner(disk, segmentsFrom(segments, snapshot.at()), collector).run();
        HardState hardState = consistentHardState(summary.hardState, snapshot.at(), collector.last(), end, segments);
        return new LogContent(summary.identity(), snapshot, hardState, collector.result());
    }

    /** Reads the log, repairs its end if a crash has torn it, and prepares it for appending. */
    RecoveredLog run() {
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
        Snapshot snapshot = snapshots.newestUsable(summary.markers);
        return snapshot.at().index() < oldest.index() ? Optional.empty() : Optional.of(recover(summary, end, snapshot));
    }

    private RecoveredLog recover(WalSummary summary, ScanEnd end, Snapshot snapshot) {
        EntryCollector collector = new EntryCollector(snapshot.at());
        new WalScanner(disk, segmentsFrom(segments, snapshot.at()), collector).run();
        HardState hardState = consistentHardState(summary.hardState, snapshot.at(), collector.last(), end, segments);

        SegmentFinder.removeUnfinished(disk);
        repair(end);
        writeAgain(end);
        snapshots.keepMarked(summary.markers);
        WalEnd walEnd = new WalEnd(end.offset(), end.crc(), collector.last().index(), summary.hardState);
        WriteAheadLog log = WriteAheadLog.resume(directory, summary.identity(), summary.chain, walEnd);
        return new RecoveredLog(summary.identity(), snapshot, hardState, collector.result(), log);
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
                    "committed entries are missing: the WAL ends at index " + last.index()
                            + ", but the commit index is " + Long.toUnsignedString(stored.commit()));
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
                        "{0}/{1}: truncating a torn write at byte {2}; saving a copy of the segment as *.broken",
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

    /** A log that was only read: its newest usable snapshot, and the entries after it. */
    public record LogContent(LogIdentity identity, Snapshot snapshot, HardState hardState, List<Entry> entries) {
        public LogContent {
            entries = List.copyOf(entries);
        }

        /** Returns the position of the last entry, or of the snapshot if there is none. */
        public EntryId last() {
            return entries.isEmpty()
                    ? snapshot.at()
                    : entries.get(entries.size() - 1).id();
        }

        /** Returns whether nothing was written between the two readings. */
        public boolean endsLike(LogContent other) {
            return last().equals(other.last()) && hardState().equals(other.hardState());
        }
    }

    /** The first pass of the recovery: reads everything except the entries. */
    private static final class WalSummary implements RecordVisitor {
        private final SegmentChain chain;
        private final List<EntryId> markers = new ArrayList<>();
        private HardState hardState = HardState.INITIAL;
        private long lastIndex;
        private @Nullable LogIdentity identity;

        WalSummary(List<SegmentName> segments) {
            this.chain = new SegmentChain(segments);
        }

        @Override
        public void segment(SegmentName segment) {
            lastIndex = Math.max(lastIndex, segment.firstIndex() - 1);
        }

        @Override
        public void identity(LogIdentity found) {
            if (identity != null && !identity.equals(found)) {
                throw new MalformedRecordException("the WAL contains records of both " + identity + " and " + found);
            }
            identity = found;
        }

        /**
         * The checksum doesn't cover the type of a record, and entries and hard states have similar encodings. A record
         * that was mistaken for the other type has values that no member writes.
         */
        @Override
        public void hardState(HardState found) {
            if (found.term() < hardState.term()) {
                throw new MalformedRecordException("the term decreases from " + hardState + " to " + found);
            }
            hardState = found;
        }

        @Override
        public void entry(Entry entry) {
            if (entry.index() <= 0 || entry.term() < 0) {
                throw new MalformedRecordException("an entry has the invalid term/index " + entry.id());
            }
            if (entry.index() <= hardState.commit()) {
                throw new MalformedRecordException("entry " + entry.id()
                        + " overwrites a committed entry; the commit index is " + hardState.commit());
            }
            if (isMistakenHardState(entry)) {
                throw new MalformedRecordException("entry " + entry.id()
                        + " overwrites an earlier entry, but appears to be a hard state with a damaged record type");
            }
            lastIndex = entry.index();
        }

        /**
         * A hard state of term 1 or 2 also decodes as a membership change without data at its commit index. As an
         * entry, it would replace the committed entry and truncate the log after it.
         */
        private boolean isMistakenHardState(Entry entry) {
            return entry.changesMembership()
                    && entry.data().isEmpty()
                    && entry.type().number() >= hardState.term()
                    && entry.index() <= lastIndex;
        }

        @Override
        public void marker(SnapshotMarker marker, SegmentName segment) {
            if (marker.at().index() < 0) {
                throw new MalformedRecordException("a snapshot marker has the invalid term/index " + marker.at());
            }
            markers.add(marker.at());
            lastIndex = Math.max(lastIndex, marker.at().index());
            chain.marked(marker.at().index(), segment.sequence());
        }

        LogIdentity identity() {
            if (identity == null) {
                throw new IllegalStateException("no segment was read");
            }
            return identity;
        }
    }

    /**
     * The second pass of the recovery: collects the entries after the snapshot at {@code start}, with all replacements
     * applied. An entry replaces the one with the same index and all later ones. Entries that are replaced later may
     * have any term, so each one is collected first.
     *
     * <p>The marker of the snapshot replaces the whole log if the snapshot was installed from a leader. This log then
     * starts a segment whose name has the index after the marker, with the marker before all entries. etcd continues
     * its segment, so its installation is recognized by Raft's own rule: the log has a different entry at the index of
     * the snapshot. Any other marker only records that a snapshot was taken.
     */
    private static final class EntryCollector implements RecordVisitor {
        private final EntryId start;
        private final List<Entry> entries = new ArrayList<>();
        /** The first index of the current segment. Empty after the first entry of the segment. */
        private OptionalLong segmentStart = OptionalLong.empty();
        /** Whether the entry at the index of the snapshot has a different term than the snapshot. */
        private boolean isDiverged;

        EntryCollector(EntryId start) {
            this.start = start;
        }

        @Override
        public void segment(SegmentName segment) {
            segmentStart = OptionalLong.of(segment.firstIndex());
        }

        @Override
        public void entry(Entry entry) {
            segmentStart = OptionalLong.empty();
            if (entry.index() <= start.index()) {
                entries.clear();
                isDiverged = entry.index() == start.index() && entry.term() != start.term();
                return;
            }
            long offset = entry.index() - start.index() - 1;
            if (offset > entries.size()) {
                throw new MalformedRecordException("the WAL has a gap between index " + (start.index() + entries.size())
                        + " and entry " + entry.id() + " (replaying from the snapshot at " + start + ")");
            }
            entries.subList((int) offset, entries.size()).clear();
            entries.add(entry);
        }

        /**
         * Some versions of etcd write the entries that arrive with a snapshot before its marker. The commit index then
         * shows that the snapshot has already been installed.
         */
        @Override
        public void hardState(HardState state) {
            isDiverged &= state.commit() < start.index();
        }

        @Override
        public void marker(SnapshotMarker marker, SegmentName segment) {
            EntryId at = marker.at();
            if (at.equals(start)) {
                if (isDiverged || segmentStart.equals(OptionalLong.of(start.index() + 1))) {
                    entries.clear();
                }
                isDiverged = false;
            } else if (at.index() > start.index() && !holds(at)) {
                throw new MalformedRecordException(
                        "the WAL continues from the snapshot at " + at + ", whose file is missing or damaged");
            }
        }

        private boolean holds(EntryId at) {
            long offset = at.index() - start.index() - 1;
            return offset < entries.size() && entries.get((int) offset).term() == at.term();
        }

        /** Omits entries that are older than the snapshot, which remain if etcd wrote the commit index first. */
        List<Entry> result() {
            return entries.isEmpty() || entries.get(0).term() < start.term() ? List.of() : entries;
        }

        EntryId last() {
            List<Entry> result = result();
            return result.isEmpty() ? start : result.get(result.size() - 1).id();
        }
    }
}
