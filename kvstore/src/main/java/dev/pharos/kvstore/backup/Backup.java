package dev.pharos.kvstore.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.BackendSnapshot;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.bbolt.BoltDatabaseWriter;
import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.kvstore.bbolt.InMemoryBucket;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.HistoryRow;
import dev.pharos.kvstore.mvcc.KeyBucketRow;
import dev.pharos.kvstore.mvcc.MetaRow;
import dev.pharos.kvstore.mvcc.RecordHeader;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.raft.codec.MembershipCodec;
import dev.pharos.raft.codec.ProtoReader;
import dev.pharos.raft.model.Payload;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * A snapshot of the store as an etcd database file. Creating it reads all rows once, and writing it reads them again;
 * neither blocks other readers or writers. Until it is closed, the backend keeps deleted data and can't close. Not
 * thread-safe.
 */
public final class Backup implements AutoCloseable {
    private static final Set<String> MEMBER_SPECIFIC_ROWS =
            Set.of("meta/consistent_index", "meta/term", "meta/storageVersion");

    private static final byte[] AUTH_DISABLED = {0};
    private static final byte[] FIRST_AUTH_REVISION = {0, 0, 0, 0, 0, 0, 0, 1};

    /** Whether a v2 tree goes into a bucket of its own, which etcd ignores. */
    public enum Content {
        WITH_V2_TREE,
        WITHOUT_V2_TREE
    }

    private final BackendSnapshot rows;
    private final BoltDatabaseWriter plan;

    private Backup(BackendSnapshot rows, BoltDatabaseWriter plan) {
        this.rows = rows;
        this.plan = plan;
    }

    /** Creates a backup of the published state. */
    public static Backup of(Backend backend) {
        return of(backend.snapshot(), Content.WITH_V2_TREE);
    }

    /** Creates a backup of these rows. They are closed together with it, or if this method fails. */
    public static Backup of(BackendSnapshot rows, Content content) {
        try {
            List<BucketRows> buckets = new ArrayList<>(buckets(rows));
            if (content == Content.WITH_V2_TREE && V2Store.isUsed(rows)) {
                buckets.add(new FamilyBucket(ColumnFamily.V2.storedName(), rows, ColumnFamily.V2));
            }
            return new Backup(rows, BoltDatabaseWriter.of(buckets));
        } catch (RuntimeException failed) {
            rows.close();
            throw failed;
        }
    }

    /** Returns all buckets of etcd, including empty ones, because etcd expects them to exist. */
    private static List<BucketRows> buckets(BackendSnapshot rows) {
        return List.of(
                new FamilyBucket("key", rows, ColumnFamily.HISTORY),
                MetaBucket.of(rows),
                new FamilyBucket("lease", rows, ColumnFamily.LEASE),
                new FamilyBucket("alarm", rows, ColumnFamily.ALARM),
                new FamilyBucket("cluster", rows, ColumnFamily.CLUSTER),
                new FamilyBucket("members", rows, ColumnFamily.MEMBERS),
                new FamilyBucket("members_removed", rows, ColumnFamily.MEMBERS_REMOVED),
                authBucket(rows),
                new FamilyBucket("authUsers", rows, ColumnFamily.AUTH_USERS),
                new FamilyBucket("authRoles", rows, ColumnFamily.AUTH_ROLES));
    }

    /** If authentication was never used, the bucket contains the same initial rows as in etcd. */
    private static BucketRows authBucket(RowReader rows) {
        Map<String, byte[]> content = new HashMap<>();
        content.put("authEnabled", AUTH_DISABLED);
        content.put("authRevision", FIRST_AUTH_REVISION);
        try (BackendCursor stored = rows.scan(ColumnFamily.AUTH)) {
            while (stored.next()) {
                content.put(new String(stored.key(), UTF_8), stored.value());
            }
        }
        return new InMemoryBucket("auth", content);
    }

    /** Returns a checksum of etcd's buckets, except for this member's position in the log and its storage version. */
    public static int hash(Backend backend) {
        try (BackendSnapshot rows = backend.snapshot()) {
            CRC32C hash = new CRC32C();
            for (BucketRows bucket : buckets(rows)) {
                add(bucket, hash);
            }
            return (int) hash.getValue();
        }
    }

    private static void add(BucketRows bucket, CRC32C hash) {
        hash.update(bucket.name().getBytes(ISO_8859_1));
        try (BucketCursor row = bucket.rows()) {
            while (row.next()) {
                if (!MEMBER_SPECIFIC_ROWS.contains(bucket.name() + "/" + new String(row.key(), ISO_8859_1))) {
                    hash.update(row.key());
                    hash.update(row.value());
                }
            }
        }
    }

    /** Returns the exact size of what {@link #writeTo} writes. */
    public long sizeBytes() {
        return plan.sizeBytes();
    }

    /**
     * Writes the database file sequentially and without a digest; can be called repeatedly. Flushes the stream but
     * doesn't close it.
     *
     * @throws java.io.UncheckedIOException if the stream fails
     */
    public void writeTo(OutputStream out) {
        plan.writeTo(out);
    }

    @Override
    public void close() {
        rows.close();
    }

    /** A column family as etcd's bucket. The rows are identical, except for the history. */
    private record FamilyBucket(String name, RowReader source, ColumnFamily family) implements BucketRows {
        @Override
        public BucketCursor rows() {
            BackendCursor rows = source.scan(family);
            return family == ColumnFamily.HISTORY ? new HistoryCursor(rows) : new FamilyCursor(rows);
        }
    }

    private static class FamilyCursor implements BucketCursor {
        final BackendCursor rows;
        final byte[] head = new byte[RecordHeader.BYTES];

        FamilyCursor(BackendCursor rows) {
            this.rows = rows;
        }

        @Override
        public boolean next() {
            return rows.next();
        }

        @Override
        public byte[] key() {
            return rows.key();
        }

        @Override
        public byte[] value() {
            return rows.value();
        }

        @Override
        public int valueBytes() {
            return rows.copyValueStart(head);
        }

        @Override
        public void close() {
            rows.close();
        }
    }

    /** The history as etcd's bucket {@code key}. Both are sorted by revision and sub-revision. */
    private static final class HistoryCursor extends FamilyCursor {
        HistoryCursor(BackendCursor rows) {
            super(rows);
        }

        /** The header of the value shows whether it is a deletion. */
        @Override
        public byte[] key() {
            rows.copyValueStart(head);
            HistoryRow row = HistoryRow.parse(rows.key(), head);
            return KeyBucketRow.key(row.kind(), row.revision()).toByteArray();
        }

        @Override
        public byte[] value() {
            return HistoryRow.parse(rows.key(), rows.value()).pair().toByteArray();
        }

        @Override
        public int valueBytes() {
            return super.valueBytes() - RecordHeader.BYTES;
        }
    }

    /**
     * etcd's bucket {@code meta}: applied index, Raft membership and compactions. The column family {@code META} stores
     * most of them under different names and in different formats.
     */
    private static final class MetaBucket {
        private static final String APPLIED_INDEX = "consistent_index";
        private static final String APPLIED_TERM = "term";
        private static final String MEMBERSHIP = "membership";
        private static final String CLUSTER_VERSION = "clusterVersion";
        private static final long NEVER = -1;

        static BucketRows of(RowReader rowReader) {
            Map<String, byte[]> content = new HashMap<>();
            content.put(APPLIED_INDEX, new byte[Long.BYTES]);
            copy(rowReader, APPLIED_INDEX, content);
            copy(rowReader, APPLIED_TERM, content);
            byte[] membership = rowReader.get(ColumnFamily.META, MEMBERSHIP.getBytes(UTF_8));
            if (membership != null) {
                content.put("confState", confState(membership));
            }
            byte[] clusterVersion = rowReader.get(ColumnFamily.CLUSTER, CLUSTER_VERSION.getBytes(UTF_8));
            if (clusterVersion != null && hasStorageVersion(new String(clusterVersion, UTF_8))) {
                content.put("storageVersion", EtcdVersions.STORAGE.getBytes(UTF_8));
            }
            putRevision("scheduledCompactRev", MetaRow.SCHEDULED_COMPACTION.get(rowReader, NEVER), content);
            putRevision("finishedCompactRev", MetaRow.FINISHED_COMPACTION.get(rowReader, NEVER), content);
            return new InMemoryBucket("meta", content);
        }

        /** etcd added the storage version in 3.6. Members of earlier versions would not raise it after an upgrade. */
        private static boolean hasStorageVersion(String clusterVersion) {
            String[] parts = clusterVersion.split("\\.", -1);
            int major = Integer.parseInt(parts[0]);
            return major > 3 || (major == 3 && Integer.parseInt(parts[1]) >= 6);
        }

        private static void copy(RowReader rowReader, String name, Map<String, byte[]> content) {
            byte[] value = rowReader.get(ColumnFamily.META, name.getBytes(UTF_8));
            if (value != null) {
                content.put(name, value);
            }
        }

        private static byte[] confState(byte[] membership) {
            ProtoReader in = new ProtoReader(Payload.wrap(membership));
            return ConfStateJson.toJson(MembershipCodec.read(in)).getBytes(UTF_8);
        }

        private static void putRevision(String name, long revision, Map<String, byte[]> content) {
            if (revision != NEVER) {
                content.put(
                        name,
                        KeyBucketRow.key(Kind.PUT, new SubRevision(revision, 0)).toByteArray());
            }
        }
    }
}
