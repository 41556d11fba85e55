package dev.pharos.server.observation.metrics;

import dev.pharos.server.observation.metrics.Histogram.Buckets;

/** Metrics of disk operations: the write-ahead log, the store and snapshots. Histograms are in seconds. */
public final class DiskMetrics {
    public final Histogram logSync;
    final Histogram logWrite;

    /** Bytes written to the write-ahead log. */
    final Gauge logBytes;

    /** Committing a batch to the store. */
    public final Histogram commit;

    public final Histogram defrag;

    /** 1 during a defragmentation. */
    public final Gauge defragInflight;

    /** Streaming a snapshot to a client or member. */
    public final Histogram snapshot;

    /** When this member last sent a backup, in seconds since 1970; 0 if it never has. */
    public final Gauge lastBackup;

    public final Gauge freeBytes;
    public final Gauge sizeBytes;

    public final Gauge restorableUntil;

    public final Histogram snapshotRecordSync;
    final Histogram snapshotDbSync;
    final Histogram snapshotDbSave;
    public final Histogram snapshotRecordSave;

    DiskMetrics(MetricRegistry registry) {
        logSync = registry.histogram(
                "etcd_disk_wal_fsync_duration_seconds", "Time to sync log entries to disk.", StandardBuckets.DISK);
        logWrite = registry.histogram(
                "etcd_disk_wal_write_duration_seconds", "Time to write to the log.", StandardBuckets.DISK);
        logBytes = registry.gauge("etcd_disk_wal_write_bytes_total", "Bytes written to the log.");
        commit = registry.histogram(
                "etcd_disk_backend_commit_duration_seconds",
                "Time to commit a batch to the store.",
                StandardBuckets.DISK);
        defrag = registry.histogram(
                "etcd_disk_backend_defrag_duration_seconds",
                "Duration of defragmentations.",
                Buckets.exponential(0.1, 2, 13));
        defragInflight = registry.gauge("etcd_disk_defrag_inflight", "1 during a defragmentation.");
        snapshot = registry.histogram(
                "etcd_disk_backend_snapshot_duration_seconds",
                "Time to stream a snapshot.",
                Buckets.exponential(0.01, 2, 17));
        freeBytes = registry.gauge(
                "pharos_disk_free_bytes",
                "Free space on the disk of the data directory, or of the log if that has less.");
        sizeBytes = registry.gauge("pharos_disk_size_bytes", "Size of that disk.");
        lastBackup = registry.gauge(
                "pharos_backup_last_timestamp_seconds", "When this member last sent a backup; 0 if it never has.");
        restorableUntil = registry.gauge(
                "pharos_backup_restorable_timestamp_seconds",
                "The latest moment that a continuous backup can restore, as it last told this member; otherwise 0.");
        snapshotRecordSync = registry.histogram(
                "etcd_snap_fsync_duration_seconds", "Time to sync a snapshot's record to disk.", StandardBuckets.DISK);
        snapshotDbSync = registry.histogram(
                "etcd_snap_db_fsync_duration_seconds",
                "Time to sync a received snapshot to disk.",
                StandardBuckets.DISK);
        snapshotDbSave = registry.histogram(
                "etcd_snap_db_save_total_duration_seconds",
                "Time to receive a snapshot and sync it to disk.",
                StandardBuckets.TRANSFER);
        snapshotRecordSave = registry.histogram(
                "etcd_debugging_snap_save_total_duration_seconds",
                "Time to save a snapshot's record.",
                StandardBuckets.DISK);
    }
}
