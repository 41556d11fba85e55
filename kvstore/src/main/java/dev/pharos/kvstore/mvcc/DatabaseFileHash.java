package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.index.IndexEditor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.index.KeyIndex;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.KeyValueHasher.RecordSource;
import dev.pharos.kvstore.mvcc.MvccStore.StoreRevisions;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import java.util.function.Predicate;

/** Computes the HashKV of an etcd database file. A member that is restored from the file returns the same hash. */
public final class DatabaseFileHash {
    private final DatabaseFileRecords records;
    private final StoreRevisions file;

    private DatabaseFileHash(DatabaseFileRecords records, StoreRevisions file) {
        this.records = records;
        this.file = file;
    }

    /**
     * Reads the last revision of the file.
     *
     * @param scheduledCompaction the value of etcd's row, or -1 if there is none
     * @param finishedCompaction the value of etcd's row, or -1 if there is none
     */
    public static DatabaseFileHash of(KeyBucketRows rows, long scheduledCompaction, long finishedCompaction) {
        DatabaseFileRecords records = new DatabaseFileRecords(rows);
        long compactRevision = Math.max(scheduledCompaction, finishedCompaction);
        long last = Math.max(StoreRevisions.FIRST_REVISION, Math.max(records.lastRevision(), compactRevision));
        return new DatabaseFileHash(records, new StoreRevisions(last, compactRevision, finishedCompaction));
    }

    /**
     * Returns the hash at a revision; 0 means the newest.
     *
     * @throws RequestRejectedException FUTURE_REVISION or COMPACTED
     */
    public KeyValueHash at(long revision) {
        if (revision > file.revision()) {
            throw new RequestRejectedException(EtcdError.FUTURE_REVISION);
        }
        if (revision > 0 && revision < file.compactRevision()) {
            throw new RequestRejectedException(EtcdError.COMPACTED);
        }
        StoreRevisions revisions = new StoreRevisions(revision <= 0 ? file.revision() : revision, file);
        return new KeyValueHasher(records, revisions, () -> records.anyKeyLives(revisions.revision()), () -> false)
                .compute();
    }

    /**
     * The records of an etcd database file. The previous record of each key isn't stored there, so every visit starts
     * at the first record and builds an index of the keys.
     *
     * <p>A restore that raised the revision leaves a row without content. etcd treats it as the record of an empty key.
     */
    private record DatabaseFileRecords(KeyBucketRows rows) implements RecordSource {
        @Override
        public void visit(long fromRevision, Predicate<HistoryRow> visitor) {
            NewestRecords newest = new NewestRecords();
            rows.visit(row -> {
                HistoryRow record = newest.put(row);
                return record.revision().revision() < fromRevision || visitor.test(record);
            });
        }

        long lastRevision() {
            long[] last = {0};
            rows.visit(row -> {
                last[0] = row.revision().revision();
                return true;
            });
            return last[0];
        }

        boolean anyKeyLives(long revision) {
            NewestRecords newest = new NewestRecords();
            rows.visit(row -> {
                boolean counts = row.revision().revision() <= revision;
                if (counts) {
                    newest.put(row);
                }
                return counts;
            });
            return newest.anyKeyLives();
        }

        /** The newest record of each key so far. */
        private static final class NewestRecords {
            private final IndexEditor keys = KeyIndex.EMPTY.edit();
            private SubRevision ofEmptyKey = SubRevision.NONE;

            HistoryRow put(KeyBucketRow row) {
                SubRevision subRevision = row.revision();
                Bytes key = EncodedKeyValue.decode(row.value()).key();
                return new HistoryRow(row.kind(), subRevision, replaced(key, row.kind(), subRevision), row.value());
            }

            private SubRevision replaced(Bytes key, Kind kind, SubRevision subRevision) {
                if (key.isEmpty()) {
                    SubRevision before = ofEmptyKey;
                    ofEmptyKey = subRevision;
                    return before;
                }
                IndexEntry before = keys.get(key);
                long version = kind == Kind.PUT ? 1 : 0;
                keys.put(new IndexEntry(key, subRevision.revision(), subRevision.sub(), 0, version, 0));
                return before == null
                        ? SubRevision.NONE
                        : new SubRevision(before.modifiedRevision(), before.modifiedSub());
            }

            boolean anyKeyLives() {
                return keys.liveCount() > 0 || ofEmptyKey.isPresent();
            }
        }
    }

    /** The rows of etcd's bucket {@code key}. They can be read several times. */
    @FunctionalInterface
    public interface KeyBucketRows {
        /**
         * Passes the rows to the visitor, in key order.
         *
         * @param visitor returns whether to continue
         */
        void visit(Predicate<KeyBucketRow> visitor);
    }
}
