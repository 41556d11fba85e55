package dev.pharos.kvstore.backend;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;

/** Reads rows with fixed options: the current rows, or those of a snapshot. Thread-safe. */
final class RocksRowReader implements RowReader {
    private final RocksDatabase database;
    private final ReadOptions options;

    RocksRowReader(RocksDatabase database, ReadOptions options) {
        this.database = database;
        this.options = options;
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        database.counter().acquire();
        try {
            return database.rocks().get(database.handle(family), options, key);
        } catch (RocksDBException failed) {
            throw new BackendException(
                    "reading a row of the column family " + family.storedName() + " failed: " + failed.getMessage(),
                    failed);
        } finally {
            database.counter().release();
        }
    }

    @Override
    public BackendCursor scan(ColumnFamily family) {
        database.counter().acquire();
        return open(family, options, database.counter()::release);
    }

    @Override
    public BackendCursor scan(ColumnFamily family, byte[] end) {
        database.counter().acquire();
        Slice bound = new Slice(end);
        ReadOptions bounded = new ReadOptions(options).setIterateUpperBound(bound);
        return open(family, bounded, () -> {
            bounded.close();
            bound.close();
            database.counter().release();
        });
    }

    private BackendCursor open(ColumnFamily family, ReadOptions reading, Runnable release) {
        try {
            return new BackendCursor(database.rocks().newIterator(database.handle(family), reading), release);
        } catch (RuntimeException | Error failed) {
            release.run();
            throw failed;
        }
    }
}
