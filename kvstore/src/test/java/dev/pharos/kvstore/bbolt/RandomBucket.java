package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.BoltDatabaseWriter.RootBucket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;

/** A bucket in memory with rows in the order of insertion. */
final class RandomBucket implements BucketRows {
    private final String name;
    private final List<Row> rows = new ArrayList<>();

    RandomBucket(String name) {
        this.name = name;
    }

    RandomBucket put(byte[] key, byte[] value) {
        rows.add(new Row(key, value));
        return this;
    }

    RandomBucket put(String key, String value) {
        return put(key.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8));
    }

    /** Creates sorted rows with random keys; the two functions return the sizes. */
    static RandomBucket random(
            String name, int count, Random chance, IntUnaryOperator keyBytes, IntUnaryOperator valueBytes) {
        TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
        for (int i = 0; i < count; i++) {
            keys.add(bytes(chance, keyBytes.applyAsInt(i)));
        }
        RandomBucket bucket = new RandomBucket(name);
        int i = 0;
        for (byte[] key : keys) {
            bucket.put(key, bytes(chance, valueBytes.applyAsInt(i++)));
        }
        return bucket;
    }

    private static byte[] bytes(Random chance, int count) {
        byte[] bytes = new byte[count];
        chance.nextBytes(bytes);
        return bytes;
    }

    List<Row> list() {
        return rows;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public BucketCursor rows() {
        return new RootBucket(List.copyOf(rows)).rows();
    }
}
