package dev.pharos.kvstore.backend;

import dev.pharos.kvstore.backend.Backend.BackendOptions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksObject;
import org.rocksdb.WriteBufferManager;

/**
 * The options of RocksDB and their shared objects. The bloom filter avoids reads of missing keys; there is none for
 * prefixes, because ranges can be arbitrary. All column families are flushed atomically, because they have no
 * write-ahead log: so a batch is never partially on disk.
 */
final class RocksOptions implements AutoCloseable {
    private static final long BLOCK_BYTES = 16 << 10;
    private static final double BLOOM_BITS_PER_KEY = 10;
    private static final long SMALL_FAMILY_BUFFER_BYTES = 1 << 20;
    private static final long BYTES_PER_SYNC = 1 << 20;
    private static final long INFO_LOG_BYTES = 1 << 20;
    private static final int WRITE_BUFFERS = 4;

    /** RocksDB raises its default from time to time, and the previous release of Pharos could not read such files. */
    private static final int TABLE_FORMAT = 7;

    /** After each range deletion, the next read sorts all unflushed range deletions. */
    private static final int MAX_RANGE_DELETIONS = 2000;

    /** By default, the blocks of deleted files stay in the cache, so that even a small store fills it over time. */
    private static final String UNCACHE_ALL_BLOCKS = "10000";

    private final Deque<RocksObject> resources = new ArrayDeque<>();
    private final Cache cache;
    private final DBOptions database;
    private final ColumnFamilyOptions large;
    private final ColumnFamilyOptions small;
    private final ColumnFamilyOptions v2;

    RocksOptions(BackendOptions options) {
        this.cache = register(new LRUCache(options.blockCacheBytes() + options.memtableBytes()));
        this.database = register(databaseOptions(options));
        // These rows are looked up only if the key index says that they exist, so the last level needs no filter.
        this.large = register(
                familyOptions(partitionedTable(), options.memtableBytes()).setOptimizeFiltersForHits(true));
        this.v2 = register(familyOptions(partitionedTable(), options.memtableBytes()));
        this.small = register(familyOptions(table(), SMALL_FAMILY_BUFFER_BYTES));
    }

    DBOptions database() {
        return database;
    }

    ColumnFamilyOptions family(ColumnFamily family) {
        return family == ColumnFamily.V2 ? v2 : family.isLarge() ? large : small;
    }

    ColumnFamilyOptions smallFamily() {
        return small;
    }

    private DBOptions databaseOptions(BackendOptions options) {
        return new DBOptions()
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true)
                .setParanoidChecks(true)
                .setMaxBgErrorResumeCount(0)
                .setMaxBackgroundJobs(options.backgroundJobs())
                .setMaxOpenFiles(options.maxOpenFiles())
                .setWriteBufferManager(register(new WriteBufferManager(options.memtableBytes(), cache)))
                .setBytesPerSync(BYTES_PER_SYNC)
                .setSkipStatsUpdateOnDbOpen(true)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(2);
    }

    /**
     * Rows may be so short that a file contains millions of them. An unpartitioned filter would not stay in one
     * shard of the cache, and each lookup would read it again.
     */
    private BlockBasedTableConfig partitionedTable() {
        return table().setIndexType(IndexType.kTwoLevelIndexSearch).setPartitionFilters(true);
    }

    private BlockBasedTableConfig table() {
        return new BlockBasedTableConfig()
                .setFormatVersion(TABLE_FORMAT)
                .setBlockCache(cache)
                .setBlockSize(BLOCK_BYTES)
                .setFilterPolicy(register(new BloomFilter(BLOOM_BITS_PER_KEY)))
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    private static ColumnFamilyOptions familyOptions(BlockBasedTableConfig table, long writeBufferBytes) {
        // The Java API has no setter for this option.
        Properties named = new Properties();
        named.setProperty("uncache_aggressiveness", UNCACHE_ALL_BLOCKS);
        return ColumnFamilyOptions.getColumnFamilyOptionsFromProps(named)
                .setTableFormatConfig(table)
                .setWriteBufferSize(writeBufferBytes)
                .setMaxWriteBufferNumber(WRITE_BUFFERS)
                .setMemtableMaxRangeDeletions(MAX_RANGE_DELETIONS)
                .setLevelCompactionDynamicLevelBytes(true)
                .setCompressionType(CompressionType.LZ4_COMPRESSION);
    }

    private <T extends RocksObject> T register(T object) {
        resources.push(object);
        return object;
    }

    @Override
    public void close() {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }
}
