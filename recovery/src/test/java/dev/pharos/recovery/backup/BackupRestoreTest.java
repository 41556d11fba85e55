package dev.pharos.recovery.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Iterables;
import com.google.gson.JsonParser;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.KeyValue;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.recovery.backup.ContinuousBackup.Schedule;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.wire.value.KeyRange;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Continuous backups of real members, and the members that are restored from them. */
@Timeout(120)
final class BackupRestoreTest {
    private static final Moment LATEST = new Moment.Latest();
    private static final Schedule SNAPSHOT_NOW = new Schedule(Duration.ofHours(6), true, Duration.ofDays(7));

    @TempDir
    private Path folder;

    private BackedUpCluster site;

    @BeforeEach
    void start() throws Exception {
        site = new BackedUpCluster(folder, 1);
    }

    @AfterEach
    void stop() throws IOException {
        site.close();
    }

    private static Moment at(long revision) {
        return new Moment.Revision(revision);
    }

    private String reject(Moment moment) {
        return assertThatIllegalStateException()
                .isThrownBy(() -> site.read(moment))
                .actual()
                .getMessage();
    }

    private Path last(String kind) throws IOException {
        return Iterables.getLast(site.files(kind));
    }

    /** Changes several bytes, because a compressed file with one flipped bit can still have the same content. */
    private static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        for (int i = 0; i < 8; i++) {
            bytes[bytes.length * 2 / 3 + i] ^= (byte) 0xff;
        }
        Files.write(file, bytes);
    }

    @Test
    void a_restore_to_any_revision_has_its_keys_and_begins_ahead_of_all_earlier_clusters() throws Exception {
        Random random = new Random(1);
        Kv kv = site.client.kv();
        List<Long> revisions = new ArrayList<>();
        for (int step = 0; step < 60; step++) {
            String key = "k" + random.nextInt(12);
            // The long values make the pages end within revisions.
            String value = Integer.toString(step).repeat(step % 10 == 0 ? 200_000 : 1);
            Operation other = step % 4 == 0 ? Delete.prefix("k1") : Put.of("twin" + step % 3, value);
            revisions.add(kv.commit(Txn.of(Put.of("x" + key, value), Put.of("y" + key, value), other))
                    .revision());
            site.put(key, value);
            if (step == 10 || step == 59) {
                site.backUp();
            }
        }
        long former = site.put("lost", "after the backup");

        for (int step : List.of(3, 31, 31, 59)) {
            try (LocalCluster restored = site.restore(at(revisions.get(step)));
                    Client reader = Client.connect(restored.endpoint())) {
                assertThat(site.keysOf(restored))
                        .isEqualTo(kv.get(Get.prefix("").atRevision(revisions.get(step)))
                                .keyValues());
                long before = former;
                assertThatThrownBy(() -> reader.kv().get(Get.prefix("").atRevision(before)))
                        .hasMessageContaining("compacted");
                former = reader.kv().put("token", "").revision();
                assertThat(former).isGreaterThan(before);
            }
        }
        assertThat(reject(at(revisions.get(59) + 2)))
                .contains("ends before that point", "use --to " + (revisions.get(59) + 1));
    }

    @Test
    void users_are_those_of_the_revision_and_a_time_has_no_later_write() throws Exception {
        site.backUp();
        long open = site.put("a", "1");
        site.put("a", "2");
        site.enableAuthentication();
        long secured = site.put("a", "3");
        site.backUp();
        Instant time = site.read(LATEST).time().orElseThrow();
        site.put("a", "4");
        site.backUp();

        try (LocalCluster restored = site.restore(at(open))) {
            assertThat(site.keysOf(restored)).hasSize(1);
        }
        try (LocalCluster restored = site.restore(Moment.parse("to", time.toString(), Clock.systemUTC()))) {
            assertThatThrownBy(() -> site.keysOf(restored)).hasMessageContaining("user name is empty");
            assertThat(site.connect(restored.endpoint(), "root", "secret")
                            .kv()
                            .get("a")
                            .orElseThrow()
                            .modRevision())
                    .isEqualTo(secured);
        }
    }

    @Test
    @Tag("long")
    @Tag("etcd")
    void each_single_backup_of_etcd_stores_a_snapshot() throws Exception {
        EtcdProcess.requireInstalled();
        try (EtcdProcess etcd = EtcdProcess.start(folder.resolve("etcd"))) {
            site.client = site.connect(etcd.endpoint(), "", "");
            for (String key : List.of("a", "b")) {
                site.put(key, "");
                site.backUp();
            }
        }
        assertThat(site.read(LATEST).pairs(KeyRange.all())).hasSize(2);
    }

    @Test
    void no_lease_continues_and_the_member_waits_for_the_holders_once() throws Exception {
        site.backUp();
        long brief = site.client.leases().grant(Duration.ofSeconds(2));
        long lasting = site.client.leases().grant(Duration.ofHours(1));
        site.client
                .kv()
                .commit(Txn.of(
                        Put.of("brief", "").withLease(brief),
                        Put.of("lasting", "").withLease(lasting)));
        site.backUp();

        Path dir = site.write(
                site.plan(new RestorePlan.Options(LATEST, Optional.empty(), Optional.empty(), Optional.empty())));
        Path wait = DataDir.at(dir, Optional.empty()).leaseWait();
        assertThat(wait)
                .as("a long lease without a lock does not extend the wait")
                .hasContent("60000");
        Files.writeString(wait, "1500");

        long start = System.nanoTime();
        try (LocalCluster restored = LocalCluster.start(dir);
                Client reader = Client.connect(restored.endpoint())) {
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(1500));
            assertThat(wait).doesNotExist();
            KeyValue kept = site.keysOf(restored).get(0);
            assertThat(site.keysOf(restored))
                    .extracting(pair -> pair.key().toUtf8())
                    .containsExactly("lasting");
            assertThat(reader.leases().list()).containsExactly(kept.lease()).doesNotContain(lasting);
            assertThat(reader.leases().find(kept.lease()).orElseThrow().ttl()).isEqualTo(Duration.ofHours(1));
        }
    }

    @Test
    void a_missing_damaged_or_foreign_file_names_the_latest_moment() throws Exception {
        site.backUp();
        long sound = site.put("a", "1");
        site.backUp();
        site.put("a", "2");
        site.backUp();
        Path middle = last("changes");
        site.put("a", "3");
        site.backUp();
        Path last = last("changes");
        byte[] original = Files.readAllBytes(middle);

        damage(middle);
        assertThat(reject(LATEST)).contains(middle.getFileName().toString(), "damaged", "use --to " + sound);
        Files.copy(last, middle, StandardCopyOption.REPLACE_EXISTING);
        assertThat(reject(LATEST)).contains("from another backup", "use --to " + sound);
        Files.delete(middle);
        assertThat(reject(LATEST)).contains("are missing", "use --to " + sound);
        try (LocalCluster restored = site.restore(at(sound))) {
            assertThat(site.keysOf(restored)).extracting(KeyValue::modRevision).containsExactly(sound);
        }

        Files.write(middle, original);
        Files.delete(last);
        assertThat(reject(LATEST))
                .contains(last.getFileName() + ", or the snapshot before it, is missing", "use --to " + (sound + 1));
        Files.delete(site.backup.resolve("latest"));
        assertThat(reject(LATEST)).contains("'latest' is missing", "use --to " + (sound + 1));
        damage(site.files("snapshots").get(0));
        assertThat(reject(at(sound))).contains("No snapshot from before that point is readable");

        site.backUp(site.client, SNAPSHOT_NOW);
        assertThat(site.read(LATEST).revision()).isEqualTo(sound + 2);
    }

    @Test
    void a_backup_with_a_gap_starts_again_and_one_with_a_foreign_snapshot_is_rejected() throws Exception {
        for (int number = 0; number < 3; number++) {
            site.put("a", "1");
            site.backUp();
        }
        Files.delete(site.files("changes").get(site.files("changes").size() - 2));
        site.log.clear();
        site.backUp();
        assertThat(site.log).anyMatch(line -> line.contains("taking a new snapshot"));
        assertThat(site.files("snapshots")).hasSize(2);

        Path own = Files.move(site.backup, folder.resolve("own"));
        site.backUp();
        DurableDirectories.copyFiles(own.resolve("snapshots"), site.backup.resolve("snapshots"));
        assertThat(reject(LATEST)).contains("snapshots of several backups");
    }

    @Test
    @Tag("long")
    void a_time_before_a_large_import_has_none_of_it() throws Exception {
        site.backUp();
        long early = site.put("early", "");
        Await.until(() -> revisionInTimeline() == early);
        Instant time = Instant.now();
        Await.until(() -> Instant.now().isAfter(time.plusMillis(2)));
        // Without the 4 MiB, the file would continue with the next page.
        IntStream.range(0, 7).forEach(number -> site.put("late" + number, "x".repeat(1_200_000)));
        site.backUp();

        assertThat(site.read(Moment.parse("to", time.toString(), Clock.systemUTC()))
                        .pairs(KeyRange.all()))
                .hasSize(1);
    }

    private long revisionInTimeline() throws IOException {
        URI page = URI.create(site.cluster.clientUrl() + "/ui/api/moment?time=" + Instant.now());
        try (InputStream json = page.toURL().openStream()) {
            return JsonParser.parseString(new String(json.readAllBytes(), UTF_8))
                    .getAsJsonObject()
                    .get("revision")
                    .getAsLong();
        }
    }

    @Test
    void users_that_changed_at_an_unknown_revision_are_reported() throws Exception {
        site.backUp();
        site.addUser("newcomer", "a");
        long revision = site.put("a", "1");
        site.cluster.member(0).stop();
        site.cluster.member(0).start();
        site.connect(site.cluster.endpoint(), "", "").kv().put("a", "2");
        site.backUp();
        site.log.clear();

        site.read(LATEST);
        assertThat(site.log).isEmpty();
        site.read(at(revision));
        assertThat(site.log).singleElement().asString().contains("users or roles changed at an unknown time");
    }

    @Test
    void an_encrypted_backup_needs_its_key() throws Exception {
        Optional<Path> key = Optional.of(Files.writeString(folder.resolve("key"), "0123456789".repeat(4)));
        site.keyFile = key;
        site.backUp();
        site.put("a", "secret");
        site.backUp();
        assertThat(site.read(LATEST).pairs(KeyRange.all())).hasSize(1);

        site.keyFile = Optional.of(Files.writeString(folder.resolve("other"), "x".repeat(40)));
        assertThat(reject(LATEST)).contains("a different key");
        site.keyFile = Optional.empty();
        assertThat(reject(LATEST)).contains("is encrypted; specify its key");
        assertThatThrownBy(site::backUp).hasMessageContaining("cannot continue");

        site.keyFile = key;
        damage(last("changes"));
        assertThat(reject(LATEST)).contains("damaged");
    }

    @Test
    void a_compaction_begins_a_new_series_and_old_ones_are_deleted() throws Exception {
        long first = site.put("a", "1");
        site.backUp();
        long skipped = site.put("a", "2");
        site.client.kv().compact(site.put("a", "3"));
        site.backUp();

        assertThat(reject(at(skipped))).contains("has a gap at that point", "use --to " + first);
        assertThat(site.read(LATEST).revision()).isEqualTo(skipped + 1);

        Path oldest = site.files("snapshots").get(0);
        Await.until(() -> {
            site.put("a", "later");
            site.backUp(site.client, new Schedule(Duration.ofSeconds(1), false, Duration.ofSeconds(1)));
            return !Files.exists(oldest) && site.files("snapshots").size() > 1;
        });
        assertThat(reject(at(first))).containsPattern("the backup begins at revision|only the revisions from");
        damage(last("snapshots"));
        site.read(LATEST);
        assertThat(site.log).anyMatch(line -> line.contains("this restore is not affected"));
    }

    @Test
    void another_history_is_never_appended_and_an_empty_cluster_does_not_bury_the_backup() throws Exception {
        LocalServer member = site.cluster.member(0);
        site.put("a", "of the first history");
        site.backUp();
        member.stop();
        DurableDirectories.remove(member.dataDir());
        member.start();
        site.client = site.connect(member.endpoint(), "", "");
        IntStream.range(0, 5).forEach(number -> site.put("b" + number, "of the second one"));

        assertThatThrownBy(site::backUp).hasMessageContaining("data that this cluster has lost");
        assertThat(site.read(LATEST).pairs(KeyRange.all())).hasSize(1);

        try (LocalCluster other = LocalCluster.start(folder.resolve("other"))) {
            site.client = site.connect(other.endpoint(), "", "");
            IntStream.range(0, 9).forEach(number -> site.put("c", ""));
            assertThatThrownBy(site::backUp).hasMessageContaining("contains the backup of another cluster");
        }
    }

    @Test
    void a_backup_that_has_stopped_is_detected() throws Exception {
        long stored = site.put("a", "1");
        site.backUp();
        BackupFreshness now = new BackupFreshness(site.source(), site.work, Clock.systemUTC());
        BackupFreshness tomorrow =
                new BackupFreshness(site.source(), site.work, Clock.offset(Clock.systemUTC(), Duration.ofDays(1)));

        now.requireProgress(stored, Duration.ZERO);
        long missing = site.put("a", "2");
        assertThatThrownBy(() -> now.requireProgress(missing, Duration.ZERO)).hasMessageContaining("has stopped");
        site.backUp();
        now.requireProgress(missing, Duration.ZERO);

        tomorrow.requireYoungerThan(Duration.ofHours(25));
        assertThatThrownBy(() -> tomorrow.requireYoungerThan(BackupFreshness.MAX_SILENCE))
                .hasMessageContaining("has stopped");
    }
}
