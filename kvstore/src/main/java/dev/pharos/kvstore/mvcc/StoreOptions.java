package dev.pharos.kvstore.mvcc;

import java.time.Duration;

/**
 * Settings for compactions, and the memory of the store.
 *
 * @param compactionBatch the number of records that the compactor checks per write
 * @param compactionPause the pause after each of these writes
 * @param rememberedHashes the number of compactions whose hash is kept; 0 disables the hashes
 * @param memory the limits of the store's caches and reads
 */
public record StoreOptions(int compactionBatch, Duration compactionPause, int rememberedHashes, Memory memory) {
    private static final StoreOptions DEFAULT = new StoreOptions(1000, Duration.ZERO, 10);

    /**
     * Limits for the heap, in bytes.
     *
     * @param oldIndexBytes old indexes that clients read in pages; one is always kept
     * @param v2CacheBytes the cache of v2 keys
     * @param txnReadBytes what one transaction may read when it is applied. Writes that come between the estimate of a
     *     response and its entry can make it exceed what was admitted
     */
    public record Memory(long oldIndexBytes, long v2CacheBytes, long txnReadBytes) {}

    /** The default settings. */
    public static StoreOptions defaults() {
        return DEFAULT;
    }

    public StoreOptions(int compactionBatch, Duration compactionPause, int rememberedHashes) {
        this(compactionBatch, compactionPause, rememberedHashes, new Memory(64 << 20, 16 << 20, 256 << 20));
    }

    public StoreOptions {
        if (compactionBatch < 1 || compactionPause.isNegative() || rememberedHashes < 0) {
            throw new IllegalArgumentException(
                    "the compaction batch must be at least 1, and neither pause nor number of hashes may be negative");
        }
    }
}
