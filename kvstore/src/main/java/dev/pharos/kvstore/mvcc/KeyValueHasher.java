package dev.pharos.kvstore.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.MvccStore.StoreRevisions;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * Computes etcd's HashKV over the history records that are visible at a revision. Records up to the compact revision
 * are treated as if the compaction were finished, so the hash doesn't depend on the compactor's progress.
 */
final class KeyValueHasher {
    private static final int ROWS_BETWEEN_CHECKS = 4096;

    private final RecordSource records;
    private final StoreRevisions revisions;
    private final BooleanSupplier anyKeyLives;
    private final BooleanSupplier canceled;

    /** Records that a compaction has removed or will remove: those superseded up to the compact revision. */
    private final SubRevisionSet removed = new SubRevisionSet();

    /** Records that a compaction at the hashed revision would remove as well. */
    private final SubRevisionSet superseded = new SubRevisionSet();

    /**
     * @param revisions the revision to hash, and the compact revisions to use
     * @param anyKeyLives returns whether there is a live key at the revision; only called if it matters
     */
    KeyValueHasher(
            RecordSource records, StoreRevisions revisions, BooleanSupplier anyKeyLives, BooleanSupplier canceled) {
        this.records = records;
        this.revisions = revisions;
        this.anyKeyLives = anyKeyLives;
        this.canceled = canceled;
    }

    KeyValueHash compute() {
        if (revisions.compactRevision() > 0) {
            findSuperseded();
        }
        boolean keepRule = !superseded.isEmpty() && anyKeyLives.getAsBoolean();
        CRC32C crc = new CRC32C();
        crc.update("key".getBytes(UTF_8));
        forEachRow(0, row -> {
            if (counts(row, keepRule)) {
                KeyBucketRow stored = row.toStorage();
                crc.update(stored.key().toByteArray());
                crc.update(stored.value().toByteString().asReadOnlyByteBuffer());
            }
        });
        return new KeyValueHash((int) crc.getValue(), revisions.revision(), revisions.compactRevision());
    }

    private void findSuperseded() {
        forEachRow(Math.max(0, revisions.finishedRevision()), row -> {
            SubRevision previous = row.previous();
            if (previous.isPresent() && previous.revision() <= revisions.compactRevision()) {
                (row.revision().revision() <= revisions.compactRevision() ? removed : superseded).add(previous);
            }
        });
    }

    private boolean counts(HistoryRow row, boolean keepRule) {
        if (row.revision().revision() > revisions.compactRevision()) {
            return true;
        }
        return row.isPut()
                && (removed.isEmpty() || !removed.contains(row.revision()))
                && !(keepRule && superseded.contains(row.revision()));
    }

    private void forEachRow(long fromRevision, Consumer<HistoryRow> visitor) {
        int[] seen = {0};
        records.visit(fromRevision, row -> {
            if (row.revision().revision() > revisions.revision()) {
                return false;
            }
            visitor.accept(row);
            seen[0]++;
            if (seen[0] % ROWS_BETWEEN_CHECKS == 0 && canceled.getAsBoolean()) {
                throw new CancellationException("the store is closing");
            }
            return true;
        });
    }

    /** The records of a store, in order, each with the position of the key's previous record. */
    interface RecordSource {
        /**
         * Passes records to the visitor until it returns false.
         *
         * @param fromRevision earlier records may be skipped
         * @param visitor returns whether to continue
         */
        void visit(long fromRevision, Predicate<HistoryRow> visitor);
    }

    /**
     * A compact set of sub-revisions, of which there may be millions. Most are the first change of their revision, so
     * their revision numbers are kept in an array. Add all elements before the first {@link #contains}.
     */
    private static final class SubRevisionSet {
        private long[] firstChanges = new long[256];
        private int firstCount;
        private boolean sorted = true;
        private final Set<SubRevision> otherChanges = new HashSet<>();

        void add(SubRevision revision) {
            if (revision.sub() != 0) {
                otherChanges.add(revision);
                return;
            }
            if (firstCount == firstChanges.length) {
                firstChanges = Arrays.copyOf(firstChanges, 2 * firstChanges.length);
            }
            firstChanges[firstCount++] = revision.revision();
            sorted = false;
        }

        boolean isEmpty() {
            return firstCount == 0 && otherChanges.isEmpty();
        }

        boolean contains(SubRevision revision) {
            if (revision.sub() != 0) {
                return otherChanges.contains(revision);
            }
            if (!sorted) {
                Arrays.sort(firstChanges, 0, firstCount);
                sorted = true;
            }
            return Arrays.binarySearch(firstChanges, 0, firstCount, revision.revision()) >= 0;
        }
    }
}
