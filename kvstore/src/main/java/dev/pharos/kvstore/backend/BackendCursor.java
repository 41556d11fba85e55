package dev.pharos.kvstore.backend;

import java.util.Arrays;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Iterates over the rows of a column family in key order, as they were when the cursor was opened. A new cursor is
 * before the first row. Not thread-safe. Close it soon: it keeps files and memory in use, and the backend can't close
 * before it.
 */
public final class BackendCursor implements AutoCloseable {
    private final RocksIterator iterator;
    private final Runnable release;
    private boolean isPositioned;
    private boolean closed;

    BackendCursor(RocksIterator iterator, Runnable release) {
        this.iterator = iterator;
        this.release = release;
    }

    /** Moves to the first row whose key is greater or equal. Returns false if there is none. */
    public boolean seek(byte[] key) {
        iterator.seek(key);
        isPositioned = true;
        return isOnRow();
    }

    /** Moves to the next row; a new cursor moves to the first one. Returns false at the end. */
    public boolean next() {
        if (isPositioned) {
            iterator.next();
        } else {
            iterator.seekToFirst();
            isPositioned = true;
        }
        return isOnRow();
    }

    /** Returns a copy of the key. */
    public byte[] key() {
        return iterator.key();
    }

    /** Returns a copy of the value. */
    public byte[] value() {
        return iterator.value();
    }

    /** Copies the start of the value into the array, and returns the total length of the value. */
    public int copyValueStart(byte[] start) {
        return iterator.value(start);
    }

    /** Returns whether the row's key is less than the bound. */
    public boolean isBefore(byte[] bound) {
        return Arrays.compareUnsigned(iterator.key(), bound) < 0;
    }

    private boolean isOnRow() {
        if (iterator.isValid()) {
            return true;
        }
        try {
            iterator.status();
        } catch (RocksDBException failed) {
            throw new BackendException("reading rows failed: " + failed.getMessage(), failed);
        }
        return false;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            iterator.close();
            release.run();
        }
    }
}
