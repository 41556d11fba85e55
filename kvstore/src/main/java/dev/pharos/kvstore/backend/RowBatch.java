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
    private @Nullable WriteBatch nativeBatch;

    RowBatch(RocksDatabase database) {
        this.database = database;
        this.familyIds = database.familyIds();
    }

    public void put(ColumnFamily family, byte[] key, byte[] value) {
        put(family, key, value, Bytes.EMPTY);
    }

    /** The value is the concatenation of head and tail. */
    public void put(ColumnFamily family, byte[] key, byte[] head, Bytes tail) {
        if (!hasRoomOnHeap(key.length + head.length + tail.length())) {
            addNatively(large -> large.put(database.handle(family), key, concat(head, tail)));
            return;
        }
        start(PUT, family, key.length, head.length + tail.length());
        append(key);
        value(head, tail);
    }

    /** The value is the concatenation of head and tail. */
    public void put(ColumnFamily family, Bytes key, byte[] head, Bytes tail) {
        if (!hasRoomOnHeap(key.length() + head.length + tail.length())) {
            addNatively(large -> large.put(database.handle(family), key.toByteArray(), concat(head, tail)));
            return;
        }
        start(PUT, family, key.length(), head.length + tail.length());
        append(key);
        value(head, tail);
    }

    public void delete(ColumnFamily family, byte[] key) {
        if (!hasRoomOnHeap(key.length)) {
            addNatively(large -> large.delete(database.handle(family), key));
            return;
        }
        start(DELETE, family, key.length, 0);
        append(key);
    }

    /** Deletes the rows from one key up to another, however many they are. */
    public void deleteRange(ColumnFamily family, byte[] from, byte[] end) {
        if (!hasRoomOnHeap(from.length + end.length)) {
            addNatively(large -> large.deleteRange(database.handle(family), from, end));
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
        return nativeBatch == null ? length : nativeBatch.getDataSize();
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
            writing.write(nativeBatch);
            return;
        }
        try (WriteBatch batch = new WriteBatch(toRocks())) {
            writing.write(batch);
        }
    }

    /** Writes or extends a batch; doesn't use it after returning. */
    @FunctionalInterface
    interface Writing {
        void write(WriteBatch batch) throws RocksDBException;
    }

    private boolean hasRoomOnHeap(int more) {
        return nativeBatch == null && (long) length + more <= MAX_BYTES_ON_HEAP;
    }

    /** Adds a change to the native batch, which takes over the changes on the heap when it is created. */
    private void addNatively(Writing change) {
        if (nativeBatch == null) {
            nativeBatch = new WriteBatch(toRocks());
            bytes = new byte[1 << 13];
            length = HEADER_BYTES;
        }
        try {
            change.write(nativeBatch);
        } catch (RocksDBException failed) {
            throw new BackendException("adding to a write batch failed: " + failed.getMessage(), failed);
        }
    }

    static byte[] concat(byte[] head, Bytes tail) {
        byte[] value = Arrays.copyOf(head, head.length + tail.length());
        tail.copyTo(value, head.length);
        return value;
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
}
