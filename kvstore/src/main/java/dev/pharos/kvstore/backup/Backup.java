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
import dev.pharos.kvstore.v2store.V2Store;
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
                new KeyBucket(rows),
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
}
