package dev.pharos.kvstore.bbolt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.backup.RealEtcd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Scanner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Exchanges database files with Debian's etcd. */
@Timeout(300)
@Tag("long")
@Tag("etcd")
class DebianEtcdTest {
    private static final String[] ALL_KEYS = {"get", "", "--from-key", "-w", "json"};

    @TempDir
    private Path folder;

    private Path saved;
    private String keysAtSave;
    private long leasesAtSave;

    @BeforeEach
    void saveSnapshotOfRealStore() throws IOException {
        RealEtcd.requireInstalled();
        saved = folder.resolve("saved");
        try (RealEtcd etcd = RealEtcd.start(folder.resolve("data"), RealEtcd.freeUrl())) {
            fill(etcd);
            keysAtSave = rows(etcd);
            leasesAtSave = etcd.ctl("lease", "list").lines().count() - 1;
            etcd.ctl("snapshot", "save", saved.toString());
        }
    }

    private static void fill(RealEtcd etcd) {
        putKeys(etcd);
        String lease =
                new Scanner(etcd.ctl("lease", "grant", "3600")).skip("lease").next();
        etcd.ctl("put", "leased", "1", "--lease=" + lease);
        etcd.ctl("lease", "grant", "7200");
        etcd.ctl("del", "key-1", "key-2");
        etcd.ctl("compact", "8");
        etcd.ctl("del", "key-5", "key-6");
        etcd.ctl("user", "add", "root:secret");
        etcd.ctl("role", "add", "reader");
    }

    private static void putKeys(RealEtcd etcd) {
        for (int batch = 0; batch < 12; batch++) {
            StringBuilder puts = new StringBuilder("\n");
            for (int i = 0; i < 100; i++) {
                int number = batch % 8 * 100 + i;
                puts.append("put key-" + number + " \"" + "v".repeat(i * 9) + "\"\n");
            }
            etcd.ctlWithInput(puts + "\n\n", "txn");
        }
        etcd.ctlWithInput("x".repeat(1 << 20), "put", "huge");
    }

    /** Keys, values and revisions, without the header, which differs between runs. */
    private static String rows(RealEtcd etcd) {
        String json = etcd.ctl(ALL_KEYS);
        return json.substring(json.indexOf("\"kvs\""));
    }

    @Test
    void a_snapshot_saved_by_etcdctl_can_be_opened() {
        SnapshotFileDigest.verify(saved);
        try (BoltDatabase db = BoltDatabase.open(saved)) {
            assertThat(db.buckets())
                    .extracting(StoredBucket::name)
                    .contains("key", "meta", "lease", "alarm", "cluster", "members", "members_removed")
                    .contains("auth", "authUsers", "authRoles")
                    .hasSize(10);
            assertThat(count(db, "lease")).isEqualTo(2).isEqualTo(leasesAtSave);
            assertThat(db.get("authUsers", "root".getBytes(StandardCharsets.UTF_8)))
                    .isPresent();
            assertThat(keyRows(db)).isGreaterThan(800);
        }
    }

    private static int count(BoltDatabase db, String bucket) {
        int rows = 0;
        try (BucketCursor cursor = db.bucket(bucket).orElseThrow().rows()) {
            while (cursor.next()) {
                rows++;
            }
        }
        return rows;
    }

    /** Checks the format of each key and that it can be looked up. */
    private static int keyRows(BoltDatabase db) {
        StoredBucket bucket = db.bucket("key").orElseThrow();
        int rows = 0;
        int tombstones = 0;
        try (BucketCursor cursor = bucket.rows()) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                assertThat(key.length).isBetween(17, 18);
                assertThat(key[8]).isEqualTo((byte) '_');
                tombstones += key.length == 18 ? 1 : 0;
                assertThat(bucket.get(key)).hasValue(cursor.value());
                rows++;
            }
        }
        assertThat(tombstones).isPositive();
        return rows;
    }

    @Test
    void a_copy_of_a_snapshot_has_the_status_of_the_original() {
        String wanted = status(saved);
        assertThat(wanted).contains("\"hash\":", "\"revision\":17", "\"totalKey\":");
        assertThat(status(copy())).isEqualTo(wanted);
    }

    /**
     * The hash of all rows, the revision and the number of rows; the size differs, because a copied file is compact.
     */
    private static String status(Path snapshot) {
        String json = RealEtcd.offline("snapshot", "status", snapshot.toString(), "-w", "json");
        return json.substring(0, json.indexOf(",\"totalSize\""));
    }

    @Test
    void etcdctl_can_read_a_large_file() {
        RandomBucket key = new RandomBucket("key");
        for (int i = 0; i < 200_000; i++) {
            byte[] value = new byte[i % 10_000 == 0 ? 70_000 + i : i % 1000 == 0 ? i / 20 : 40];
            key.put(ByteBuffer.allocate(17).putLong(i).put((byte) '_').array(), value);
        }
        RandomBucket meta = RandomBucket.random("meta", 300, new Random(1), i -> 1 + i * 7, i -> i);
        Path file = folder.resolve("large");
        BoltTestFiles.writeSnapshot(file, BoltDatabaseWriter.of(List.of(key, meta, new RandomBucket("alarm"))));
        assertThat(status(file))
                .endsWith("\"revision\":199999,\"totalKey\":"
                        + (200_000 + meta.list().size()));
    }

    @Test
    void etcd_restored_from_a_copy_has_all_keys_and_takes_writes() throws IOException {
        Path data = folder.resolve("restored");
        String peerUrl = RealEtcd.freeUrl();
        RealEtcd.restore(copy(), data, peerUrl);
        Path again = folder.resolve("again");
        try (RealEtcd etcd = RealEtcd.start(data, peerUrl)) {
            assertThat(rows(etcd)).isEqualTo(keysAtSave);
            assertThat(etcd.ctl("lease", "list").lines().count() - 1).isEqualTo(leasesAtSave);
            putKeys(etcd);
            etcd.ctl("defrag");
            etcd.ctl("snapshot", "save", again.toString());
        }
        SnapshotFileDigest.verify(again);
        assertThat(BoltTestFiles.readAll(again)).isGreaterThan(800);
    }

    private Path copy() {
        Path copy = folder.resolve("copy");
        try (BoltDatabase db = BoltDatabase.open(saved)) {
            BoltDatabaseWriter plan = BoltDatabaseWriter.of(db.buckets());
            BoltTestFiles.writeSnapshot(copy, plan);
            assertThat(copy).hasSize(plan.sizeBytes() + SnapshotFileDigest.DIGEST_BYTES);
        }
        return copy;
    }
}
