package dev.pharos.kvstore.backend;

import dev.pharos.wire.value.Bytes;
import java.util.Arrays;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** A write batch in native memory. Each change is a separate native call. */
final class NativeWriteBatch implements AutoCloseable {
    private final RocksDatabase database;
    private final WriteBatch batch;

    /** @param encoded the existing changes in RocksDB's encoding */
    NativeWriteBatch(RocksDatabase database, byte[] encoded) {
        this.database = database;
        this.batch = new WriteBatch(encoded);
    }

    /** The value is the concatenation of head and tail. */
    void put(ColumnFamily family, byte[] key, byte[] head, Bytes tail) {
        byte[] value = Arrays.copyOf(head, head.length + tail.length());
        tail.copyTo(value, head.length);
        try {
            batch.put(database.handle(family), key, value);
        } catch (RocksDBException failed) {
            throw failure(failed);
        }
    }

    void delete(ColumnFamily family, byte[] key) {
        try {
            batch.delete(database.handle(family), key);
        } catch (RocksDBException failed) {
            throw failure(failed);
        }
    }

    void deleteRange(ColumnFamily family, byte[] from, byte[] end) {
        try {
            batch.deleteRange(database.handle(family), from, end);
        } catch (RocksDBException failed) {
            throw failure(failed);
        }
    }

    private static BackendException failure(RocksDBException failed) {
        return new BackendException("adding to a write batch failed: " + failed.getMessage(), failed);
    }

    int count() {
        return batch.count();
    }

    long byteCount() {
        return batch.getDataSize();
    }

    void write(RowBatch.Writing writing) throws RocksDBException {
        writing.write(batch);
    }

    @Override
    public void close() {
        batch.close();
    }
}
