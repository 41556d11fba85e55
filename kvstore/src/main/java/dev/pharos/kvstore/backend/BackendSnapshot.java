package dev.pharos.kvstore.backend;

import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/**
 * An immutable snapshot of all rows, between two batches. Thread-safe. Until it is closed, deleted data can't be freed
 * and the backend can't close. If the caller forgets to close it, it is closed by the garbage collector.
 */
public final class BackendSnapshot implements RowReader, AutoCloseable {
    private static final Cleaner CLEANER = Cleaner.create();

    private final RocksRowReader rows;
    private final Cleaner.Cleanable cleanable;

    BackendSnapshot(RocksDatabase database) {
        database.counter().acquire();
        Snapshot snapshot = database.rocks().getSnapshot();
        // Reading a whole column family would evict blocks from the cache that others need.
        ReadOptions options = new ReadOptions().setSnapshot(snapshot).setFillCache(false);
        this.rows = new RocksRowReader(database, options);
        this.cleanable = CLEANER.register(this, () -> release(database, snapshot, options));
    }

    private static void release(RocksDatabase database, Snapshot snapshot, ReadOptions options) {
        options.close();
        database.rocks().releaseSnapshot(snapshot);
        snapshot.close();
        database.counter().release();
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        try {
            return rows.get(family, key);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    /** The cursor stays valid after the snapshot is closed. */
    @Override
    public BackendCursor scan(ColumnFamily family) {
        try {
            return rows.scan(family);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public BackendCursor scan(ColumnFamily family, byte[] end) {
        try {
            return rows.scan(family, end);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public void close() {
        cleanable.clean();
    }
}
