package dev.pharos.kvstore.backend;

import org.jspecify.annotations.Nullable;

/** Read access to rows. Thread-safe. */
public interface RowReader {
    /** Returns a copy of the value, or null if there is no such row. */
    byte @Nullable [] get(ColumnFamily family, byte[] key);

    /** Opens a cursor for all rows of a column family. It isn't affected by later changes. */
    BackendCursor scan(ColumnFamily family);

    /**
     * Opens a cursor that ends before a key. Unlike a check by the caller, it doesn't search deleted rows beyond it.
     */
    BackendCursor scan(ColumnFamily family, byte[] end);
}
