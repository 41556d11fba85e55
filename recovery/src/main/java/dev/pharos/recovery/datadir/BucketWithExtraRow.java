package dev.pharos.recovery.datadir;

import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.wire.value.Bytes;

/** A bucket with an additional last row, which has a key and an empty value. */
record BucketWithExtraRow(BucketRows bucket, Bytes lastKey) implements BucketRows {
    @Override
    public String name() {
        return bucket.name();
    }

    @Override
    public BucketCursor rows() {
        return new ExtendedCursor(bucket.rows(), lastKey.toByteArray());
    }

    private static final class ExtendedCursor implements BucketCursor {
        private static final byte[] EMPTY = {};

        private final BucketCursor rows;
        private final byte[] lastKey;
        private boolean isOnExtraRow;

        ExtendedCursor(BucketCursor rows, byte[] lastKey) {
            this.rows = rows;
            this.lastKey = lastKey;
        }

        @Override
        public boolean next() {
            if (isOnExtraRow) {
                return false;
            }
            isOnExtraRow = !rows.next();
            return true;
        }

        @Override
        public byte[] key() {
            return isOnExtraRow ? lastKey : rows.key();
        }

        @Override
        public byte[] value() {
            return isOnExtraRow ? EMPTY : rows.value();
        }

        @Override
        public int valueBytes() {
            return isOnExtraRow ? 0 : rows.valueBytes();
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
