package dev.pharos.benchmarks.snapshot;

import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.KeyBucketRow;
import dev.pharos.wire.value.Bytes;
import java.util.Random;

/**
 * Generates the rows of a database file: first large values, each for a new key, then changes of a few keys with small
 * values. The order of the keys is random, and the values don't compress.
 */
record Changes(long large, long small, long smallKeys) implements BucketRows {
    private static final int LARGE_BYTES = 4096;
    private static final int SMALL_BYTES = 256;
    private static final Bytes STOCK = randomBytes();

    /** A prime number, so that every key occurs. */
    private static final long STRIDE = 1_000_003;

    private static Bytes randomBytes() {
        byte[] bytes = new byte[16 << 20];
        new Random(1).nextBytes(bytes);
        return Bytes.wrapUnsafe(bytes);
    }

    long count() {
        return large + small;
    }

    @Override
    public String name() {
        return "key";
    }

    @Override
    public BucketCursor rows() {
        return new BucketCursor() {
            private long number = -1;

            @Override
            public boolean next() {
                number++;
                return number < count();
            }

            @Override
            public byte[] key() {
                return KeyBucketRow.key(Kind.PUT, new SubRevision(number + 2, 0))
                        .toByteArray();
            }

            @Override
            public byte[] value() {
                return pair(number).encoded().toByteArray();
            }

            @Override
            public void close() {}
        };
    }

    private EncodedKeyValue pair(long number) {
        boolean isLarge = number < large;
        long key = isLarge ? number * STRIDE % large : (number - large) * STRIDE % smallKeys;
        int bytes = isLarge ? LARGE_BYTES : SMALL_BYTES;
        int from = (int) (number * STRIDE % (STOCK.length() - bytes));
        long revision = number + 2;
        return EncodedKeyValue.of(
                Bytes.fromUtf8((isLarge ? "large/" : "small/") + key),
                STOCK.slice(from, from + bytes),
                new EncodedKeyValue.Metadata(revision, revision, 1, 0));
    }
}
