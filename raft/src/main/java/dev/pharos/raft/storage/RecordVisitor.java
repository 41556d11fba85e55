package dev.pharos.raft.storage;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.HardState;

/** Receives the records of a log in order. It rejects a record by throwing {@link MalformedRecordException}. */
interface RecordVisitor {
    default void identity(LogIdentity identity) {}

    default void hardState(HardState hardState) {}

    /** Called before the records of a segment. */
    default void segment(SegmentName segment) {}

    void entry(Entry entry);

    void marker(SnapshotMarker marker, SegmentName segment);
}
