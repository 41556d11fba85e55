package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.Page.PageFormat;

/** A key-value pair that is being written to a page. */
final class Row {
    private final byte[] key;
    private final byte[] value;

    Row(byte[] key, byte[] value) {
        this.key = key;
        this.value = value;
    }

    byte[] key() {
        return key;
    }

    byte[] value() {
        return value;
    }

    /** Returns the size of a row in a leaf. */
    static int sizeInLeaf(int keyBytes, int valueBytes) {
        return PageFormat.ELEMENT_BYTES + keyBytes + valueBytes;
    }

    int sizeInLeaf() {
        return sizeInLeaf(key.length, value.length);
    }
}
