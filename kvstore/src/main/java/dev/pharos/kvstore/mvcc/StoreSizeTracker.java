package dev.pharos.kvstore.mvcc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.backend.RowBatch;
import dev.pharos.kvstore.backend.RowReader;

/**
 * Tracks the size of all records in etcd's encoding, for {@code dbSize} and the quota. It consists of two sums with one
 * writer each, so that neither thread waits for the other, and the maximum size since the last defragmentation. All
 * three are stored together with the data that they count. Reads are thread-safe.
 */
final class StoreSizeTracker {
    /** The size of an empty database file. */
    private static final long EMPTY_FILE_BYTES = 20_480;

    /** Written by the apply thread only. */
    private volatile long written;

    /** Written by the compactor's thread only. */
    private volatile long removed;

    private final Object highWaterLock = new Object();

    @GuardedBy("highWaterLock")
    private long highWater;

    @GuardedBy("highWaterLock")
    private long storedHighWater;

    /** The value that the apply thread last stored. */
    private long storedWritten;

    StoreSizeTracker(RowReader rowReader) {
        written = MetaRow.BYTES_WRITTEN.get(rowReader, 0);
        storedWritten = written;
        removed = MetaRow.BYTES_REMOVED.get(rowReader, 0);
        storedHighWater = MetaRow.BYTES_HIGH_WATER.get(rowReader, 0);
        highWater = Math.max(storedHighWater, logicalBytes());
    }

    /** Exact between two batches; approximate while both threads write. */
    long logicalBytes() {
        return written - removed;
    }

    long fileBytes() {
        synchronized (highWaterLock) {
            return Math.max(EMPTY_FILE_BYTES, highWater);
        }
    }

    long usedBytes() {
        return Math.max(EMPTY_FILE_BYTES, logicalBytes());
    }

    /** Called on the apply thread. */
    // Only the apply thread writes the sum, so no update is lost.
    @SuppressWarnings("NonAtomicVolatileUpdate")
    void wrote(long bytes) {
        written += bytes;
    }

    /** Adds the changed values to the batch. Called on the apply thread. */
    void store(RowBatch batch) {
        if (written != storedWritten) {
            storedWritten = written;
            MetaRow.BYTES_WRITTEN.put(batch, written);
        }
        synchronized (highWaterLock) {
            highWater = Math.max(highWater, logicalBytes());
            if (highWater != storedHighWater) {
                storedHighWater = highWater;
                MetaRow.BYTES_HIGH_WATER.put(batch, highWater);
            }
        }
    }

    /** Adds the new sum to the batch that removes the records. Called on the compactor's thread. */
    void storeRemoval(RowBatch batch, long bytes) {
        MetaRow.BYTES_REMOVED.put(batch, removed + bytes);
    }

    /** Updates the sum after the removal is written. Called on the compactor's thread. */
    // Only the compactor writes the sum, so no update is lost.
    @SuppressWarnings("NonAtomicVolatileUpdate")
    void removed(long bytes) {
        removed += bytes;
    }

    /** Resets the maximum to the current size. The next batch of the apply thread stores it. */
    void resetHighWater() {
        synchronized (highWaterLock) {
            highWater = logicalBytes();
        }
    }
}
