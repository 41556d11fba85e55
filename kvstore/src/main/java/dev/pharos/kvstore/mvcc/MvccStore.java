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

/**
 * The multi-version key-value store (etcd: mvcc). All changes belong to the apply thread, which is the first one to
 * call {@link #begin}; reads are thread-safe. Changes become visible to readers and durable with {@link #publish}, all
 * at once.
 *
 * <p>The rows are in the backend. The caller that opened the backend closes it after the store.
 */
public final class MvccStore implements AutoCloseable, EventHistory {
    private final Backend backend;
    private final StoreSizeTracker sizeTracker;
    private final RecordLookup lookup;
    private final ReadViewCache cache;
    private final StoreOptions.Memory memory;
    private final DeadKeyQueue keyQueue;
    private final Compactor compactor;
    private final EventHistoryReader events;
    private final StoreHash hash;
    private final OwnerThread applyThread = new OwnerThread("the store");
    private final StagedChanges stage;
    private volatile ReadView newest;
    private volatile long indexBytes;
    private volatile double deletedKeyShare;

    /** Owned by the apply thread. */
    private boolean inTransaction;

    private MvccStore(
            Backend backend, StoreOptions options, StoreRevisions revisions, KeyIndex index, Runnable afterBatch) {
        this.backend = backend;
        this.sizeTracker = new StoreSizeTracker(backend);
        this.lookup = RecordLookup.in(backend);
        this.keyQueue = new DeadKeyQueue();
        this.stage = new StagedChanges(backend, backend.newBatch(), index.edit(), sizeTracker, revisions);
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
        this.events = new EventHistoryReader(backend, this::view);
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
            throw new BackendException("the store in " + backend.folder()
                    + " is incomplete, because the process ended during an import; delete it and import again");
        }
        StoreRevisions revisions = StoreRevisions.of(backend);
        KeyIndex index = new IndexBuilder(backend, revisions, leases).build();
        MvccStore store = new MvccStore(backend, options, revisions, index, afterBatch);
        store.compactor.start();
        return store;
    }

    private ReadView viewOf(KeyIndex index, long revision, long compactRevision) {
        ReadSnapshot snapshot = new ReadSnapshot(
                KeyLookup.of(index), backend, lookup, revision, revision, compactRevision, this::newestCompactRevision);
        return new ReadView(snapshot, cache);
    }

    private long newestCompactRevision() {
        return newest.snapshot().compactRevision();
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
        return events.read(fromRevision, maxEvents, maxBytes);
    }

    @Override
    public Optional<EncodedKeyValue> previous(Event event) {
        return events.previous(event);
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
        Invariant.check(!inTransaction, "one transaction at a time");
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
        Invariant.check(!inTransaction, "nothing is published inside a transaction");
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
        cache.forgetOld();
        return new ChangeBatch(stage.revision(), changes);
    }

    private void measure(KeyIndex index) {
        indexBytes = index.heapBytes();
        deletedKeyShare = (double) (index.entryCount() - index.liveCount()) / Math.max(1, index.entryCount());
    }

    /** Returns the part of the index's keys that are deleted, and only kept for their history. */
    public double deletedKeyShare() {
        return deletedKeyShare;
    }

    /** Returns about how much heap the key index uses. */
    public long indexBytes() {
        return indexBytes;
    }

    /** Returns at most how much the cached old indexes take, which share what has not changed with the current one. */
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
        compactor.meter(compactions);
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
        sizeTracker.forgetHighWater();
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
        private static final StoreOptions DEFAULT = new StoreOptions(1000, Duration.ZERO, 10);

        /**
         * Limits for the heap, in bytes.
         *
         * @param oldIndexBytes old indexes that clients read in pages; one is always kept
         * @param v2CacheBytes the cache of v2 keys
         * @param txnReadBytes what one transaction may read when it is applied. Writes that come between the
         *     estimate of a response and its entry can make it exceed what was admitted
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
     * Builds the index of a store from the newest record of each key. Also deletes the rows of keys that were deleted
     * before the compact revision, because nobody can read them any more.
     */
    private static final class IndexBuilder {
        private static final int DROPPED_PER_BATCH = 10_000;

        private final Backend backend;
        private final StoreRevisions revisions;
        private final LeaseAttachmentListener leases;
        private final IndexLoader loader = KeyIndex.loader();
        private final KeyValueMetadata facts = new KeyValueMetadata();
        private final RowBatch drops;

        IndexBuilder(Backend backend, StoreRevisions revisions, LeaseAttachmentListener leases) {
            this.backend = backend;
            this.revisions = revisions;
            this.leases = leases;
            this.drops = backend.newBatch();
        }

        KeyIndex build() {
            try (BackendCursor rows = backend.scan(ColumnFamily.CURRENT)) {
                while (rows.next()) {
                    add(rows.key(), CurrentRow.parse(rows.value()));
                }
            }
            writeDrops();
            return loader.load();
        }

        private void add(byte[] key, CurrentRow row) {
            long revision = row.revision().revision();
            int sub = row.revision().sub();
            if (row.kind() == Kind.PUT) {
                facts.read(row.pair());
                Bytes bytes = Bytes.wrapUnsafe(key);
                long pairBytes = EncodedKeyValue.sizeInResponse(row.pair().length());
                loader.add(new IndexEntry(bytes, revision, sub, facts.createRevision(), facts.version(), pairBytes));
                if (facts.lease() != 0) {
                    leases.attached(bytes, facts.lease());
                }
            } else if (revision < revisions.compactRevision()) {
                drops.delete(ColumnFamily.CURRENT, key);
                if (drops.count() == DROPPED_PER_BATCH) {
                    writeDrops();
                }
            } else {
                loader.add(IndexEntry.dead(Bytes.wrapUnsafe(key), revision, sub));
            }
        }

        private void writeDrops() {
            backend.write(drops);
            drops.clear();
        }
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
        CompactionListener NONE = new CompactionListener() {
            @Override
            public void batch(long nanos, long removedRevisions) {}

            @Override
            public void index(long nanos) {}

            @Override
            public void finished(long nanos) {}
        };

        /** A batch of records was checked, and the obsolete ones were removed with one write. */
        void batch(long nanos, long removedRevisions);

        /**
         * The index was searched for deleted keys that the {@link DeadKeyQueue} had dropped. Usually there are none.
         */
        void index(long nanos);

        /** A compaction has finished; the time includes its pauses. */
        void finished(long nanos);
    }
}
