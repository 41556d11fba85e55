package dev.pharos.kvstore.bbolt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Map;
import java.util.TreeMap;

/**
 * A bucket with a few rows in memory. The characters of a key are its bytes (Latin-1), so that both have the same
 * order.
 */
public record InMemoryBucket(String name, Map<String, byte[]> content) implements BucketRows {
    public InMemoryBucket {
        content = new TreeMap<>(content);
    }

    @Override
    public BucketCursor rows() {
        return Row.cursorOver(content.entrySet().stream()
                .map(row -> new Row(row.getKey().getBytes(ISO_8859_1), row.getValue()))
                .toList());
    }
}
