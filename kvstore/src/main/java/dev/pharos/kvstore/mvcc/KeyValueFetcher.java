package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.wire.value.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the pairs of keys. For many keys in order, it scans the rows in parallel; for a few keys, it looks up each
 * one. A sub-revision is never reused, so a row with the right sub-revision contains the right pair, and its key
 * needn't be compared.
 */
final class KeyValueFetcher implements AutoCloseable {
    /** From this number of expected keys on, a scan is cheaper than single lookups. */
    private static final int MIN_KEYS_FOR_SCAN = 3;

    /** The number of rows to skip one by one before seeking. */
    private static final int MAX_SKIPPED_ROWS = 8;

    private final ReadSnapshot snapshot;
    private final long revision;
    private final boolean isScanning;
    private @Nullable BackendCursor cursor;
    private boolean onRow;

    /** Whether the current row has been used; otherwise it may belong to a later key. */
    private boolean used;

    /** @param expectedKeys how many keys will be fetched; several ones must be in order */
    KeyValueFetcher(ReadSnapshot snapshot, long revision, long expectedKeys) {
        this.snapshot = snapshot;
        this.revision = revision;
        this.isScanning = expectedKeys >= MIN_KEYS_FOR_SCAN;
    }

    EncodedKeyValue read(KeyState state) {
        return EncodedKeyValue.decode(readEncoded(state));
    }

    Bytes readEncoded(KeyState state) {
        Bytes known = state.pair();
        if (known != null) {
            return known;
        }
        Bytes pair = null;
        if (state.modifiedRevision() <= snapshot.settledRevision()) {
            pair = isScanning ? scanTo(state) : lookUp(state);
        }
        if (pair != null) {
            snapshot.countValue(pair);
            return pair;
        }
        return snapshot.requireRecord(new SubRevision(state.modifiedRevision(), state.modifiedSub()), revision)
                .pair();
    }

    private @Nullable Bytes lookUp(KeyState state) {
        byte[] row = snapshot.rowReader().get(ColumnFamily.CURRENT, state.key().toByteArray());
        return row == null ? null : CurrentRow.pairAt(row, state.modifiedRevision(), state.modifiedSub());
    }

    private @Nullable Bytes scanTo(KeyState state) {
        BackendCursor rows = advance(state);
        Bytes pair = currentPair(rows, state);
        if (pair == null && onRow) {
            skipTo(rows, state.key().toByteArray());
            pair = currentPair(rows, state);
        }
        return pair;
    }

    private BackendCursor advance(KeyState state) {
        BackendCursor rows = cursor;
        if (rows == null) {
            rows = snapshot.rowReader().scan(ColumnFamily.CURRENT);
            cursor = rows;
            onRow = rows.seek(state.key().toByteArray());
        } else if (onRow && used) {
            onRow = rows.next();
        }
        used = false;
        return rows;
    }

    private @Nullable Bytes currentPair(BackendCursor rows, KeyState state) {
        if (!onRow) {
            return null;
        }
        Bytes pair = CurrentRow.pairAt(rows.value(), state.modifiedRevision(), state.modifiedSub());
        used = pair != null;
        return pair;
    }

    /** Moves to the first row that isn't before the key. */
    private void skipTo(BackendCursor rows, byte[] key) {
        int skipped = 0;
        while (onRow && rows.isBefore(key)) {
            skipped++;
            onRow = skipped < MAX_SKIPPED_ROWS ? rows.next() : rows.seek(key);
        }
    }

    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
        }
    }
}
