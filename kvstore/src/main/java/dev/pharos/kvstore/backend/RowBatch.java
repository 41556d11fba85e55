package dev.pharos.kvstore.backend;

import dev.pharos.wire.value.Bytes;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * An atomic write batch. It is built in RocksDB's encoding, so that it needs only one native call: 8 bytes for a
 * sequence number, 4 for the number of changes, then for each change a tag, the column family, the key and, unless it
 * is a deletion, the value. A large batch continues in native memory, with one call per change, to protect the Java
 * heap. Not thread-safe. After {@link #clear()} it can be reused.
 */
public final class RowBatch {
    private static final int HEADER_BYTES = 12;
    private static final int COUNT_OFFSET = 8;
    private static final byte PUT = 0x05;
    private static final byte DELETE = 0x04;
    private static final byte DELETE_RANGE = 0x0e;
    private static final int MAX_VARINT_BYTES = 5;

    /** Larger arrays aren't kept for reuse. */
    private static final int MAX_KEPT_BYTES = 4 << 20;

    /** Larger batches continue in native memory. */
    static final int MAX_BYTES_ON_HEAP = 4 << 20;

    private final RocksDatabase database;
    private final Map<ColumnFamily, Integer> familyIds;
    private byte[] bytes = new byte[1 << 13];
    private int length = HEADER_BYTES;
    private int count;

    /** If set, it contains all changes, including those that were on the heap before. */
    private @Nullable NativeWriteBatch nativeBatch;

    RowBatch(RocksDatabase database) {
        this.database = database;
        this.familyIds = database.familyIds();
    }

    public void put(ColumnFamily family, byte[] key, byte[] value) {
        put(family, key, value, Bytes.EMPTY);
    }

    /** The value is the concatenation of head and tail. */
    public void put(ColumnFamily family, byte[] key, byte[] head, Bytes tail) {
        NativeWriteBatch large = nativeBatchFor(key.length + head.length + tail.length());
        if (large != null) {
            large.put(family, key, head, tail);
            return;
        }
        start(PUT, family, key.length, head.length + tail.length());
        append(key);
        value(head, tail);
    }

    /** The value is the concatenation of head and tail. */
    public void put(ColumnFamily family, Bytes key, byte[] head, Bytes tail) {
        NativeWriteBatch large = nativeBatchFor(key.length() + head.length + tail.length());
        if (large != null) {
            large.put(family, key.toByteArray(), head, tail);
            return;
        }
        start(PUT, family, key.length(), head.length + tail.length());
        append(key);
        value(head, tail);
    }

    public void delete(ColumnFamily family, byte[] key) {
        NativeWriteBatch large = nativeBatchFor(key.length);
        if (large != null) {
            large.delete(family, key);
            return;
        }
        start(DELETE, family, key.length, 0);
        append(key);
    }

    /** Deletes the rows from one key up to another, however many they are. */
    public void deleteRange(ColumnFamily family, byte[] from, byte[] end) {
        NativeWriteBatch large = nativeBatchFor(from.length + end.length);
        if (large != null) {
            large.deleteRange(family, from, end);
            return;
        }
        start(DELETE_RANGE, family, from.length, end.length);
        append(from);
        value(end, Bytes.EMPTY);
    }

    public boolean isEmpty() {
        return count() == 0;
    }

    public int count() {
        return nativeBatch == null ? count : nativeBatch.count();
    }

    public long byteCount() {
        return nativeBatch == null ? length : nativeBatch.byteCount();
    }

    public void clear() {
        if (bytes.length > MAX_KEPT_BYTES) {
            bytes = new byte[1 << 13];
        }
        length = HEADER_BYTES;
        count = 0;
        if (nativeBatch != null) {
            nativeBatch.close();
            nativeBatch = null;
        }
    }

    void write(Writing writing) throws RocksDBException {
        if (nativeBatch != null) {
            nativeBatch.write(writing);
            return;
        }
        try (WriteBatch batch = new WriteBatch(toRocks())) {
            writing.write(batch);
        }
    }

    /** Writes a batch; doesn't use it after returning. */
    @FunctionalInterface
    interface Writing {
        void write(WriteBatch batch) throws RocksDBException;
    }

    /** Returns the native batch, or null while there is room on the heap. */
    private @Nullable NativeWriteBatch nativeBatchFor(int more) {
        if (nativeBatch == null && (long) length + more > MAX_BYTES_ON_HEAP) {
            nativeBatch = new NativeWriteBatch(database, toRocks());
            bytes = new byte[1 << 13];
            length = HEADER_BYTES;
        }
        return nativeBatch;
    }

    private byte[] toRocks() {
        byte[] batch = Arrays.copyOf(bytes, length);
        for (int i = 0; i < Integer.BYTES; i++) {
            batch[COUNT_OFFSET + i] = (byte) (count >>> (8 * i));
        }
        return batch;
    }

    private void start(byte tag, ColumnFamily family, int keyBytes, int valueBytes) {
        ensureCapacity(1L + 3 * MAX_VARINT_BYTES + keyBytes + valueBytes);
        bytes[length++] = tag;
        varint(Objects.requireNonNull(familyIds.get(family)));
        varint(keyBytes);
        count++;
    }

    private void value(byte[] head, Bytes tail) {
        varint(head.length + tail.length());
        append(head);
        append(tail);
    }

    private void append(byte[] part) {
        System.arraycopy(part, 0, bytes, length, part.length);
        length += part.length;
    }

    private void append(Bytes part) {
        part.copyTo(bytes, length);
        length += part.length();
    }

    private void varint(int number) {
        int rest = number;
        while ((rest & ~0x7f) != 0) {
            bytes[length++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[length++] = (byte) rest;
    }

    private void ensureCapacity(long more) {
        long needed = length + more;
        if (needed > bytes.length) {
            long doubled = Math.max(needed, 2L * bytes.length);
            bytes = Arrays.copyOf(bytes, Math.toIntExact(Math.min(doubled, Math.max(needed, Integer.MAX_VALUE - 8))));
        }
    }

    /** A write batch in native memory. Each change is a separate native call. */
    private static final class NativeWriteBatch implements AutoCloseable {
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
}
