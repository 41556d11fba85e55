package dev.pharos.kvstore.mvcc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the HashKV results of the latest compactions, each for the state just before the compaction. A hash is
 * registered when readers can see the compaction, and computed some time later. Thread-safe.
 */
final class CompactionHashes {
    private final int maxHashes;

    @GuardedBy("this")
    private final TreeMap<Long, CompletableFuture<KeyValueHash>> byRevision = new TreeMap<>();

    @GuardedBy("this")
    private boolean ended;

    CompactionHashes(int maxHashes) {
        this.maxHashes = maxHashes;
    }

    boolean isEnabled() {
        return maxHashes > 0;
    }

    synchronized void expect(long revision) {
        if (ended) {
            return;
        }
        byRevision.put(revision, new CompletableFuture<>());
        while (byRevision.size() > maxHashes) {
            Map.Entry<Long, CompletableFuture<KeyValueHash>> oldest = byRevision.pollFirstEntry();
            oldest.getValue().cancel(false);
        }
    }

    synchronized boolean isExpected(long revision) {
        CompletableFuture<KeyValueHash> hash = byRevision.get(revision);
        return hash != null && !hash.isDone();
    }

    synchronized @Nullable CompletableFuture<KeyValueHash> get(long revision) {
        return byRevision.get(revision);
    }

    /** Returns the computed hashes, oldest first. */
    synchronized List<KeyValueHash> known() {
        return byRevision.values().stream()
                .filter(hash -> hash.isDone() && !hash.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .toList();
    }

    synchronized void complete(KeyValueHash hash) {
        CompletableFuture<KeyValueHash> expected = byRevision.get(hash.revision());
        if (expected != null) {
            expected.complete(hash);
        }
    }

    /** Removes a hash that won't be computed. */
    synchronized void cancel(long revision) {
        CompletableFuture<KeyValueHash> expected = byRevision.remove(revision);
        if (expected != null) {
            expected.cancel(false);
        }
    }

    /** Cancels all hashes that aren't computed yet; the compactor has stopped. */
    synchronized void end() {
        ended = true;
        byRevision.values().forEach(hash -> hash.cancel(false));
    }
}
