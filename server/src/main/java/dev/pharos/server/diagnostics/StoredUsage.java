package dev.pharos.server.diagnostics;

import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.EventHistory;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.server.observation.usage.Usage;
import dev.pharos.server.observation.usage.UsageTable;
import dev.pharos.server.observation.usage.UsageTable.Measure;
import dev.pharos.wire.value.KeyRange;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Counts what the store holds for each prefix, only while somebody asks. The first count reads the whole history, and
 * later ones only what is new, until the next compaction. Thread-safe.
 *
 * <p>The history of a prefix is what was written since the compaction and isn't live. That leaves out at most one
 * older version of each key.
 */
final class StoredUsage implements AutoCloseable {
    private static final int MAX_NAMES = 2048;
    private static final int PAGE_EVENTS = 4096;
    private static final long PAGE_BYTES = 1 << 20;

    /** Between two counts, the thread rests this many times as long as it took to visit all keys. */
    private static final int REST_FACTOR = 20;

    private final Supplier<MvccStore> stores;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(new DefaultThreadFactory("usage", true));

    /** Guarded by {@code this}. */
    private CompletableFuture<UsageTable> count = CompletableFuture.completedFuture(new UsageTable(MAX_NAMES));

    private volatile Optional<UsageTable> lastResult = Optional.empty();
    private volatile long nextCountNanos = System.nanoTime();

    /** The records of some revisions after a compaction. Owned by the thread, like the next two fields. */
    private UsageTable written = new UsageTable(MAX_NAMES);

    private long compactRevision;
    private long readThrough;

    StoredUsage(Supplier<MvccStore> stores) {
        this.stores = stores;
    }

    /** Returns a current table, which the caller must not change; empty if counting takes longer. */
    Optional<UsageTable> get(Duration wait) throws InterruptedException {
        try {
            return Optional.of(currentCount().get(wait.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException | ExecutionException laterOrAfterCompaction) {
            return Optional.empty();
        }
    }

    /** Returns the result of the last count, however old. */
    Optional<UsageTable> last() {
        return lastResult;
    }

    private synchronized CompletableFuture<UsageTable> currentCount() {
        if (count.isCompletedExceptionally() || (count.isDone() && System.nanoTime() - nextCountNanos >= 0)) {
            count = CompletableFuture.supplyAsync(this::count, thread);
        }
        return count;
    }

    private UsageTable count() {
        MvccStore store = stores.get();
        readHistory(store);
        long startNanos = System.nanoTime();
        ReadView view = store.view();
        readHistory(store);
        UsageTable table = new UsageTable(MAX_NAMES);
        table.addAll(written);
        IndexCursor keys = view.cursor(KeyRange.all());
        Usage row = Usage.of(Measure.KEYS, 1);
        while (keys.nextLive()) {
            row.set(Measure.LIVE_BYTES, keys.pairBytes());
            row.set(Measure.HISTORY_BYTES, keys.modifiedRevision() > compactRevision ? -keys.pairBytes() : 0);
            table.addToKey(keys.key().toByteString(), row);
        }
        nextCountNanos = startNanos + REST_FACTOR * (System.nanoTime() - startNanos);
        lastResult = Optional.of(table);
        return table;
    }

    private void readHistory(MvccStore store) {
        if (store.compactRevision() != compactRevision) {
            compactRevision = store.compactRevision();
            readThrough = compactRevision;
            written = new UsageTable(MAX_NAMES);
        }
        Usage row = new Usage();
        for (long end = store.revision(); readThrough < end && !thread.isShutdown(); ) {
            EventHistory.Page page = store.read(readThrough + 1, PAGE_EVENTS, PAGE_BYTES);
            for (Event event : page.events()) {
                row.set(
                        Measure.HISTORY_BYTES,
                        EncodedKeyValue.sizeInResponse(event.kv().encoded().length()));
                written.addToKey(event.key().toByteString(), row);
            }
            readThrough = page.throughRevision();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
