package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowBatch;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.index.IndexEditor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.EncodedKeyValue.Metadata;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.MvccStore.StoreRevisions;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes that aren't published yet: rows for the next batch, the edited index, and records that can't be read from
 * disk yet. Owned by the apply thread.
 */
final class StagedChanges {
    private final RowReader rowReader;
    private final RowBatch batch;
    private final IndexEditor editor;
    private final StoreSizeTracker sizeTracker;
    private final RecordLookup publishedRecords;
    private final RecordLookup records = this::recordAt;
    private long publishedRevision;
    private long revision;
    private long compactRevision;
    private EventList events = new EventList();

    /** The index of the first event of each staged revision. Revisions are consecutive. */
    private int[] starts = new int[64];

    private int stagedRevisions;

    /** The sum of {@link MvccStore#indexBytesOf} for the deleted keys in the index. */
    private long deletedKeyBytes;

    StagedChanges(Backend backend, IndexEditor editor, StoreSizeTracker sizeTracker, StoreRevisions revisions) {
        this.rowReader = backend;
        this.batch = backend.newBatch();
        this.editor = editor;
        this.publishedRecords = RecordLookup.in(backend);
        this.sizeTracker = sizeTracker;
        this.publishedRevision = revisions.revision();
        this.revision = revisions.revision();
        this.compactRevision = revisions.compactRevision();
        for (IndexCursor keys = editor.cursor(KeyRange.all()); keys.next(); ) {
            deletedKeyBytes += keys.isLive() ? 0 : MvccStore.indexBytesOf(keys.keyLength());
        }
    }

    long deletedKeyBytes() {
        return deletedKeyBytes;
    }

    /** Removes a deleted key whose history is compacted. */
    void forget(Bytes key) {
        editor.remove(key);
        batch.delete(ColumnFamily.CURRENT, key.toByteArray());
        deletedKeyBytes -= MvccStore.indexBytesOf(key.length());
    }

    RowBatch batch() {
        return batch;
    }

    IndexEditor editor() {
        return editor;
    }

    long revision() {
        return revision;
    }

    long compactRevision() {
        return compactRevision;
    }

    void compacted(long newCompactRevision) {
        compactRevision = newCompactRevision;
    }

    void advanceTo(long newRevision) {
        revision = newRevision;
    }

    /** Returns the store with all staged changes, as of a revision. */
    ReadSnapshot snapshotAt(long asOf, ReadMeter meter) {
        return new ReadSnapshot(
                editor, rowReader, records, asOf, publishedRevision, compactRevision, () -> compactRevision, meter);
    }

    @Nullable
    IndexEntry entry(Bytes key) {
        return editor.get(key);
    }

    EncodedKeyValue put(SubRevision subRevision, Bytes key, Bytes value, long lease) {
        IndexEntry before = editor.get(key);
        IndexEntry living = before != null && before.isLive() ? before : null;
        if (before != null && living == null) {
            deletedKeyBytes -= MvccStore.indexBytesOf(key.length());
        }
        long createRevision = living == null ? subRevision.revision() : living.createRevision();
        long version = living == null ? 1 : living.version() + 1;
        EncodedKeyValue kv =
                EncodedKeyValue.of(key, value, new Metadata(createRevision, subRevision.revision(), version, lease));
        record(new Event(Kind.PUT, subRevision.revision(), subRevision.sub(), kv, positionOf(before)), kv.encoded());
        long pairBytes = EncodedKeyValue.sizeInResponse(kv.encoded().length());
        editor.put(new IndexEntry(key, subRevision.revision(), subRevision.sub(), createRevision, version, pairBytes));
        return kv;
    }

    /** Deletes a live key. */
    void delete(SubRevision subRevision, Bytes key, SubRevision newest) {
        EncodedKeyValue shown = HistoryRow.deletion(key, subRevision.revision());
        Bytes tombstone = EncodedKeyValue.tombstone(key).encoded();
        record(new Event(Kind.DELETE, subRevision.revision(), subRevision.sub(), shown, newest), tombstone);
        editor.put(IndexEntry.dead(key, subRevision.revision(), subRevision.sub()));
        deletedKeyBytes += MvccStore.indexBytesOf(key.length());
    }

    private static SubRevision positionOf(@Nullable IndexEntry entry) {
        return entry == null ? SubRevision.NONE : new SubRevision(entry.modifiedRevision(), entry.modifiedSub());
    }

    private void record(Event event, Bytes pair) {
        Bytes currentPair = event.kind() == Kind.PUT ? pair : Bytes.EMPTY;
        byte[] currentHeader = RecordHeader.of(event.kind(), event.revision(), event.sub());
        SubRevision previous = event.previous();
        byte[] historyHeader = RecordHeader.of(event.kind(), previous.revision(), previous.sub());
        batch.put(ColumnFamily.CURRENT, event.key(), currentHeader, currentPair);
        batch.put(ColumnFamily.HISTORY, HistoryRow.key(event.revision(), event.sub()), historyHeader, pair);
        sizeTracker.wrote(KeyBucketRow.storageBytes(event.kind(), pair));
        if (event.sub() == 0) {
            if (stagedRevisions == starts.length) {
                starts = Arrays.copyOf(starts, 2 * starts.length);
            }
            starts[stagedRevisions++] = events.size();
        }
        events.add(event, pair);
    }

    private @Nullable HistoryRow recordAt(SubRevision subRevision) {
        if (subRevision.revision() <= publishedRevision) {
            return publishedRecords.at(subRevision);
        }
        Event event = events.get(starts[(int) (subRevision.revision() - publishedRevision) - 1] + subRevision.sub());
        return new HistoryRow(
                event.kind(), subRevision, event.previous(), event.kv().encoded());
    }

    /** Resets the staged changes after they were written, and returns their events. */
    List<Event> published() {
        batch.clear();
        publishedRevision = revision;
        stagedRevisions = 0;
        List<Event> published = events;
        events = new EventList();
        return published;
    }
}
