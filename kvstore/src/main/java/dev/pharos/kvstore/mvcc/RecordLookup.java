package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.model.Event.SubRevision;
import org.jspecify.annotations.Nullable;

/** Finds records by sub-revision. */
@FunctionalInterface
interface RecordLookup {
    /** Returns null if there is no such record or if it has been compacted. */
    @Nullable
    HistoryRow at(SubRevision revision);

    static RecordLookup in(RowReader rowReader) {
        return revision -> {
            byte[] value = rowReader.get(ColumnFamily.HISTORY, HistoryRow.key(revision.revision(), revision.sub()));
            return value == null ? null : HistoryRow.parse(revision, value);
        };
    }
}
