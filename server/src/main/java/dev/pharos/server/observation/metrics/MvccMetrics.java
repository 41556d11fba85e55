package dev.pharos.server.observation.metrics;

import dev.pharos.server.observation.metrics.Histogram.Buckets;

/** Metrics of the MVCC store. */
public final class MvccMetrics extends MetricRegistry {
    public final Counter ranges = counter("etcd_mvcc_range_total", "Range reads.");
    public final Counter puts = counter("etcd_mvcc_put_total", "Puts applied.");
    public final Counter deletes = counter("etcd_mvcc_delete_total", "Deletes applied.");
    public final Counter txns = counter("etcd_mvcc_txn_total", "Transactions applied.");
    public final Gauge keys = gauge("etcd_debugging_mvcc_keys_total", "Existing keys.");
    public final Gauge putBytes = gauge("etcd_debugging_mvcc_total_put_size_in_bytes", "Bytes of keys and values put.");
    public final Gauge currentRevision =
            gauge("etcd_debugging_mvcc_current_revision", "Current revision of the store.");

    /** -1 before the first compaction. */
    public final Gauge compactRevision =
            gauge("etcd_debugging_mvcc_compact_revision", "Revision of the last compaction.");

    /** The database size that the Status call returns. */
    public final Gauge dbTotalSize = gauge("etcd_mvcc_db_total_size_in_bytes", "Size of the store on disk in bytes.");

    public final Gauge dbTotalSizeInUse =
            gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Size of the live data on disk in bytes.");
    public final Histogram hashDuration =
            histogram("etcd_mvcc_hash_duration_seconds", "Time to hash the whole store.", SCAN_BUCKETS);
    public final Histogram hashRevDuration =
            histogram("etcd_mvcc_hash_rev_duration_seconds", "Time to hash the keys up to a revision.", SCAN_BUCKETS);
    public final Counter compactedRevisions =
            counter("etcd_debugging_mvcc_db_compaction_keys_total", "Revisions removed by compactions.");
    public final Gauge lastCompaction =
            gauge("etcd_debugging_mvcc_db_compaction_last", "Unix time at which the last compaction ended.");
    public final Histogram compactionPause = histogram(
            "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
            "Time that one batch of a compaction blocks other operations.",
            Buckets.exponential(1, 2, 13));
    public final Histogram compactionTotal = histogram(
            "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
            "Duration of compactions.",
            Buckets.exponential(100, 2, 14));
    public final Histogram indexCompactionPause = histogram(
            "etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds",
            "Time that a compaction of the key index blocks other operations.",
            Buckets.exponential(0.5, 2, 14));

    MvccMetrics() {
        compactRevision.set(-1);
    }
}
