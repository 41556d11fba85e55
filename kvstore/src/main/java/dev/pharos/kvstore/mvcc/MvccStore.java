package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.backend.BackendSnapshot;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowBatch;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.index.IndexLoader;
import dev.pharos.kvstore.index.KeyIndex;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.model.EventHistory;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.check.OwnerThread;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * The multi-version key-value store (etcd: mvcc). {@link WriteTxn} changes it, {@link ReadView} reads it, and {@link
 * Compactor} removes old revisions.
 *
 * <p>Each change is stored twice: as a {@link HistoryRow} under its revision, which points to the key's previous
 * record, and as the {@link CurrentRow} of its key. The {@link KeyIndex} in memory names the newest record of each key.
 * A view is just one immutable index. It needs neither a lock nor a snapshot of the rows: if a current row is newer
 * than its index entry, the reader finds the right record in the history.
 *
 * <pre>
 *   begin - put, delete - end   one log entry  ->  staged rows, edited index, pending records
 *   publish                     one batch      ->  rows on disk, then the index for readers, then the events
 *   compact                     logical now    ->  removal later, on the compactor's thread
 * </pre>
 *
 * <p>This order ensures that the rows are never older than an index that a reader has, and that records are removed
 * only after readers can see the compaction.
 *
 * <p>All changes belong to the apply thread, which is the first one to call {@link #begin}. Views, scans, hashes and
 * the history are thread-safe. The caller that opened the backend closes it after the store.
 */
public final class MvccStore implements AutoCloseable, EventHistory {
    private static final int DROPPED_PER_BATCH = 10_000;
    private static final long INDEX_ENTRY_BYTES = 16;
    private static final long COMPACTOR_POLL_NANOS = 1_000_000;

    /** Keeps the wait of one batch well below an election timeout. */
    private static final int MAX_COMPACTOR_POLLS = 50;

    private final Backend backend;
    private final StoreSizeTracker sizeTracker;
    private final RecordLookup lookup;
    private final ReadViewCache cache;
    private final StoreOptions.Memory memory;
    private final DeadKeyQueue keyQueue;
    private final Compactor compactor;
    private final StoreHash hash;
    private final OwnerThread applyThread = new OwnerThread("the store");
    private final StagedChanges stage;
    private volatile ReadView newest;
    private volatile long indexBytes;
    private volatile long deletedKeyBytes;
    private volatile long liveBytes;

    /** Owned by the apply thread. */
    private boolean inTransaction;

    private MvccStore(
            Backend backend, StoreOptions options, StoreRevisions revisions, KeyIndex index, Runnable afterBatch) {
        this.backend = backend;
        this.sizeTracker = new StoreSizeTracker(backend);
        this.lookup = RecordLookup.in(backend);
        this.keyQueue = new DeadKeyQueue();
        this.stage = new StagedChanges(backend, index.edit(), sizeTracker, revisions);
        measure(index);
        this.memory = options.memory();
        this.cache =
                new ReadViewCache(System::nanoTime, () -> options.memory().oldIndexBytes() / Math.max(1, indexBytes()));
        this.newest = viewOf(index, revisions.revision(), revisions.compactRevision());
        CompactionHashes hashes = new CompactionHashes(options.rememberedHashes());
        this.hash = new StoreHash(backend, this::view, hashes);
        Compactor.CompactorContext compactorContext =
                new Compactor.CompactorContext(sizeTracker, keyQueue, hashes, this::view);
        this.compactor = new Compactor(backend, options, compactorContext, revisions, afterBatch);
    }

    /**
     * Opens the store of a backend, and continues a compaction that wasn't finished.
     *
     * @param leases receives every live key with a lease before this method returns
     */
    public static MvccStore open(Backend backend, StoreOptions options, LeaseAttachmentListener leases) {
        return open(backend, options, leases, () -> {});
    }

    /** @param afterBatch runs on the compactor's thread after each of its batches except the last */
    static MvccStore open(Backend backend, StoreOptions options, LeaseAttachmentListener leases, Runnable afterBatch) {
        if (MetaRow.IMPORTING.get(backend, 0) != 0) {
            throw new BackendException("the store in " + backend.directory()
                    + " is incomplete, because an import was interrupted; delete the store and repeat the import");
        }
        StoreRevisions revisions = StoreRevisions.of(backend);
        KeyIndex index = buildIndex(backend, revisions.compactRevision(), leases);
        MvccStore store = new MvccStore(backend, options, revisions, index, afterBatch);
        store.compactor.start();
        return store;
    }

    /**
     * Builds the index from the newest record of each key. Also deletes the rows of keys that were deleted before the
     * compact revision, because they can no longer be read.
     */
    private static KeyIndex buildIndex(Backend backend, long compactRevision, LeaseAttachmentListener leases) {
        IndexLoader loader = KeyIndex.loader();
        KeyValueMetadata metadata = new KeyValueMetadata();
        RowBatch drops = backend.newBatch();
        try (BackendCursor rows = backend.scan(ColumnFamily.CURRENT)) {
            while (rows.next()) {
                Bytes key = Bytes.wrapUnsafe(rows.key());
                CurrentRow row = CurrentRow.parse(rows.value());
                long revision = row.revision().revision();
                int sub = row.revision().sub();
                if (row.kind() == Kind.PUT) {
                    metadata.read(row.pair());
                    long pairBytes = EncodedKeyValue.sizeInResponse(row.pair().length());
                    loader.add(new IndexEntry(
                            key, revision, sub, metadata.createRevision(), metadata.version(), pairBytes));
                    if (metadata.lease() != 0) {
                        leases.attached(key, metadata.lease());
                    }
                } else if (revision < compactRevision) {
                    drops.delete(ColumnFamily.CURRENT, key.toByteArray());
                    if (drops.count() == DROPPED_PER_BATCH) {
                        backend.write(drops);
                        drops.clear();
                    }
                } else {
                    loader.add(IndexEntry.dead(key, revision, sub));
                }
            }
        }
        backend.write(drops);
        drops.clear();
        return loader.load();
    }

    private ReadView viewOf(KeyIndex index, long revision, long compactRevision) {
        ReadSnapshot snapshot = new ReadSnapshot(
                index, backend, lookup, revision, revision, compactRevision, () -> newest.lastCompaction(), null);
        return new ReadView(snapshot, cache);
    }

    /** Returns the newest published view. Thread-safe. */
    public ReadView view() {
        return newest;
    }

    /** Returns a view for long reads, which must be closed. Thread-safe. */
    public FrozenView openFrozenView() {
        while (true) {
            ReadView view = newest;
            BackendSnapshot rows = backend.snapshot();
            if (StoreRevisions.of(rows).compactRevision() == view.snapshot().compactRevision()) {
                return new FrozenView(view.withRows(rows), rows);
            }
            // A compaction came in between; the next view includes it.
            rows.close();
        }
    }

    @Override
    public long revision() {
        return newest.revision();
    }

    @Override
    public long compactRevision() {
        return newest.compactRevision();
    }

    @Override
    public Page read(long fromRevision, int maxEvents, long maxBytes) {
        long through = newest.revision();
        try (BackendCursor rows = backend.scan(ColumnFamily.HISTORY)) {
            // Check after opening the cursor: a compaction removes records only after readers can see it, so the cursor
            // still contains everything that this compact revision allows.
            if (fromRevision < newest.compactRevision()) {
                throw new RequestRejectedException(EtcdError.COMPACTED);
            }
            return readPage(rows, fromRevision, through, maxEvents, maxBytes);
        }
    }

    /** Reads whole revisions until a limit is reached. */
    private static Page readPage(BackendCursor rows, long fromRevision, long through, int maxEvents, long maxBytes) {
        EventList events = new EventList();
        long bytes = 0;
        long last = 0;
        boolean onRow = rows.seek(HistoryRow.key(Math.max(0, fromRevision), 0));
        while (onRow) {
            HistoryRow row = HistoryRow.parse(rows.key(), rows.value());
            long revision = row.revision().revision();
            if (revision > through) {
                break;
            }
            if (revision != last && !events.isEmpty() && (events.size() >= maxEvents || bytes >= maxBytes)) {
                return new Page(events, last);
            }
            events.add(row);
            bytes += row.pair().length();
            last = revision;
            onRow = rows.next();
        }
        return new Page(events, Math.max(through, fromRevision - 1));
    }

    @Override
    public Optional<EncodedKeyValue> previous(Event event) {
        SubRevision subRevision = event.previous();
        if (!subRevision.isPresent() || event.isCreate() || event.revision() <= newest.compactRevision()) {
            return Optional.empty();
        }
        HistoryRow row = lookup.at(subRevision);
        // A revision can change a key twice; the previous pair is the one of an earlier revision.
        while (row != null && row.revision().revision() == event.revision()) {
            row = row.previous().isPresent() ? lookup.at(row.previous()) : null;
        }
        return row != null && row.isPut() ? Optional.of(row.kv()) : Optional.empty();
    }

    /** Returns the hashes of the store. Thread-safe. */
    public StoreHash hash() {
        return hash;
    }

    /** Returns the revision including staged changes. Apply thread only. */
    public long stagedRevision() {
        applyThread.check();
        return stage.revision();
    }

    /** Returns the size of the staged rows. Apply thread only. */
    public long stagedBytes() {
        applyThread.check();
        return stage.batch().byteCount();
    }

    /**
     * Starts the transaction of a log entry. There can be only one at a time, but several before {@link #publish}.
     * Apply thread only.
     */
    public WriteTxn begin() {
        applyThread.check();
        Invariant.check(!inTransaction, "only one transaction may be open at a time");
        inTransaction = true;
        return new WriteTxn(stage, () -> inTransaction = false);
    }

    /** Adds a row of another column family, or a named row of {@link ColumnFamily#META}, to the next batch. */
    public void stage(ColumnFamily family, byte[] key, byte[] value) {
        applyThread.check();
        stage.batch().put(family, key, value);
    }

    public void stageRemoval(ColumnFamily family, byte[] key) {
        applyThread.check();
        stage.batch().delete(family, key);
    }

    public void stageRangeRemoval(ColumnFamily family, byte[] from, byte[] end) {
        applyThread.check();
        stage.batch().deleteRange(family, from, end);
    }

    /**
     * Compacts the store: removes everything that was superseded at or before the revision. Takes effect immediately
     * for transactions, and for readers with the next {@link #publish}. Apply thread only.
     *
     * @return completes when the records are removed from disk
     * @throws RequestRejectedException COMPACTED or FUTURE_REVISION
     */
    public CompletableFuture<Void> compact(long revision) {
        applyThread.check();
        if (revision <= stage.compactRevision()) {
            throw new RequestRejectedException(EtcdError.COMPACTED);
        }
        if (revision > stage.revision()) {
            throw new RequestRejectedException(EtcdError.FUTURE_REVISION);
        }
        stage.compacted(revision);
        Failpoint.COMPACT_BEFORE_COMMIT_SCHEDULED_COMPACT.hit();
        MetaRow.SCHEDULED_COMPACTION.put(stage.batch(), revision);
        return compactor.prepare(revision);
    }

    /**
     * Writes all staged changes as one batch and makes them visible to readers. Apply thread only.
     *
     * @return the changes, for the listeners
     * @throws dev.pharos.kvstore.backend.BackendException if the write fails; the member must then stop
     */
    public ChangeBatch publish() {
        applyThread.check();
        Invariant.check(!inTransaction, "changes must not be published while a transaction is open");
        keyQueue.drop(stage);
        sizeTracker.store(stage.batch());
        if (stage.revision() != newest.revision()) {
            MetaRow.REVISION.put(stage.batch(), stage.revision());
        }
        backend.write(stage.batch());
        List<Event> changes = stage.published();
        Failpoint.BEFORE_WRITEBACK_BUF.hit();
        KeyIndex index = stage.editor().publish();
        measure(index);
        newest = viewOf(index, stage.revision(), stage.compactRevision());
        Failpoint.AFTER_WRITEBACK_BUF.hit();
        compactor.release();
        cache.evictOld();
        return new ChangeBatch(stage.revision(), changes);
    }

    private void measure(KeyIndex index) {
        indexBytes = index.heapBytes();
        deletedKeyBytes = Math.min(indexBytes, stage.deletedKeyBytes());
        liveBytes = KeyBucketRow.storageBytesOfPuts(index.liveCount(), index.pairBytes());
    }

    /**
     * Waits briefly for the compactor if compacted keys make the index exceed its memory. A member that catches up can
     * apply entries faster than it removes their history. Apply thread only, after {@link #publish}.
     */
    public void awaitIndexMemory() {
        for (int polls = 0; polls < MAX_COMPACTOR_POLLS && isIndexWaitingForCompaction(); polls++) {
            LockSupport.parkNanos(COMPACTOR_POLL_NANOS);
            publish();
        }
    }

    private boolean isIndexWaitingForCompaction() {
        long excess = indexBytes - memory.indexBytes();
        return excess > 0 && excess < deletedKeyBytes && (isCompacting() || hasDeadKeys());
    }

    /** Returns about how much of the index a key uses if it shares no prefix with its neighbours. */
    public static long indexBytesOf(int keyLength) {
        return INDEX_ENTRY_BYTES + keyLength;
    }

    /** Returns about how much of {@link #indexBytes} a compaction can free. */
    public long deletedKeyBytes() {
        return deletedKeyBytes;
    }

    /** Returns about how much of {@link #usedBytes} a compaction can free. */
    public long historyBytes() {
        return Math.max(0, logicalBytes() - liveBytes);
    }

    /** Returns about how much heap the key index uses. */
    public long indexBytes() {
        return indexBytes;
    }

    /**
     * Returns an upper bound for the heap of the cached old indexes, which share unchanged nodes with the current
     * index.
     */
    public long oldIndexBytes() {
        return Math.min(memory.oldIndexBytes(), cache.size() * indexBytes());
    }

    public StoreOptions.Memory memoryLimits() {
        return memory;
    }

    /**
     * Returns whether the next {@link #publish} would free memory of deleted keys, so that it is useful even without
     * changes.
     */
    public boolean hasDeadKeys() {
        return !keyQueue.isEmpty();
    }

    /** Returns whether records of a compaction are still to be removed. Thread-safe. */
    public boolean isCompacting() {
        return compactor.finishedRevision() < newest.lastCompaction();
    }

    /** Sets the listener for compactions. */
    public void setCompactionListener(CompactionListener compactions) {
        compactor.setListener(compactions);
    }

    /** Completes if the compactor fails; the member must then stop. */
    public CompletableFuture<Throwable> failure() {
        return compactor.failure();
    }

    /** Returns the size of all records in etcd's encoding. */
    public long logicalBytes() {
        return sizeTracker.logicalBytes();
    }

    /** Returns the {@code dbSize} of the status: the size of an etcd database file, which doesn't shrink. */
    public long fileBytes() {
        return sizeTracker.fileBytes();
    }

    /** Returns the {@code dbSizeInUse} of the status. */
    public long usedBytes() {
        return sizeTracker.usedBytes();
    }

    /**
     * Reduces {@link #fileBytes} to the size in use, like a defragmentation in etcd. The rows aren't rewritten; the
     * backend does that.
     */
    public void defragment() {
        sizeTracker.resetHighWater();
    }

    /** Stops the compactor. An unfinished compaction continues when the store is opened again. */
    @Override
    public void close() {
        compactor.close();
    }

    /**
     * Settings for compactions, and the memory of the store.
     *
     * @param compactionBatch the number of records that the compactor checks per write
     * @param compactionPause the pause after each of these writes
     * @param rememberedHashes the number of compactions whose hash is kept; 0 disables the hashes
     * @param memory the limits of the store's caches and reads
     */
    public record StoreOptions(int compactionBatch, Duration compactionPause, int rememberedHashes, Memory memory) {
        /**
         * Limits for the heap, in bytes.
         *
         * @param indexBytes the size of the index above which applying waits for compactions
         * @param oldIndexBytes the limit for old indexes that clients read in pages; one is always kept
         * @param v2CacheBytes the cache of v2 keys
         * @param txnReadBytes the limit for what one request reads while it is applied
         */
        public record Memory(long indexBytes, long oldIndexBytes, long v2CacheBytes, long txnReadBytes) {}

        public static StoreOptions defaults() {
            return new StoreOptions(1000, Duration.ZERO, 10);
        }

        public StoreOptions(int compactionBatch, Duration compactionPause, int rememberedHashes) {
            this(
                    compactionBatch,
                    compactionPause,
                    rememberedHashes,
                    new Memory(Long.MAX_VALUE, 64 << 20, 16 << 20, 256 << 20));
        }

        public StoreOptions {
            if (compactionBatch < 1 || compactionPause.isNegative() || rememberedHashes < 0) {
                throw new IllegalArgumentException("the compaction batch size must be at least 1, and the pause"
                        + " and the number of hashes must not be negative");
            }
        }
    }

    /**
     * The revisions of a store: current, compacted and finished compaction.
     *
     * @param compactRevision the compact revision that readers see; -1 if the store was never compacted
     * @param finishedRevision the last compact revision whose superseded records are removed; -1 if there is none
     */
    record StoreRevisions(long revision, long compactRevision, long finishedRevision) {
        static final long FIRST_REVISION = 1;
        static final long NEVER = -1;

        /** Returns the same revisions with another current one. */
        StoreRevisions(long revision, StoreRevisions others) {
            this(revision, others.compactRevision, others.finishedRevision);
        }

        static StoreRevisions of(RowReader rowReader) {
            return new StoreRevisions(
                    MetaRow.REVISION.get(rowReader, FIRST_REVISION),
                    MetaRow.SCHEDULED_COMPACTION.get(rowReader, NEVER),
                    MetaRow.FINISHED_COMPACTION.get(rowReader, NEVER));
        }
    }

    /** Receives every live key that is attached to a lease, while the store is being opened. */
    @FunctionalInterface
    public interface LeaseAttachmentListener {
        void attached(Bytes key, long lease);

        /** For a store whose leases aren't needed. */
        LeaseAttachmentListener IGNORED = (key, lease) -> {};
    }

    /**
     * A view for long reads. Until it is closed, no compaction affects it, and removed data stay on disk. Thread-safe.
     */
    public static final class FrozenView implements AutoCloseable {
        private final ReadView view;
        private final BackendSnapshot rows;

        FrozenView(ReadView view, BackendSnapshot rows) {
            this.view = view;
            this.rows = rows;
        }

        public ReadView view() {
            return view;
        }

        /** Closing it again has no effect. */
        @Override
        public void close() {
            rows.close();
        }
    }

    /** Receives the progress of compactions, for metrics. Called on the compactor's thread; must not block. */
    public interface CompactionListener {
        CompactionListener NONE = new CompactionListener() {};

        /** A batch of records was checked, and the obsolete ones were removed with one write. */
        default void batch(long nanos, long removedRevisions) {}

        /**
         * The index was searched for deleted keys that the {@link DeadKeyQueue} had dropped. Usually there are none.
         */
        default void index(long nanos) {}

        /** A compaction has finished; the time includes its pauses. */
        default void finished(long nanos) {}
    }
}
