package dev.pharos.server.observation.metrics;

import dev.pharos.server.observation.metrics.Histogram.Buckets;

/** Metrics of the MVCC store. */
public final class MvccMetrics {
    public final Counter ranges;
    public final Counter puts;
    public final Counter deletes;
    public final Counter txns;

    /** Live keys. */
    public final Gauge keys;

    /** Bytes of keys and values put. */
    public final Gauge putBytes;

    public final Gauge currentRevision;

    /** -1 before the first compaction. */
    public final Gauge compactRevision;

    /** The database size that the Status call returns. */
    public final Gauge dbTotalSize;

    public final Gauge dbTotalSizeInUse;
    final Gauge openReadTransactions;
    public final Histogram hashDuration;
    public final Histogram hashRevDuration;
    public final Counter compactedRevisions;

    /** Unix time in seconds. */
    public final Gauge lastCompaction;

    /** Time to remove one batch, in milliseconds. */
    public final Histogram compactionPause;

    /** Duration of a whole compaction, in milliseconds. */
    public final Histogram compactionTotal;

    /** Time to compact the key index, in milliseconds. */
    public final Histogram indexCompactionPause;

    MvccMetrics(MetricRegistry registry) {
        ranges = registry.counter("etcd_mvcc_range_total", "Range reads.");
        puts = registry.counter("etcd_mvcc_put_total", "Puts applied.");
        deletes = registry.counter("etcd_mvcc_delete_total", "Deletes applied.");
        txns = registry.counter("etcd_mvcc_txn_total", "Transactions applied.");
        keys = registry.gauge("etcd_debugging_mvcc_keys_total", "Existing keys.");
        putBytes = registry.gauge("etcd_debugging_mvcc_total_put_size_in_bytes", "Bytes of keys and values put.");
        currentRevision = registry.gauge("etcd_debugging_mvcc_current_revision", "Current revision of the store.");
        compactRevision = registry.gauge("etcd_debugging_mvcc_compact_revision", "Revision of the last compaction.");
        compactRevision.set(-1);
        dbTotalSize = registry.gauge("etcd_mvcc_db_total_size_in_bytes", "Size of the store on disk in bytes.");
        dbTotalSizeInUse =
                registry.gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Size of the live data on disk in bytes.");
        openReadTransactions = registry.gauge("etcd_mvcc_db_open_read_transactions", "Open read transactions.");
        hashDuration = registry.histogram(
                "etcd_mvcc_hash_duration_seconds", "Time to hash the whole store.", StandardBuckets.SCAN);
        hashRevDuration = registry.histogram(
                "etcd_mvcc_hash_rev_duration_seconds", "Time to hash the keys up to a revision.", StandardBuckets.SCAN);
        compactedRevisions =
                registry.counter("etcd_debugging_mvcc_db_compaction_keys_total", "Revisions removed by compactions.");
        lastCompaction = registry.gauge(
                "etcd_debugging_mvcc_db_compaction_last", "Unix time at which the last compaction ended.");
        compactionPause = registry.histogram(
                "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
                "Time that one batch of a compaction blocks other operations.",
                Buckets.exponential(1, 2, 13));
        compactionTotal = registry.histogram(
                "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
                "Duration of compactions.",
                Buckets.exponential(100, 2, 14));
        indexCompactionPause = registry.histogram(
                "etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds",
                "Time that a compaction of the key index blocks other operations.",
                Buckets.exponential(0.5, 2, 14));
    }
}
