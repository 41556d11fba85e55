package dev.pharos.kvstore.v2store;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.v2store.V2Store.Found;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Keeps small keys that clients have read or overwritten. The apply thread updates the entries before it publishes its
 * changes, so an entry is the newest state of its key, which readers may not be allowed to see yet. Thread-safe.
 */
final class V2NodeCache {

    private static final int MAX_NODE_BYTES = 4096;
    private static final int ENTRY_BYTES = 256;
    private static final int STRIPES = 4096;

    /**
     * A key, which writes change in place. New objects for each write would survive until the next one, and the garbage
     * collector would copy the whole cache again and again.
     */
    private static final class Entry {
        private final byte[] value;

        @GuardedBy("this")
        private int valueBytes;

        @GuardedBy("this")
        private long createdIndex;

        @GuardedBy("this")
        private long modifiedIndex;

        @GuardedBy("this")
        private long expiration;

        @GuardedBy("this")
        private long index;

        Entry(V2Node node, long index) {
            this.value = new byte[node.value().size()];
            trySet(node, index);
        }

        /** Returns false if the value doesn't fit. */
        synchronized boolean trySet(V2Node node, long newIndex) {
            if (node.value().size() > value.length) {
                return false;
            }
            node.value().copyTo(value, 0);
            valueBytes = node.value().size();
            createdIndex = node.createdIndex();
            modifiedIndex = node.modifiedIndex();
            expiration = node.expiration();
            index = newIndex;
            return true;
        }

        synchronized Found read(V2Path path) {
            ByteString copy = ByteString.copyFrom(value, 0, valueBytes);
            return new Found(new V2Node(path, false, copy, createdIndex, modifiedIndex, expiration), index);
        }
    }

    /** By the hash of the path. Keeps a reader from adding a key that has changed since it read it. */
    private final AtomicLongArray changedAt = new AtomicLongArray(STRIPES);

    private volatile long directoryRemovedAt;
    private final Cache<String, Entry> entries;

    V2NodeCache(long maxBytes) {
        this.entries = Caffeine.newBuilder()
                .maximumWeight(maxBytes)
                .weigher((String path, Entry entry) -> ENTRY_BYTES + path.length() + entry.value.length)
                .executor(Runnable::run)
                .build();
    }

    long usedBytes() {
        return entries.policy().eviction().orElseThrow().weightedSize().orElseThrow();
    }

    /** Call this before the change is published. */
    void onChange(V2Event event) {
        V2Node node = event.node();
        String path = node.path().latin1();
        changedAt.set(stripe(path), event.index());
        if (event.removesDirectory()) {
            directoryRemovedAt = event.index();
        }
        // Many keys are written only once, and would displace the others.
        if (event.isCreation() || event.action().isRemoval() || !isCacheable(node)) {
            entries.invalidate(path);
            return;
        }
        Entry entry = entries.policy().getIfPresentQuietly(path);
        if (entry == null || !entry.trySet(node, event.index())) {
            entries.put(path, new Entry(node, event.index()));
        }
    }

    /** Returns a key that has not changed since the index of the result, which may belong to the current batch. */
    @Nullable
    Found get(V2Path path) {
        Entry entry = entries.getIfPresent(path.latin1());
        if (entry == null) {
            return null;
        }
        Found found = entry.read(path);
        if (found.index() < directoryRemovedAt) {
            entries.asMap().remove(path.latin1(), entry);
            return null;
        }
        return found;
    }

    /** Adds a key that was read from the rows. */
    void add(Found found) {
        V2Node node = found.node();
        if (isCacheable(node)) {
            // The path is locked during the check, so a change either is seen here or finds the entry afterwards.
            entries.asMap()
                    .computeIfAbsent(
                            node.path().latin1(),
                            path -> changedAt.get(stripe(path)) <= found.index()
                                    ? new Entry(node, found.index())
                                    : null);
        }
    }

    private static boolean isCacheable(V2Node node) {
        return !node.isDirectory() && node.sizeBytes() <= MAX_NODE_BYTES;
    }

    private static int stripe(String path) {
        return Math.floorMod(path.hashCode(), STRIPES);
    }
}
