package dev.pharos.recovery.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.backup.ConfStateJson;
import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.kvstore.bbolt.InMemoryBucket;
import dev.pharos.kvstore.bbolt.StoredBucket;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.StoreImport;
import dev.pharos.kvstore.mvcc.record.KeyBucketRow;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.value.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The buckets of a restored database: the data of the snapshot with the membership of the new cluster. */
final class RestoredBuckets {
    /** A server requires that all of them exist. */
    private static final List<String> BUCKETS = List.of(
            "alarm", "auth", "authRoles", "authUsers", "cluster", "key", "lease", "members", "members_removed", "meta");

    private static final String KEY = "key";
    private static final String META = "meta";

    private final Map<String, BucketRows> buckets = new LinkedHashMap<>();
    private final StoredBucket keyBucket;
    private final Map<String, byte[]> meta;

    private RestoredBuckets(BoltDatabase source) {
        this.keyBucket = source.bucket(KEY)
                .orElseThrow(
                        () -> ExitException.error("the file has no bucket \"key\", so it is not a database of etcd"));
        this.meta = DatabaseFileReader.rows(source, META);
        BUCKETS.forEach(name -> buckets.put(name, new InMemoryBucket(name, Map.of())));
        source.buckets().forEach(bucket -> buckets.put(bucket.name(), bucket));
    }

    /** Replaces the membership, and sets the applied index to the end of the new cluster's log. */
    static RestoredBuckets of(BoltDatabase source, RestoredCluster cluster) {
        RestoredBuckets restored = new RestoredBuckets(source);
        restored.setCluster(cluster);
        return restored;
    }

    private void setCluster(RestoredCluster cluster) {
        Map<String, byte[]> members = new TreeMap<>();
        for (ClusterMember member : cluster.members()) {
            members.put(member.hexId(), MemberJson.write(member).getBytes(UTF_8));
        }
        buckets.put("members", new InMemoryBucket("members", members));
        buckets.put("members_removed", new InMemoryBucket("members_removed", Map.of()));
        meta.put("consistent_index", bigEndian(RestoredLog.at(cluster).index()));
        meta.put("term", bigEndian(RestoredLog.at(cluster).term()));
        meta.put("confState", ConfStateJson.toJson(cluster.membership()).getBytes(UTF_8));
        buckets.put(META, new InMemoryBucket(META, meta));
    }

    /** The latest revision in the snapshot. */
    long lastRevision() {
        long last = 0;
        try (BucketCursor row = keyBucket.rows()) {
            while (row.next()) {
                last = KeyBucketRow.revisionOf(Bytes.wrapUnsafe(row.key())).revision();
            }
        }
        return last;
    }

    /** Raises the latest revision, and marks it as the one of a scheduled compaction. */
    void raiseTo(long revision) {
        byte[] row = KeyBucketRow.key(Kind.PUT, new SubRevision(revision, 0)).toByteArray();
        meta.put(StoreImport.SCHEDULED_COMPACTION, row);
        buckets.put(META, new InMemoryBucket(META, meta));
        buckets.put(KEY, new BucketWithExtraRow(keyBucket, Bytes.wrapUnsafe(row)));
    }

    List<BucketRows> all() {
        return new ArrayList<>(buckets.values());
    }

    private static byte[] bigEndian(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
