package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.raft.check.Invariant;
import dev.pharos.wire.value.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the keys of a range that are alive at a revision, in order. For a key that hasn't changed since, the
 * index is sufficient. For others, the previous records are followed, but only if their data are requested: if the key
 * was created before the revision and is still alive, it was alive at the revision.
 */
final class RevisionKeyIterator implements KeyState {
    private final ReadSnapshot snapshot;
    private final long revision;
    private final IndexCursor cursor;
    private final KeyValueMetadata metadata = new KeyValueMetadata();

    /** The record at the revision, if the index only has a later one. */
    private @Nullable HistoryRow past;

    private boolean resolved;

    RevisionKeyIterator(ReadSnapshot snapshot, long revision, IndexCursor cursor) {
        this.snapshot = snapshot;
        this.revision = revision;
        this.cursor = cursor;
    }

    boolean next() {
        return advance(true);
    }

    /** Like {@link #next}, for a caller that ignores the key, or pays for it as a part of its pair. */
    boolean nextWithoutKey() {
        return advance(false);
    }

    private boolean advance(boolean copiesKey) {
        boolean isNewest = revision == snapshot.revision();
        while (isNewest ? cursor.nextLive() : cursor.next()) {
            snapshot.countKey(copiesKey ? cursor.keyLength() : 0);
            past = null;
            resolved = cursor.modifiedRevision() <= revision;
            if (resolved ? cursor.isLive() : wasAlive()) {
                return true;
            }
        }
        return false;
    }

    private boolean wasAlive() {
        if (cursor.isLive() && cursor.createRevision() <= revision) {
            return true;
        }
        HistoryRow record = snapshot.recordAt(newestSubRevision(), revision);
        if (record == null || !record.isPut()) {
            return false;
        }
        use(record);
        return true;
    }

    private void resolve() {
        if (!resolved) {
            HistoryRow record = snapshot.recordAt(newestSubRevision(), revision);
            Invariant.check(record != null && record.isPut(), "a live key must have a put record", revision);
            if (record != null) {
                use(record);
            }
        }
    }

    private void use(HistoryRow record) {
        past = record;
        metadata.read(record.pair());
        resolved = true;
    }

    private SubRevision newestSubRevision() {
        return new SubRevision(cursor.modifiedRevision(), cursor.modifiedSub());
    }

    @Override
    public Bytes key() {
        return cursor.key();
    }

    @Override
    public long modifiedRevision() {
        resolve();
        return past == null ? cursor.modifiedRevision() : past.revision().revision();
    }

    @Override
    public int modifiedSub() {
        resolve();
        return past == null ? cursor.modifiedSub() : past.revision().sub();
    }

    @Override
    public long createRevision() {
        resolve();
        return past == null ? cursor.createRevision() : metadata.createRevision();
    }

    @Override
    public long version() {
        resolve();
        return past == null ? cursor.version() : metadata.version();
    }

    /** Returns the size of the pair in a response. */
    long pairBytes() {
        resolve();
        return past == null
                ? cursor.pairBytes()
                : EncodedKeyValue.sizeInResponse(past.pair().length());
    }

    @Override
    public @Nullable Bytes pair() {
        resolve();
        return past == null ? null : past.pair();
    }
}
