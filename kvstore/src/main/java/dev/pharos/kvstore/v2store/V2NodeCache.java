package dev.pharos.kvstore.v2store;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.kvstore.v2store.V2Store.Found;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Keeps small keys that clients have read. Writes don't remove entries, which would race with readers that add them.
 * They note their index under the hash of their path, and an entry from before that index is ignored. Thread-safe.
 */
final class V2NodeCache {

    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 32;
    private static final int MAX_NODE_BYTES = 4096;
    private static final int STRIPES = 4096;

    private final AtomicLongArray changedAt = new AtomicLongArray(STRIPES);
    private volatile long directoryRemovedAt;
    private final Cache<V2Path, Found> entries = Caffeine.newBuilder()
            .maximumWeight(MAX_BYTES)
            .weigher((V2Path path, Found found) -> 128 + found.node().sizeBytes())
            .executor(Runnable::run)
            .build();

    /** Call this before the change is published. */
    void onChange(V2Event event) {
        changedAt.set(stripe(event.node().path()), event.index());
        if (event.removesDirectory()) {
            directoryRemovedAt = event.index();
        }
    }

    /** Returns a key that has not changed since the index at which it was read, not even in the current batch. */
    @Nullable
    Found get(V2Path path) {
        Found found = entries.getIfPresent(path);
        return found != null && found.index() >= Math.max(changedAt.get(stripe(path)), directoryRemovedAt)
                ? found
                : null;
    }

    void add(Found found) {
        if (!found.node().isDirectory() && found.node().sizeBytes() <= MAX_NODE_BYTES) {
            entries.put(found.node().path(), found);
        }
    }

    private static int stripe(V2Path path) {
        return Math.floorMod(path.hashCode(), STRIPES);
    }
}
