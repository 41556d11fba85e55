package dev.pharos.raft.storage;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The second pass of the recovery: collects the entries after the snapshot at {@code start}, with all replacements
 * applied. An entry replaces the one with the same index and all later ones. A marker replaces the whole log if it
 * comes before all entries of a segment whose name has the index after the marker. That is how the log records the
 * installation of a snapshot from the leader. Any other marker only records that a snapshot was taken.
 */
final class EntryCollector implements RecordVisitor {
    private final EntryId start;
    private final List<Entry> entries = new ArrayList<>();
    /** The first index of the current segment. Empty after the first entry of the segment. */
    private OptionalLong segmentStart = OptionalLong.empty();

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
            return;
        }
        if (entry.term() < start.term()) {
            // A leftover from before a snapshot was installed, in a log that was written by etcd, which doesn't start a
            // new segment for the snapshot.
            return;
        }
        long place = entry.index() - start.index() - 1;
        if (place > entries.size()) {
            throw new MalformedRecordException("entry " + entry.id() + " leaves a gap behind "
                    + (start.index() + entries.size()) + ", starting from the snapshot at " + start);
        }
        entries.subList((int) place, entries.size()).clear();
        entries.add(entry);
    }

    @Override
    public void marker(SnapshotMarker marker, SegmentName segment) {
        EntryId at = marker.at();
        if (at.equals(start)) {
            if (segmentStart.isPresent() && segmentStart.getAsLong() == start.index() + 1) {
                entries.clear();
            }
        } else if (at.index() > start.index() && !holds(at)) {
            throw new MalformedRecordException("the log goes on from a snapshot at " + at + " that cannot be used");
        }
    }

    private boolean holds(EntryId at) {
        long place = at.index() - start.index() - 1;
        return place < entries.size() && entries.get((int) place).term() == at.term();
    }

    List<Entry> entries() {
        return entries;
    }

    EntryId last() {
        return entries.isEmpty() ? start : entries.get(entries.size() - 1).id();
    }
}
