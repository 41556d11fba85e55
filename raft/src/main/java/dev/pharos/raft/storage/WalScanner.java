package dev.pharos.raft.storage;

import dev.pharos.raft.codec.EntryCodec;
import dev.pharos.raft.codec.HardStateCodec;
import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.storage.RecordReader.Seed;
import dev.pharos.raft.storage.RecordReader.Step;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.StorageException;
import java.util.List;

/**
 * Reads segments from the first to the last record. A torn write is only accepted at the end of the newest segment. It
 * is never accepted in the head of a segment, which is durable before the segment has its name.
 */
final class WalScanner {
    /** A checksum, the metadata, and a marker or a hard state. */
    private static final int HEAD_RECORDS = 3;

    private final Disk disk;
    private final List<SegmentName> segments;
    private final RecordVisitor visitor;

    WalScanner(Disk disk, List<SegmentName> segments, RecordVisitor visitor) {
        this.disk = disk;
        this.segments = segments;
        this.visitor = visitor;
    }

    ScanEnd run() {
        ScanEnd end = new ScanEnd(0, 0, 0);
        Seed seed = Seed.ANY;
        SegmentName newest = segments.get(segments.size() - 1);
        for (SegmentName segment : segments) {
            try (DiskFile file = disk.open(segment.fileName())) {
                RecordReader reader = new RecordReader(file, end.crc(), seed);
                SyncedPrefix synced = scan(segment, reader);
                requireEnd(segment.equals(newest), file, reader);
                end = new ScanEnd(reader.end(), reader.crc(), synced.proven);
                seed = Seed.CHAINED;
            }
        }
        return end;
    }

    private SyncedPrefix scan(SegmentName segment, RecordReader reader) {
        SyncedPrefix synced = new SyncedPrefix();
        int records = 0;
        visitor.segment(segment);
        while (reader.next() == Step.RECORD) {
            try {
                require(
                        (records == 0) == (reader.type() == RecordType.CRC),
                        "the checksum record is missing or misplaced");
                require(records != 1 || reader.type() == RecordType.METADATA, "the metadata record is missing");
                visit(segment, reader);
            } catch (MalformedRecordException e) {
                throw StorageException.at(segment.fileName(), reader.start(), String.valueOf(e.getMessage()));
            }
            synced.record(reader.type(), reader.end());
            records++;
        }
        if (records < HEAD_RECORDS) {
            throw StorageException.at(
                    segment.fileName(), reader.start(), "the segment header is damaged: " + reader.stopReason());
        }
        return synced;
    }

    private void visit(SegmentName segment, RecordReader reader) {
        switch (reader.type()) {
            case CRC -> {}
            case METADATA -> visitor.identity(LogIdentity.read(reader.data()));
            case ENTRY -> visitor.entry(EntryCodec.read(reader.data()));
            case HARD_STATE -> visitor.hardState(HardStateCodec.read(reader.data()));
            case MARKER -> visitor.marker(SnapshotMarker.read(reader.data()), segment);
        }
    }

    private static void requireEnd(boolean newest, DiskFile file, RecordReader reader) {
        boolean acceptable = switch (reader.stop()) {
            case RECORD -> false;
            case END_OF_FILE -> true;
            case ZEROS ->
                newest
                        ? new TornWriteDetector(file).explainsZerosAt(reader.start())
                        : new SegmentTail(file, reader.start()).isZero();
            case DAMAGED -> newest && new TornWriteDetector(file).explains(reader.damage());
        };
        if (!acceptable) {
            throw StorageException.at(file.name(), reader.start(), reader.stopReason());
        }
    }

    private static void require(boolean holds, String reason) {
        if (!holds) {
            throw new MalformedRecordException(reason);
        }
    }

    /** Receives the records of a log in order. It rejects a record by throwing {@link MalformedRecordException}. */
    interface RecordVisitor {
        default void identity(LogIdentity identity) {}

        default void hardState(HardState hardState) {}

        /** Called before the records of a segment. */
        default void segment(SegmentName segment) {}

        void entry(Entry entry);

        void marker(SnapshotMarker marker, SegmentName segment);
    }

    /**
     * The position after the last valid record of the newest segment, the checksum up to there, and the position up to
     * which later records prove that the data was synced.
     */
    record ScanEnd(long offset, int crc, long provenSynced) {}

    /**
     * Determines up to which position a segment was certainly synced when it was written. A batch consists of entries
     * and markers, followed by at most one hard state, and is synced before anything else is written. So a record after
     * a hard state that follows an entry or marker proves that this entry or marker was synced. It doesn't prove that
     * the hard state was synced, because one that only has a new commit index is written without a sync.
     */
    private static final class SyncedPrefix {
        private long lastSyncedRecordEnd;
        private long batchEnd;
        private long proven;

        void record(RecordType type, long end) {
            proven = Math.max(proven, batchEnd);
            switch (type) {
                case ENTRY, MARKER -> lastSyncedRecordEnd = end;
                case HARD_STATE -> batchEnd = lastSyncedRecordEnd;
                case CRC, METADATA -> {}
            }
        }
    }
}
