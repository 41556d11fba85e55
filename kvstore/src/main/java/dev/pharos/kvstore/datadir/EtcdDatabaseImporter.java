package dev.pharos.kvstore.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowBatch;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.bbolt.StoredBucket;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.cluster.V2MembershipJson;
import dev.pharos.kvstore.datadir.DataDirContent.RestoredFromBackup;
import dev.pharos.kvstore.mvcc.StoreImport;
import dev.pharos.kvstore.v2store.V2SnapshotReader;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.raft.codec.MembershipCodec;
import dev.pharos.raft.codec.ProtoWriter;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Imports an etcd database file into a new store. */
public final class EtcdDatabaseImporter {
    private static final int BATCH_BYTES = 1 << 20;
    private static final int REVISION_BYTES = 17;
    private static final long NEVER = -1;

    /** Buckets whose rows are stored unchanged. */
    private static final Map<String, ColumnFamily> SAME_ROWS = Map.of(
            "lease", ColumnFamily.LEASE,
            "alarm", ColumnFamily.ALARM,
            "auth", ColumnFamily.AUTH,
            "authUsers", ColumnFamily.AUTH_USERS,
            "authRoles", ColumnFamily.AUTH_ROLES);

    /** The state of the cluster: a restore replaces it, and a snapshot keeps it. */
    private static final Map<String, ColumnFamily> CLUSTER_ROWS = Map.of(
            "cluster", ColumnFamily.CLUSTER,
            "members", ColumnFamily.MEMBERS,
            "members_removed", ColumnFamily.MEMBERS_REMOVED);

    private static final String APPLIED_INDEX = "consistent_index";
    private static final String CLUSTER_VERSION = "clusterVersion";

    private final Path database;
    private final Path directory;
    private final BackendOptions options;

    public EtcdDatabaseImporter(Path database, Path directory, BackendOptions options) {
        this.database = database;
        this.directory = directory;
        this.options = options;
    }

    /** Imports a restored backup. Everything is on disk when this method returns. */
    void run(RestoredFromBackup restored) {
        importWith((db, backend) -> {
            copyV2Tree(db, backend);
            RowBatch batch = backend.newBatch();
            putCluster(db, batch);
            putMembers(restored.members(), batch);
            putApplied(restored.at(), restored.membership(), batch);
            backend.write(batch);
        });
    }

    /**
     * Imports the database of a snapshot; the snapshot defines the applied index. Everything is on disk when this
     * method returns.
     */
    public void run(Snapshot snapshot, Consumer<RowReader> check) {
        importWith((db, backend) -> {
            requireNotAhead(db, snapshot.at().index());
            CLUSTER_ROWS.forEach((bucket, family) -> copy(db, bucket, backend, family));
            if (V2Store.isSharedWithEtcd(clusterVersion(db)) && !snapshot.data().isEmpty()) {
                V2SnapshotReader.read(snapshot.data().array(), backend);
            } else {
                copyV2Tree(db, backend);
            }
            RowBatch batch = backend.newBatch();
            putApplied(snapshot.at(), snapshot.membership(), batch);
            backend.write(batch);
            check.accept(backend);
        });
    }

    /**
     * Imports the database of a member of etcd up to 3.5, with the members and the v2 tree of its last Raft snapshot.
     * The store counts as being at that snapshot, although its keys, leases and users may be ahead.
     */
    public void runWithMembersOf(Snapshot snapshot) {
        importWith((db, backend) -> {
            copy(db, "cluster", backend, ColumnFamily.CLUSTER);
            RowBatch batch = backend.newBatch();
            if (!snapshot.data().isEmpty()) {
                V2SnapshotReader.read(snapshot.data().array(), backend);
                ClusterState cluster = V2MembershipJson.read(snapshot.data().array());
                putMembers(cluster.sorted(), batch);
                cluster.removed()
                        .forEach(id -> batch.put(
                                ColumnFamily.MEMBERS_REMOVED,
                                Long.toHexString(id).getBytes(UTF_8),
                                "removed".getBytes(UTF_8)));
            }
            putApplied(snapshot.at(), snapshot.membership(), batch);
            backend.write(batch);
        });
    }

    /** Returns the cluster version that is stored in the database; empty if there is none yet. */
    public static String clusterVersion(BoltDatabase db) {
        return db.get("cluster", CLUSTER_VERSION.getBytes(UTF_8))
                .map(stored -> new String(stored, UTF_8))
                .orElse("");
    }

    private static void copyV2Tree(BoltDatabase db, Backend backend) {
        copy(db, ColumnFamily.V2.storedName(), backend, ColumnFamily.V2);
    }

    /** etcd 3.4 doesn't count entries without changes of keys, so its index may be lower than the snapshot's. */
    private static void requireNotAhead(BoltDatabase db, long index) {
        byte[] row = db.get("meta", APPLIED_INDEX.getBytes(UTF_8)).orElse(new byte[Long.BYTES]);
        long found = row.length == Long.BYTES ? ByteBuffer.wrap(row).getLong() : -1;
        if (Long.compareUnsigned(found, index) > 0) {
            throw new IllegalArgumentException(
                    "the database is ahead of the snapshot, at index " + Long.toUnsignedString(found));
        }
    }

    private void importWith(BiConsumer<BoltDatabase, Backend> rest) {
        try (BoltDatabase db = BoltDatabase.open(database);
                Backend backend = Backend.open(directory, options);
                StoreImport records = StoreImport.into(backend)) {
            SAME_ROWS.forEach((bucket, family) -> copy(db, bucket, backend, family));
            rest.accept(db, backend);
            addRecords(db, records);
            records.finish(
                    revision(db, StoreImport.SCHEDULED_COMPACTION), revision(db, StoreImport.FINISHED_COMPACTION));
        }
    }

    private static void copy(BoltDatabase db, String bucket, Backend backend, ColumnFamily family) {
        RowBatch batch = backend.newBatch();
        db.bucket(bucket).ifPresent(found -> {
            try (BucketCursor rows = found.rows()) {
                while (rows.next()) {
                    batch.put(family, rows.key(), rows.value());
                    if (batch.byteCount() >= BATCH_BYTES) {
                        backend.write(batch);
                        batch.clear();
                    }
                }
            }
        });
        backend.write(batch);
    }

    /**
     * If the backup is from a later release, lowers the cluster version to the one of this release; the members then
     * negotiate it again.
     */
    private static void putCluster(BoltDatabase db, RowBatch batch) {
        String version = clusterVersion(db);
        if (!version.isEmpty()) {
            String known = EtcdVersions.isTooNew(version) ? EtcdVersions.CLUSTER : version;
            batch.put(ColumnFamily.CLUSTER, CLUSTER_VERSION.getBytes(UTF_8), known.getBytes(UTF_8));
        }
    }

    private static void putMembers(List<ClusterMember> members, RowBatch batch) {
        for (ClusterMember member : members) {
            batch.put(
                    ColumnFamily.MEMBERS,
                    member.hexId().getBytes(UTF_8),
                    MemberJson.write(member).getBytes(UTF_8));
        }
    }

    private static void putApplied(EntryId at, Membership membership, RowBatch batch) {
        ProtoWriter encoded = new ProtoWriter();
        MembershipCodec.write(membership, encoded);
        put(batch, APPLIED_INDEX, bigEndian(at.index()));
        put(batch, "term", bigEndian(at.term()));
        put(batch, "membership", encoded.toPayload().array());
    }

    private static void put(RowBatch batch, String name, byte[] value) {
        batch.put(ColumnFamily.META, name.getBytes(UTF_8), value);
    }

    private static byte[] bigEndian(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private void addRecords(BoltDatabase db, StoreImport records) {
        ImportProgressLog progress = new ImportProgressLog("importing " + database, fileBytes(), System::nanoTime);
        StoredBucket bucket = db.bucket("key")
                .orElseThrow(() ->
                        new IllegalArgumentException("the file has no bucket \"key\", so it is not an etcd database"));
        try (BucketCursor rows = bucket.rows()) {
            while (rows.next()) {
                byte[] value = rows.value();
                // A restore that raises the revision leaves a row without content at the new revision.
                if (value.length > 0) {
                    records.add(Bytes.wrapUnsafe(rows.key()), Bytes.wrapUnsafe(value));
                }
                progress.read(value.length);
            }
        }
    }

    private long fileBytes() {
        try {
            return Files.size(database);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Returns the revision of a compaction row. It is encoded like the key of a record, but may be 0. */
    private static long revision(BoltDatabase db, String name) {
        byte[] row = db.get("meta", name.getBytes(UTF_8)).orElse(null);
        if (row == null) {
            return NEVER;
        }
        if (row.length != REVISION_BYTES) {
            throw new IllegalArgumentException(name + " has an invalid length of " + row.length + " bytes");
        }
        return ByteBuffer.wrap(row).getLong();
    }

    /** Logs the progress of a long import every few seconds. Not thread-safe. */
    static final class ImportProgressLog {
        private static final System.Logger LOG = System.getLogger(ImportProgressLog.class.getName());
        private static final long LOG_INTERVAL_NANOS = Duration.ofSeconds(3).toNanos();
        private static final int ROWS_PER_CHECK = 1024;

        private final String what;
        private final long totalBytes;
        private final LongSupplier nanoClock;
        private long lastLogNanos;
        private long bytes;
        private long rows;

        /**
         * Starts measuring.
         *
         * @param what the start of each log line
         * @param totalBytes the size of the file; it also has other content, so the import may end before 100%
         */
        ImportProgressLog(String what, long totalBytes, LongSupplier nanoClock) {
            this.what = what;
            this.totalBytes = Math.max(1, totalBytes);
            this.nanoClock = nanoClock;
            this.lastLogNanos = nanoClock.getAsLong();
        }

        void read(long moreBytes) {
            bytes += moreBytes;
            rows++;
            if (rows % ROWS_PER_CHECK == 0 && nanoClock.getAsLong() - lastLogNanos >= LOG_INTERVAL_NANOS) {
                lastLogNanos = nanoClock.getAsLong();
                LOG.log(System.Logger.Level.INFO, "{0}: {1}%, {2} rows", what, percent(), Long.toString(rows));
            }
        }

        long percent() {
            return Math.min(99, bytes * 100 / totalBytes);
        }
    }
}
