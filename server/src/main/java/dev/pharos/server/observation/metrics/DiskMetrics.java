package dev.pharos.server.observation.metrics;

import dev.pharos.server.observation.metrics.Histogram.Buckets;

/** Metrics of disk operations: the write-ahead log, the store and snapshots. Histograms are in seconds. */
public final class DiskMetrics extends MetricRegistry {
    public final Histogram logSync =
            histogram("etcd_disk_wal_fsync_duration_seconds", "Time to sync log entries to disk.", DISK_BUCKETS);
    public final Histogram commit = histogram(
            "etcd_disk_backend_commit_duration_seconds", "Time to commit a batch to the store.", DISK_BUCKETS);
    public final Histogram defrag = histogram(
            "etcd_disk_backend_defrag_duration_seconds",
            "Duration of defragmentations.",
            Buckets.exponential(0.1, 2, 13));
    public final Gauge defragInflight = gauge("etcd_disk_defrag_inflight", "1 during a defragmentation.");
    public final Histogram snapshot = histogram(
            "etcd_disk_backend_snapshot_duration_seconds",
            "Time to stream a snapshot.",
            Buckets.exponential(0.01, 2, 17));
    public final Gauge lastBackup =
            gauge("pharos_backup_last_timestamp_seconds", "Unix time of the last backup from this member, or 0.");
    public final Gauge freeBytes =
            gauge("pharos_disk_free_bytes", "Free space on the data disk or the WAL disk, whichever has less.");
    public final Gauge sizeBytes =
            gauge("pharos_disk_size_bytes", "Size of the data disk or the WAL disk, whichever has less free space.");
    public final Gauge restorableUntil = gauge(
            "pharos_backup_restorable_timestamp_seconds",
            "Latest Unix time that the continuous backup can restore, as reported to this member, or 0.");
    public final Gauge backupEncrypted = gauge(
            "pharos_backup_encrypted", "1 if the continuous backup has reported to this member that it is encrypted.");
    public final Histogram snapshotRecordSync =
            histogram("etcd_snap_fsync_duration_seconds", "Time to sync a snapshot's record to disk.", DISK_BUCKETS);
    public final Histogram snapshotRecordSave = histogram(
            "etcd_debugging_snap_save_total_duration_seconds", "Time to save a snapshot's record.", DISK_BUCKETS);
}
