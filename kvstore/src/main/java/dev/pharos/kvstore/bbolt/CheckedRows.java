package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.Page.PageFormat;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Validates the rows of a bucket while it is being written. Throws an exception at the first invalid one. */
final class CheckedRows implements AutoCloseable {
    private final String bucket;
    private final BucketCursor cursor;
    private byte @Nullable [] key;

    CheckedRows(BucketRows source) {
        this.bucket = source.name();
        this.cursor = source.rows();
    }

    boolean next() {
        if (!cursor.next()) {
            return false;
        }
        byte[] next = cursor.key();
        if (next.length == 0 || next.length > PageFormat.MAX_KEY_BYTES) {
            throw invalid("a key of " + next.length + " bytes");
        }
        if (key != null && Arrays.compareUnsigned(key, next) >= 0) {
            throw invalid("key " + hex(next) + " is not greater than the previous key " + hex(key));
        }
        key = next;
        return true;
    }

    byte[] key() {
        if (key == null) {
            throw new IllegalStateException("before the first row");
        }
        return key;
    }

    /** Returns the size of the row in a leaf, without reading the value. */
    int sizeInLeaf() {
        return Row.sizeInLeaf(key().length, checkValueSize(cursor.valueBytes()));
    }

    Row row() {
        byte[] value = cursor.value();
        checkValueSize(value.length);
        return new Row(key(), value);
    }

    private int checkValueSize(int valueBytes) {
        if (valueBytes > PageFormat.MAX_VALUE_BYTES) {
            throw invalid("a value of " + valueBytes + " bytes");
        }
        return valueBytes;
    }

    private IllegalArgumentException invalid(String reason) {
        return new IllegalArgumentException("bucket " + bucket + ": " + reason);
    }

    private static String hex(byte[] key) {
        return HexFormat.of().formatHex(key, 0, Math.min(key.length, 64));
    }

    @Override
    public void close() {
        cursor.close();
    }
}
