package dev.pharos.kvstore.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.BackendSnapshot;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.MvccStore.StoreRevisions;
import dev.pharos.wire.value.Bytes;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The records of a backend snapshot as etcd stores them in its bucket {@code key}, in order. Not thread-safe. The
 * caller closes the snapshot.
 */
public final class StoreExport implements AutoCloseable {
    private final StoreRevisions revisions;
    private final BackendCursor rows;

    private StoreExport(BackendSnapshot frozen) {
        this.revisions = StoreRevisions.of(frozen);
        this.rows = frozen.scan(ColumnFamily.HISTORY);
    }

    public static StoreExport of(BackendSnapshot frozen) {
        return new StoreExport(frozen);
    }

    public long revision() {
        return revisions.revision();
    }

    /** Returns the compaction rows of etcd's bucket {@code meta}; empty if the store was never compacted. */
    public SortedMap<Bytes, Bytes> compactionRows() {
        SortedMap<Bytes, Bytes> rowsOfMeta = new TreeMap<>();
        addRevision(rowsOfMeta, StoreImport.SCHEDULED_COMPACTION, revisions.compactRevision());
        addRevision(rowsOfMeta, StoreImport.FINISHED_COMPACTION, revisions.finishedRevision());
        return rowsOfMeta;
    }

    private static void addRevision(SortedMap<Bytes, Bytes> rowsOfMeta, String name, long revision) {
        if (revision >= 0) {
            rowsOfMeta.put(
                    Bytes.wrapUnsafe(name.getBytes(UTF_8)), KeyBucketRow.key(Kind.PUT, new SubRevision(revision, 0)));
        }
    }

    /** Moves to the next record. Returns false at the end. */
    public boolean next() {
        return rows.next();
    }

    public KeyBucketRow row() {
        return HistoryRow.parse(rows.key(), rows.value()).toStorage();
    }

    @Override
    public void close() {
        rows.close();
    }
}
