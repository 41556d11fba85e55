package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.BackendSnapshot;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.MvccStore.StoreRevisions;
import dev.pharos.wire.error.EtcdError;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Computes the hashes with which members compare their data. Thread-safe. Reads all records, so don't call it on a
 * thread that must not block.
 */
public final class StoreHash {

    private final Backend backend;
    private final Supplier<ReadView> views;
    private final CompactionHashes hashes;

    StoreHash(Backend backend, Supplier<ReadView> views, CompactionHashes hashes) {
        this.backend = backend;
        this.views = views;
        this.hashes = hashes;
    }

    /**
     * Returns the HashKV at a revision; 0 means the newest. For a recently compacted revision, it is the hash from just
     * before the compaction, and the call waits until the compactor has computed it.
     *
     * @throws RequestRejectedException FUTURE_REVISION or COMPACTED
     */
    public KeyValueHash hashKv(long revision) {
        CompletableFuture<KeyValueHash> remembered = hashes.get(revision);
        if (remembered != null) {
            try {
                return remembered.join();
            } catch (CancellationException | CompletionException canceled) {
                return computed(revision);
            }
        }
        return computed(revision);
    }

    /** Returns the hashes of the latest compactions that are already computed, oldest first. */
    public List<KeyValueHash> ofCompactions() {
        return hashes.known();
    }

    private KeyValueHash computed(long revision) {
        while (true) {
            ReadView view = views.get();
            try (BackendSnapshot frozen = backend.snapshot()) {
                StoreRevisions revisions = StoreRevisions.of(frozen);
                if (revisions.compactRevision() == view.snapshot().compactRevision()) {
                    return compute(
                            frozen, view, new StoreRevisions(revisionToHash(revision, view), revisions), () -> false);
                }
            }
            // A compaction came in between; the next view includes it.
        }
    }

    private static long revisionToHash(long revision, ReadView view) {
        if (revision > view.revision()) {
            throw new RequestRejectedException(EtcdError.FUTURE_REVISION);
        }
        if (revision > 0 && revision < view.compactRevision()) {
            throw new RequestRejectedException(EtcdError.COMPACTED);
        }
        return revision == 0 ? view.revision() : revision;
    }

    /**
     * Computes the hash from rows that are at least as new as the view, and that no compaction beyond {@code revisions}
     * has changed.
     */
    static KeyValueHash compute(
            RowReader rowReader, ReadView view, StoreRevisions revisions, BooleanSupplier canceled) {
        BooleanSupplier anyKeyLives =
                () -> RangeReader.anyKeyLives(view.snapshot().withRows(rowReader), revisions.revision());
        return new KeyValueHasher((from, visitor) -> visit(rowReader, from, visitor), revisions, anyKeyLives, canceled)
                .compute();
    }

    /**
     * Computes the hash at the revision of a compaction. A compaction keeps the tombstones of its own revision, so the
     * history can be non-empty even if no key is alive.
     */
    static KeyValueHash ofCompaction(
            RowReader rowReader, ReadView view, StoreRevisions revisions, BooleanSupplier canceled) {
        BooleanSupplier keepsAny =
                () -> RangeReader.anyKeyLives(view.snapshot().withRows(rowReader), revisions.revision())
                        || deletesAt(rowReader, revisions.revision());
        return new KeyValueHasher((from, visitor) -> visit(rowReader, from, visitor), revisions, keepsAny, canceled)
                .compute();
    }

    private static boolean deletesAt(RowReader rowReader, long revision) {
        try (BackendCursor cursor = rowReader.scan(ColumnFamily.HISTORY)) {
            boolean onRow = cursor.seek(HistoryRow.key(revision, 0));
            while (onRow) {
                HistoryRow row = HistoryRow.parse(cursor.key(), cursor.value());
                if (row.revision().revision() != revision) {
                    return false;
                }
                if (!row.isPut()) {
                    return true;
                }
                onRow = cursor.next();
            }
            return false;
        }
    }

    private static void visit(RowReader rowReader, long fromRevision, Predicate<HistoryRow> visitor) {
        try (BackendCursor cursor = rowReader.scan(ColumnFamily.HISTORY)) {
            boolean onRow = cursor.seek(HistoryRow.key(fromRevision, 0));
            while (onRow && visitor.test(HistoryRow.parse(cursor.key(), cursor.value()))) {
                onRow = cursor.next();
            }
        }
    }
}
