package dev.pharos.kvstore.bbolt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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
        return new ContentCursor(content.entrySet().iterator());
    }

    private static final class ContentCursor implements BucketCursor {
        private final Iterator<Map.Entry<String, byte[]>> remaining;
        private Map.@Nullable Entry<String, byte[]> current;

        ContentCursor(Iterator<Map.Entry<String, byte[]>> remaining) {
            this.remaining = remaining;
        }

        @Override
        public boolean next() {
            current = remaining.hasNext() ? remaining.next() : null;
            return current != null;
        }

        @Override
        public byte[] key() {
            return row().getKey().getBytes(ISO_8859_1);
        }

        @Override
        public byte[] value() {
            return row().getValue();
        }

        private Map.Entry<String, byte[]> row() {
            if (current == null) {
                throw new NoSuchElementException("the cursor is not at a row");
            }
            return current;
        }

        @Override
        public void close() {}
    }
}
