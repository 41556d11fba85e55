package dev.pharos.kvstore.backend;

import dev.pharos.wire.internal.platform.PlatformFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WriteOptions;

/**
 * The storage backend: column families of rows in RocksDB. A batch is written completely or not at all, also after a
 * crash. A crash loses the newest batches since the last flush, and nothing else. Thread-safe.
 *
 * <p>If a write or flush fails with a {@link BackendException}, the member must stop.
 */
public final class Backend implements RowReader, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Backend.class.getName());
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final Path directory;
    private final RocksOptions rocksOptions;
    private final RocksDatabase database;
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
    private final ReadOptions newest = new ReadOptions();
    private final ReadOptions newestUncached = new ReadOptions().setFillCache(false);
    private final CompactRangeOptions compactionOptions = new CompactRangeOptions().setExclusiveManualCompaction(false);
    private final RocksRowReader rows;
    private final RocksRowReader uncachedRows;

    private Backend(Path directory, RocksOptions rocksOptions, RocksDatabase database) {
        this.directory = directory;
        this.rocksOptions = rocksOptions;
        this.database = database;
        this.rows = new RocksRowReader(database, newest);
        this.uncachedRows = new RocksRowReader(database, newestUncached);
    }

    /**
     * Opens the store, and creates it if the directory is empty or missing. Fails if the directory contains something
     * else.
     */
    public static Backend open(Path directory, BackendOptions options) {
        loadNativeLibrary();
        RocksOptions rocksOptions = new RocksOptions(options);
        try {
            return new Backend(directory, rocksOptions, RocksDatabase.open(directory, rocksOptions));
        } catch (BackendException rejected) {
            rocksOptions.close();
            throw rejected;
        }
    }

    /**
     * Verifies the checksums of a store that isn't in use, and lets the caller read its rows. Changes nothing.
     *
     * @throws BackendException if it is damaged
     */
    public static <T> T readVerified(Path directory, Function<RowReader, T> reading) {
        loadNativeLibrary();
        try (RocksOptions options = new RocksOptions(BackendOptions.defaults());
                ReadOptions read = new ReadOptions()) {
            RocksDatabase database = RocksDatabase.openVerified(directory, options);
            try {
                return reading.apply(new RocksRowReader(database, read));
            } finally {
                database.close();
            }
        }
    }

    /** Loads RocksDB's native library: from {@code java.library.path} if it is there, otherwise from the jar. */
    private static void loadNativeLibrary() {
        try {
            PlatformFiles.deleteUnpackedLibraries("librocksdbjni");
            RocksDB.loadLibrary();
        } catch (UnsatisfiedLinkError | RuntimeException missing) {
            throw new NativeLibraryException(missing);
        }
    }

    public Path directory() {
        return directory;
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        return rows.get(family, key);
    }

    @Override
    public BackendCursor scan(ColumnFamily family) {
        return scannerOf(family).scan(family);
    }

    @Override
    public BackendCursor scan(ColumnFamily family, byte[] end) {
        return scannerOf(family).scan(family, end);
    }

    /**
     * A compaction, or a watch that resumes, passes over the history only once. Caching those blocks would evict the
     * current rows, and make the member occupy the whole cache even if it has few keys.
     */
    private RocksRowReader scannerOf(ColumnFamily family) {
        return family == ColumnFamily.HISTORY ? uncachedRows : rows;
    }

    public RowBatch newBatch() {
        return new RowBatch(database);
    }

    public void write(RowBatch batch) {
        if (batch.isEmpty()) {
            return;
        }
        database.counter().acquire();
        try {
            batch.write(rocksBatch -> database.rocks().write(writeOptions, rocksBatch));
        } catch (RocksDBException failed) {
            throw new BackendException(
                    "writing to the store in " + directory + " failed: " + failed.getMessage(), failed);
        } finally {
            database.counter().release();
        }
    }

    /** Creates a bulk loader for a large number of rows with new keys. */
    public SstBulkLoader newBulkLoader(ColumnFamily family) {
        return new SstBulkLoader(directory, database, rocksOptions, family);
    }

    /** Flushes everything that was written, and returns when it is on disk. */
    public void flush() {
        database.counter().acquire();
        try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
            database.rocks().flush(waiting, database.handles());
        } catch (RocksDBException failed) {
            throw new BackendException(
                    "flushing the store in " + directory + " failed: " + failed.getMessage(), failed);
        } finally {
            database.counter().release();
        }
    }

    public BackendSnapshot snapshot() {
        return new BackendSnapshot(database);
    }

    /** Rewrites all files without deleted rows. Takes long; reads and writes continue in the meantime. */
    public void compactFully() {
        database.counter().acquire();
        try {
            for (ColumnFamilyHandle handle : database.handles()) {
                database.rocks().compactRange(handle, null, null, compactionOptions);
            }
        } catch (RocksDBException failed) {
            if (!compactionOptions.canceled()) {
                throw new BackendException(
                        "rewriting the store in " + directory + " failed: " + failed.getMessage(), failed);
            }
        } finally {
            database.counter().release();
        }
    }

    /** Returns whether there are reads, writes, open cursors or open snapshots. */
    public boolean isInUse() {
        return !database.counter().isEmpty();
    }

    /** Returns how much of the block cache is in use. The backend must be open. */
    long cachedBytes() throws RocksDBException {
        return database.rocks().getLongProperty("rocksdb.block-cache-usage");
    }

    /** Returns about how much space the rows from one key up to another take, in files and in memory. */
    public long approximateBytes(ColumnFamily family, byte[] from, byte[] end) {
        database.counter().acquire();
        try (Slice start = new Slice(from);
                Slice limit = new Slice(end)) {
            long[] sizes = database.rocks()
                    .getApproximateSizes(
                            database.handle(family),
                            List.of(new Range(start, limit)),
                            SizeApproximationFlag.INCLUDE_FILES,
                            SizeApproximationFlag.INCLUDE_MEMTABLES);
            return sizes[0];
        } finally {
            database.counter().release();
        }
    }

    /**
     * Waits until all reads have ended. If a read takes too long, the native memory isn't freed before the process
     * ends, because freeing it would crash the process.
     */
    @Override
    public void close() {
        if (!database.counter().close()) {
            return;
        }
        compactionOptions.setCanceled(true);
        if (!database.counter().awaitEmpty(CLOSE_TIMEOUT)) {
            LOG.log(System.Logger.Level.WARNING, "cannot close the store in {0}: reads are still running", directory);
            return;
        }
        database.close();
        compactionOptions.close();
        newest.close();
        newestUncached.close();
        writeOptions.close();
        rocksOptions.close();
    }

    /**
     * The memory and the number of files that the backend may use.
     *
     * @param memtableBytes the maximum size of rows that aren't on disk yet; above it, they are written in the
     *     background
     * @param blockCacheBytes the cache for blocks of files; it also covers the memtables
     * @param backgroundJobs the number of threads that flush and merge files
     * @param maxOpenFiles the approximate limit of open files, above which they are closed and reopened when read;
     *     -1 for no limit
     */
    public record BackendOptions(long memtableBytes, long blockCacheBytes, int backgroundJobs, int maxOpenFiles) {
        private static final int NO_LIMIT = -1;
        private static final long MEBIBYTE = 1 << 20;
        private static final long MIN_MEMTABLE_BYTES = MEBIBYTE;

        public static BackendOptions defaults() {
            return new BackendOptions(64 * MEBIBYTE, 96 * MEBIBYTE, 2);
        }

        /** Creates options without a limit of open files. */
        public BackendOptions(long memtableBytes, long blockCacheBytes, int backgroundJobs) {
            this(memtableBytes, blockCacheBytes, backgroundJobs, NO_LIMIT);
        }

        public BackendOptions {
            if (memtableBytes < MIN_MEMTABLE_BYTES || blockCacheBytes < 0 || backgroundJobs < 1) {
                throw new IllegalArgumentException("backend options out of range: at least " + MIN_MEMTABLE_BYTES
                        + " bytes for memtables, 0 for the block cache and 1 background job are required");
            }
        }

        public BackendOptions withMaxOpenFiles(int files) {
            return new BackendOptions(memtableBytes, blockCacheBytes, backgroundJobs, files);
        }
    }

    /** The backend is closed, because the member is stopping. */
    public static final class BackendClosedException extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        BackendClosedException() {
            super("the store is closed");
        }
    }
}
