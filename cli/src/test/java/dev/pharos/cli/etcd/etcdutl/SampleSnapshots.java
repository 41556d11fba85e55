package dev.pharos.cli.etcd.etcdutl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.bbolt.BoltDatabaseWriter;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.kvstore.bbolt.InMemoryBucket;
import dev.pharos.kvstore.bbolt.SnapshotFileDigest;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.EncodedKeyValue.Metadata;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.KeyBucketRow;
import dev.pharos.wire.proto.leasepb.Lease;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes small snapshots with constant content, for which transcripts contain the expected output. */
final class SampleSnapshots {
    /** The latest revision in {@code sample.db}. */
    static final long REVISION = 9;

    /** The compact revision of {@code sample.db}. */
    static final long COMPACTED = 4;

    static final long LEASE = 77;

    private static final String OLD_MEMBER = "8e9e05c52164694d";

    private SampleSnapshots() {}

    /**
     * Writes the files into a directory. {@code sample.db} is a snapshot of etcd 3.6, {@code old.db} one of 3.5 without
     * a compaction. {@code keys.db} and {@code old-keys.db} are the same without leases, and {@code empty.db} has no
     * keys. {@code plain.db} has no digest, {@code broken.db} a wrong one. {@code text.db} is not a snapshot, and
     * {@code cut.db} is truncated.
     */
    static void writeInto(Path folder) throws IOException {
        write(folder.resolve("sample.db"), buckets(history(LEASE), meta(true)));
        write(folder.resolve("old.db"), buckets(history(LEASE), meta(false)));
        write(folder.resolve("keys.db"), buckets(history(0), meta(true)));
        write(folder.resolve("old-keys.db"), buckets(history(0), meta(false)));
        write(folder.resolve("empty.db"), buckets(Map.of(), new TreeMap<>()));
        byte[] sample = Files.readAllBytes(folder.resolve("sample.db"));
        byte[] plain = java.util.Arrays.copyOf(sample, sample.length - SnapshotFileDigest.DIGEST_BYTES);
        Files.write(folder.resolve("plain.db"), plain);
        byte[] broken = sample.clone();
        java.util.Arrays.fill(broken, sample.length - SnapshotFileDigest.DIGEST_BYTES, sample.length, (byte) 7);
        Files.write(folder.resolve("broken.db"), broken);
        Files.writeString(folder.resolve("text.db"), "hello\n");
        Files.write(folder.resolve("cut.db"), java.util.Arrays.copyOf(sample, 5000));
    }

    private static void write(Path file, List<BucketRows> buckets) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            SnapshotFileDigest.write(BoltDatabaseWriter.of(buckets), out);
        }
    }

    private static List<BucketRows> buckets(Map<String, byte[]> history, Map<String, byte[]> meta) {
        byte[] lease = Lease.newBuilder().setID(LEASE).setTTL(3600).build().toByteArray();
        byte[] member = ("{\"id\":" + Long.toUnsignedString(Long.parseUnsignedLong(OLD_MEMBER, 16))
                        + ",\"peerURLs\":[\"http://localhost:2380\"],\"name\":\"old\",\"clientURLs\":[\"http://c:1\"]}")
                .getBytes(UTF_8);
        return List.of(
                new InMemoryBucket("key", history),
                new InMemoryBucket("meta", meta),
                new InMemoryBucket("lease", Map.of(name(bigEndian(LEASE)), lease)),
                new InMemoryBucket("alarm", Map.of()),
                new InMemoryBucket("cluster", Map.of("clusterVersion", "3.6.0".getBytes(UTF_8))),
                new InMemoryBucket("members", Map.of(OLD_MEMBER, member)),
                new InMemoryBucket("members_removed", Map.of("abc", "removed".getBytes(UTF_8))),
                new InMemoryBucket("auth", Map.of("authEnabled", new byte[] {0}, "authRevision", bigEndian(1))),
                new InMemoryBucket("authUsers", Map.of()),
                new InMemoryBucket("authRoles", Map.of()));
    }

    private static Map<String, byte[]> meta(boolean isCompacted) {
        Map<String, byte[]> meta = new TreeMap<>();
        meta.put("consistent_index", bigEndian(19));
        meta.put("term", bigEndian(2));
        meta.put("confState", "{\"voters\":[10276657743932975437],\"auto_leave\":false}".getBytes(UTF_8));
        if (isCompacted) {
            meta.put("storageVersion", "3.6.0".getBytes(UTF_8));
            byte[] at =
                    KeyBucketRow.key(Kind.PUT, new SubRevision(COMPACTED, 0)).toByteArray();
            meta.put("scheduledCompactRev", at);
            meta.put("finishedCompactRev", at);
        }
        return meta;
    }

    /** The rows that a compaction at revision 4 leaves. */
    private static Map<String, byte[]> history(long lease) {
        Map<String, byte[]> rows = new TreeMap<>();
        put(rows, new SubRevision(2, 0), "a", "one", new Metadata(2, 2, 1, 0));
        put(rows, new SubRevision(4, 0), "b", "two", new Metadata(3, 4, 2, 0));
        put(rows, new SubRevision(5, 0), "c", "three", new Metadata(5, 5, 1, lease));
        put(rows, new SubRevision(6, 0), "a", "four", new Metadata(2, 6, 2, 0));
        put(rows, new SubRevision(6, 1), "d", "five", new Metadata(6, 6, 1, 0));
        delete(rows, new SubRevision(7, 0), "b");
        put(rows, new SubRevision(8, 0), "e", "x".repeat(5000), new Metadata(8, 8, 1, 0));
        put(rows, new SubRevision(REVISION, 0), "b", "again", new Metadata(9, 9, 1, lease));
        return rows;
    }

    private static void put(
            Map<String, byte[]> rows, SubRevision revision, String key, String value, Metadata metadata) {
        EncodedKeyValue kv = EncodedKeyValue.of(Bytes.fromUtf8(key), Bytes.fromUtf8(value), metadata);
        rows.put(
                name(KeyBucketRow.key(Kind.PUT, revision).toByteArray()),
                kv.encoded().toByteArray());
    }

    private static void delete(Map<String, byte[]> rows, SubRevision revision, String key) {
        rows.put(
                name(KeyBucketRow.key(Kind.DELETE, revision).toByteArray()),
                EncodedKeyValue.tombstone(Bytes.fromUtf8(key)).encoded().toByteArray());
    }

    private static String name(byte[] key) {
        return new String(key, ISO_8859_1);
    }

    private static byte[] bigEndian(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
