package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowBatch;
import dev.pharos.kvstore.backend.SstBulkLoader;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.index.IndexEditor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.index.KeyIndex;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.MvccStore.StoreRevisions;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Objects;

/**
 * Fills an empty backend with the records of an etcd database file. A store with an incomplete import can't be opened.
 * Not thread-safe; open the store afterwards.
 */
public final class StoreImport implements AutoCloseable {
    /** The names of etcd's rows in the bucket {@code meta}. Their values are encoded like the keys of records. */
    public static final String SCHEDULED_COMPACTION = "scheduledCompactRev";

    public static final String FINISHED_COMPACTION = "finishedCompactRev";

    private final Backend backend;
    private final SstBulkLoader history;
    private final IndexEditor newest = KeyIndex.EMPTY.edit();
    private SubRevision last = SubRevision.NONE;
    private long bytes;

    private StoreImport(Backend backend) {
        this.backend = backend;
        this.history = backend.newBulkLoader(ColumnFamily.HISTORY);
    }

    /**
     * Starts an import.
     *
     * @throws IllegalArgumentException if the backend already has records
     */
    public static StoreImport into(Backend backend) {
        try (BackendCursor rows = backend.scan(ColumnFamily.HISTORY)) {
            if (rows.next()) {
                throw new IllegalArgumentException("the store in " + backend.directory() + " is not empty");
            }
        }
        RowBatch begin = backend.newBatch();
        MetaRow.IMPORTING.put(begin, 1);
        backend.write(begin);
        backend.flush();
        return new StoreImport(backend);
    }

    /**
     * Adds the next record, in key order.
     *
     * @throws IllegalArgumentException if the record is malformed or out of order
     */
    public void add(Bytes storageKey, Bytes value) {
        KeyBucketRow stored = new KeyBucketRow(storageKey, value);
        SubRevision subRevision = stored.revision();
        if (subRevision.compareTo(last) <= 0) {
            throw new IllegalArgumentException("record " + subRevision + " is out of order: it follows " + last);
        }
        last = subRevision;
        EncodedKeyValue kv = EncodedKeyValue.decode(value);
        if (kv.key().isEmpty() || (stored.kind() == Kind.PUT && kv.version() < 1)) {
            throw new IllegalArgumentException("record " + subRevision + " has no key or no version");
        }
        put(stored.kind(), subRevision, kv);
    }

    private void put(Kind kind, SubRevision subRevision, EncodedKeyValue kv) {
        IndexEntry before = newest.get(kv.key());
        byte[] back = before == null
                ? RecordHeader.of(kind, 0, 0)
                : RecordHeader.of(kind, before.modifiedRevision(), before.modifiedSub());
        history.put(HistoryRow.key(subRevision.revision(), subRevision.sub()), back, kv.encoded());
        // Only the revisions are needed here.
        newest.put(IndexEntry.dead(kv.key(), subRevision.revision(), subRevision.sub()));
        bytes += KeyBucketRow.storageBytes(kind, kv.encoded());
    }

    /**
     * Completes the import. Afterwards everything is on disk, and the store's revision is that of the last record or of
     * a later compaction.
     *
     * @param scheduledCompaction the value of etcd's row, or -1 if there is none
     * @param finishedCompaction the value of etcd's row, or -1 if there is none
     */
    public void finish(long scheduledCompaction, long finishedCompaction) {
        history.ingest();
        addCurrent();
        long compactRevision = Math.max(scheduledCompaction, finishedCompaction);
        long revision = Math.max(StoreRevisions.FIRST_REVISION, Math.max(last.revision(), compactRevision));
        RowBatch end = backend.newBatch();
        MetaRow.IMPORTING.delete(end);
        MetaRow.REVISION.put(end, revision);
        MetaRow.BYTES_WRITTEN.put(end, bytes);
        if (compactRevision >= 0) {
            MetaRow.SCHEDULED_COMPACTION.put(end, compactRevision);
        }
        if (finishedCompaction >= 0) {
            MetaRow.FINISHED_COMPACTION.put(end, finishedCompaction);
        }
        backend.write(end);
        backend.flush();
    }

    /** Writes the current record of each key, in key order, from the history. */
    private void addCurrent() {
        RecordLookup lookup = RecordLookup.in(backend);
        IndexCursor keys = newest.cursor(KeyRange.all());
        try (SstBulkLoader current = backend.newBulkLoader(ColumnFamily.CURRENT)) {
            while (keys.next()) {
                HistoryRow row =
                        Objects.requireNonNull(lookup.at(new SubRevision(keys.modifiedRevision(), keys.modifiedSub())));
                byte[] head = RecordHeader.of(
                        row.kind(), row.revision().revision(), row.revision().sub());
                current.put(keys.key().toByteArray(), head, row.isPut() ? row.pair() : Bytes.EMPTY);
            }
            current.ingest();
        }
    }

    @Override
    public void close() {
        history.close();
    }
}
