package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.Page.PageFormat;
import java.util.List;

/** A key-value pair that is being written to a page. */
// The arrays are never modified, and rows are never compared.
@SuppressWarnings("ArrayRecordComponent")
record Row(byte[] key, byte[] value) {
    /** Returns the size of a row in a leaf. */
    static int sizeInLeaf(int keyBytes, int valueBytes) {
        return PageFormat.ELEMENT_BYTES + keyBytes + valueBytes;
    }

    static BucketCursor cursorOver(List<Row> rows) {
        return new BucketCursor() {
            private int index = -1;

            @Override
            public boolean next() {
                return ++index < rows.size();
            }

            @Override
            public byte[] key() {
                return rows.get(index).key();
            }

            @Override
            public byte[] value() {
                return rows.get(index).value();
            }

            @Override
            public void close() {}
        };
    }
}
