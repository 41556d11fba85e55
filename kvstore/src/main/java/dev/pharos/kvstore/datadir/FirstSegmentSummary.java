package dev.pharos.kvstore.datadir;

import dev.pharos.raft.codec.EntryCodec;
import dev.pharos.raft.codec.HardStateCodec;
import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.storage.LogIdentity;
import dev.pharos.raft.storage.RecordReader;
import dev.pharos.raft.storage.RecordReader.Seed;
import dev.pharos.raft.storage.RecordReader.Step;
import dev.pharos.raft.storage.SegmentName;
import dev.pharos.raft.storage.SnapshotMarker;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.StorageException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The start of a log's first segment, which shows which tool or server wrote it. Reading ends at the first command,
 * because then a member has been running.
 */
final class FirstSegmentSummary {
    /** More members than any cluster has, and few enough to keep in memory. */
    private static final int MAX_CHANGES = 1024;

    private final boolean onlySegment;
    private final List<Entry> changes = new ArrayList<>();
    private @Nullable LogIdentity identity;
    private HardState hardState = HardState.INITIAL;
    private EntryId marker = EntryId.ZERO;
    private boolean hasMore;

    private FirstSegmentSummary(boolean onlySegment) {
        this.onlySegment = onlySegment;
    }

    /**
     * Reads the segment and changes nothing.
     *
     * @throws StorageException if the log is damaged
     */
    static FirstSegmentSummary of(Disk disk, List<SegmentName> segments) {
        FirstSegmentSummary summary = new FirstSegmentSummary(segments.size() == 1);
        try (DiskFile file = disk.open(segments.get(0).fileName())) {
            RecordReader reader = new RecordReader(file, 0, Seed.ANY);
            try {
                summary.read(reader);
            } catch (MalformedRecordException malformed) {
                throw StorageException.at(file.name(), reader.start(), String.valueOf(malformed.getMessage()));
            }
            if (summary.identity == null) {
                throw StorageException.at(file.name(), reader.start(), "the metadata record is missing");
            }
        }
        return summary;
    }

    private void read(RecordReader reader) {
        while (!hasMore && reader.next() == Step.RECORD) {
            switch (reader.type()) {
                case CRC -> {}
                case METADATA -> identity = LogIdentity.read(reader.data());
                case ENTRY -> entry(EntryCodec.read(reader.data()));
                case HARD_STATE -> hardState(HardStateCodec.read(reader.data()));
                case MARKER -> snapshotAt(SnapshotMarker.read(reader.data()));
            }
        }
        if (reader.stop() == Step.DAMAGED) {
            throw new MalformedRecordException(reader.stopReason());
        }
    }

    private void entry(Entry entry) {
        hasMore = isMarked() || !entry.changesMembership() || changes.size() == MAX_CHANGES;
        changes.add(entry);
    }

    private void hardState(HardState found) {
        hasMore = isMarked() && found.commit() != marker.index();
        hardState = found;
    }

    private void snapshotAt(SnapshotMarker found) {
        hasMore = isMarked();
        marker = found.at();
    }

    private boolean isMarked() {
        return marker.index() > 0;
    }

    /**
     * Returns whether the log was created by a restore: it contains the membership entries, the marker of their
     * snapshot, and otherwise only the terms of elections that the member has lost.
     */
    boolean isRestored() {
        return onlySegment
                && !hasMore
                && isMarked()
                && isComplete()
                && hardState.commit() == marker.index()
                && hardState.term() >= marker.term();
    }

    private boolean isComplete() {
        for (int i = 0; i < changes.size(); i++) {
            if (changes.get(i).index() != i + 1) {
                return false;
            }
        }
        return changes.size() == marker.index();
    }

    /** Returns whether there are only membership entries without a snapshot. */
    boolean isUnfinished() {
        return onlySegment && !hasMore && !isMarked();
    }

    LogIdentity identity() {
        if (identity == null) {
            throw new IllegalStateException("the segment has not been read");
        }
        return identity;
    }

    /** Returns the membership entries. */
    List<Entry> changes() {
        return List.copyOf(changes);
    }

    EntryId snapshotAt() {
        return marker;
    }
}
