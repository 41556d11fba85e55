package dev.pharos.kvstore.mvcc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the index roots of clients that read a range in pages at the same revision. A page from a cached index costs
 * the same as one of the newest revision. Only a few are kept for a short time, because each one keeps parts of an old
 * index in memory, or all of it if everything has changed since. Thread-safe.
 */
final class ReadViewCache {
    private static final int MAX_SNAPSHOTS = 64;
    private static final long MAX_AGE_NANOS = Duration.ofSeconds(30).toNanos();

    private record CachedSnapshot(ReadSnapshot snapshot, long atNanos) {}

    private final LongSupplier nanoClock;
    private final LongSupplier capacity;

    @GuardedBy("this")
    private final Map<Long, CachedSnapshot> byRevision = new LinkedHashMap<>();

    /** @param capacity returns how many indexes of the current size fit into the cache's memory */
    ReadViewCache(LongSupplier nanoClock, LongSupplier capacity) {
        this.nanoClock = nanoClock;
        this.capacity = capacity;
    }

    /** Caches the snapshot if the result has further pages. */
    void onResult(ReadSnapshot snapshot, RangeQuery query, RangeResult result) {
        boolean ofNewest = query.revision() <= 0 || query.revision() == snapshot.revision();
        if (result.more() && ofNewest) {
            keep(snapshot);
        }
    }

    private synchronized void keep(ReadSnapshot snapshot) {
        byRevision.remove(snapshot.revision());
        byRevision.put(snapshot.revision(), new CachedSnapshot(snapshot, nanoClock.getAsLong()));
        evictOld();
    }

    /** Returns the snapshot at exactly this revision, or null. */
    synchronized @Nullable ReadSnapshot at(long revision) {
        CachedSnapshot cached = byRevision.get(revision);
        return cached == null ? null : cached.snapshot();
    }

    synchronized int size() {
        return byRevision.size();
    }

    synchronized void evictOld() {
        long now = nanoClock.getAsLong();
        long bound = Math.min(MAX_SNAPSHOTS, Math.max(1, capacity.getAsLong()));
        Iterator<CachedSnapshot> oldestFirst = byRevision.values().iterator();
        while (oldestFirst.hasNext()) {
            boolean isOld = now - oldestFirst.next().atNanos() >= MAX_AGE_NANOS;
            if (!isOld && byRevision.size() <= bound) {
                return;
            }
            oldestFirst.remove();
        }
    }
}
