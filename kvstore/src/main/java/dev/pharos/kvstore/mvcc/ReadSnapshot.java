package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.index.KeyLookup;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.raft.check.Invariant;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The index, rows and revisions that one read uses.
 *
 * @param index the keys at {@code revision}
 * @param rowReader the rows on disk, which may be newer than the index
 * @param lookup the history, at least up to {@code revision}
 * @param settledRevision changes up to this revision are in the rows; later ones are only in {@code lookup}
 * @param compactRevision the compact revision at the time of the snapshot; -1 if the store was never compacted
 * @param newestCompactRevision returns the current compact revision
 * @param meter counts the work of the read; null if the read has no limit
 */
record ReadSnapshot(
        KeyLookup index,
        RowReader rowReader,
        RecordLookup lookup,
        long revision,
        long settledRevision,
        long compactRevision,
        LongSupplier newestCompactRevision,
        @Nullable ReadMeter meter) {

    ReadSnapshot withMeter(ReadMeter other) {
        return new ReadSnapshot(
                index, rowReader, lookup, revision, settledRevision, compactRevision, newestCompactRevision, other);
    }

    void countKey(int copiedBytes) {
        if (meter != null) {
            meter.visitKey(copiedBytes);
        }
    }

    void countValue(Bytes pair) {
        if (meter != null) {
            meter.readValue(pair.length());
        }
    }

    /** Returns the same snapshot with other rows, which must be at least as new and protected from compactions. */
    ReadSnapshot withRows(RowReader otherRows) {
        return new ReadSnapshot(
                index,
                otherRows,
                RecordLookup.in(otherRows),
                revision,
                settledRevision,
                compactRevision,
                () -> 0,
                meter);
    }

    /** Returns the same snapshot with the rows and the compact revision of a later one. */
    ReadSnapshot withRowsOf(ReadSnapshot later) {
        return new ReadSnapshot(
                index,
                later.rowReader,
                later.lookup,
                revision,
                settledRevision,
                later.compactRevision,
                later.newestCompactRevision,
                later.meter);
    }

    /** Returns the revision that a query reads. */
    long revisionToRead(long wanted) {
        if (wanted <= 0) {
            return revision;
        }
        if (wanted > revision) {
            throw new RequestRejectedException(EtcdError.FUTURE_REVISION);
        }
        if (wanted < compactRevision) {
            throw new RequestRejectedException(EtcdError.COMPACTED);
        }
        return wanted;
    }

    /**
     * Returns the newest record of a key at or before a revision.
     *
     * @param newest the position of the key's newest record
     * @return null if there is none, or only a tombstone that has been compacted
     */
    @Nullable
    HistoryRow recordAt(SubRevision newest, long wanted) {
        SubRevision subRevision = newest;
        while (subRevision.isPresent() && subRevision.revision() > wanted) {
            subRevision = requireRecord(subRevision, wanted).previous();
        }
        if (!subRevision.isPresent()) {
            return null;
        }
        HistoryRow found = find(subRevision);
        if (found == null) {
            requireNotCompacted(wanted);
        }
        return found;
    }

    /** Returns a record that can only be missing if a compaction beyond the wanted revision has removed it. */
    HistoryRow requireRecord(SubRevision subRevision, long wanted) {
        HistoryRow found = find(subRevision);
        if (found == null) {
            requireNotCompacted(wanted);
            Invariant.check(
                    false, "an uncompacted record must be in the history", subRevision.revision(), subRevision.sub());
            throw new IllegalStateException("not reached");
        }
        return found;
    }

    private @Nullable HistoryRow find(SubRevision position) {
        HistoryRow row = lookup.at(position);
        if (row != null) {
            countValue(row.pair());
        }
        return row;
    }

    private void requireNotCompacted(long wanted) {
        if (newestCompactRevision.getAsLong() > wanted) {
            throw new RequestRejectedException(EtcdError.COMPACTED);
        }
    }
}
