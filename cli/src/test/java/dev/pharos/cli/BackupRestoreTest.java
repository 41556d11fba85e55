package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.cli.pharos.PharosMain;
import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.KeyValue;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code pharos backup}, {@code restore} and {@code cluster recover --data-dir}, with servers on what they build. */
@Timeout(120)
final class BackupRestoreTest {
    @TempDir
    private Path folder;

    private OperatedCluster cluster;
    private Client client;
    private Path backup;
    private int restores;

    @BeforeEach
    void start() throws InterruptedException {
        cluster = new OperatedCluster(folder.resolve("cluster"), 1);
        client = cluster.connect("", 1);
        backup = folder.resolve("backup");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void backUp(String flags) throws InterruptedException {
        cluster.succeed(("backup --once --to " + backup + " " + flags).strip());
    }

    private JsonArray list() throws InterruptedException {
        return JsonParser.parseString(cluster.succeed("backup list -o json --from " + backup))
                .getAsJsonArray();
    }

    private long put(String key, String value) {
        return client.kv().put(key, value).revision();
    }

    private ProgramResult tryRestore(String flags) throws InterruptedException {
        return cluster.run(("restore --lease-wait 0s --from " + backup + " --data-dir "
                        + folder.resolve("restored" + ++restores) + " " + flags)
                .strip());
    }

    private LocalCluster restore(String flags) throws InterruptedException {
        ProgramResult result = tryRestore(flags);
        assertThat(result.status()).as(result.err()).isZero();
        return LocalCluster.start(folder.resolve("restored" + restores));
    }

    private String reject(String flags) throws InterruptedException {
        ProgramResult result = tryRestore(flags);
        assertThat(result.status()).as(result.out()).isEqualTo(1);
        assertThat(folder.resolve("restored" + restores)).doesNotExist();
        return result.err();
    }

    private static List<KeyValue> keysOf(LocalCluster restored) {
        try (Client reader = Client.connect(restored.endpoint())) {
            return reader.kv().get(Get.prefix("")).keyValues();
        }
    }

    private List<Path> files(String kind) throws IOException {
        try (Stream<Path> all = Files.walk(backup.resolve(kind))) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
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
        List<Long> revisions = new ArrayList<>();
        for (int step = 0; step < 60; step++) {
            String key = "k" + random.nextInt(12);
            // The long values make the pages end within revisions.
            String value = Integer.toString(step).repeat(step % 10 == 0 ? 200_000 : 1);
            Operation other = step % 4 == 0 ? Delete.prefix("k1") : Put.of("twin" + step % 3, value);
            revisions.add(client.kv()
                    .commit(Txn.of(Put.of("x" + key, value), Put.of("y" + key, value), other))
                    .revision());
            put(key, value);
            if (step == 10 || step == 59) {
                backUp("");
            }
        }
        long former = put("lost", "after the backup");
        for (int step : List.of(3, 31, 31, 59)) {
            try (LocalCluster restored = restore("--to " + revisions.get(step));
                    Client reader = Client.connect(restored.endpoint())) {
                assertThat(keysOf(restored))
                        .isEqualTo(client.kv()
                                .get(Get.prefix("").atRevision(revisions.get(step)))
                                .keyValues());
                long before = former;
                assertThatThrownBy(() -> reader.kv().get(Get.prefix("").atRevision(before)))
                        .hasMessageContaining("compacted");
                former = reader.kv().put("token", "").revision();
                assertThat(former).isGreaterThan(before);
            }
        }
        assertThat(cluster.succeed("backup verify --from " + backup)).contains("This matches the cluster");
        assertThat(reject("--to " + (revisions.get(59) + 2)))
                .contains("ends before that point", "use --to " + (revisions.get(59) + 1));
    }

    @Test
    void users_are_those_of_the_revision_and_a_time_has_no_later_write() throws Exception {
        backUp("");
        long open = put("a", "1");
        put("a", "2");
        cluster.withUsers();
        client = cluster.connect("root", 1);
        long secured = put("a", "3");
        backUp("");
        String time = list().get(0).getAsJsonObject().get("to").getAsString();
        put("a", "4");
        backUp("");
        try (LocalCluster restored = restore("--to " + open)) {
            assertThat(keysOf(restored)).hasSize(1);
        }
        try (LocalCluster restored = restore("--to " + time);
                Client root = Client.builder()
                        .endpoints(List.of(restored.endpoint()))
                        .credentials(new Credentials.UserPassword("root", "root-secret"))
                        .build()) {
            assertThatThrownBy(() -> keysOf(restored)).hasMessageContaining("user name is empty");
            assertThat(root.kv().get("a").orElseThrow().modRevision()).isEqualTo(secured);
        }
        assertThat(cluster.runAs("", "backup --once --to " + folder.resolve("stolen"))
                        .err())
                .contains("user");
        assertThat(folder.resolve("stolen")).doesNotExist();
    }

    @Test
    @Tag("long")
    void a_running_backup_explains_a_missing_login() throws Exception {
        Process process = startBackup(backup.toString(), Map.of());
        try {
            Await.until(() -> Files.exists(backup.resolve("latest")));
            cluster.withUsers();
            awaitLog("requires authentication, and the backup is not logged in");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    @Tag("long")
    void a_backup_that_is_stopped_before_it_has_reached_its_bucket_fails() throws Exception {
        int port = FreePort.next();
        Process process = startBackup(
                "s3://bucket/backup",
                Map.of(
                        "AWS_ENDPOINT_URL", "http://127.0.0.1:" + port,
                        "AWS_ACCESS_KEY_ID", "id",
                        "AWS_SECRET_ACCESS_KEY", "secret"));
        try {
            awaitLog("is behind and will retry");
            // The backup listens for signals from its second attempt on.
            try (ServerSocket bucket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                bucket.setSoTimeout((int) Await.TIMEOUT.toMillis());
                bucket.accept().close();
            }
            process.toHandle().destroy();
            assertThat(process.waitFor()).isOne();
            awaitLog("nothing was backed up");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private Process startBackup(String place, Map<String, String> environment) throws IOException {
        List<String> arguments = List.of(
                "backup", "--to", place, "--endpoints", cluster.member(1).endpoint());
        return startPharos("-Djava.io.tmpdir=" + folder, arguments, environment);
    }

    private Process startPharos(String jvmOption, List<String> arguments, Map<String, String> environment)
            throws IOException {
        List<String> command = TestJvm.program(PharosMain.class.getName(), jvmOption);
        command.addAll(arguments);
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectError(folder.resolve("log").toFile());
        builder.environment().keySet().removeIf(name -> name.matches("(ETCDCTL|AWS)_.*"));
        builder.environment().putAll(environment);
        return builder.start();
    }

    private void awaitLog(String text) throws IOException {
        Await.until(text, () -> Files.readString(folder.resolve("log")).contains(text));
    }

    @Test
    @Tag("long")
    @Tag("etcd")
    void each_single_backup_of_etcd_stores_a_snapshot() throws Exception {
        EtcdProcess.requireInstalled();
        try (EtcdProcess etcd = EtcdProcess.start(folder.resolve("etcd"));
                Client writer = Client.connect(etcd.endpoint())) {
            for (String key : List.of("a", "b")) {
                writer.kv().put(key, "");
                backUp("--endpoints " + etcd.endpoint());
            }
        }
        assertThat(cluster.succeed("backup verify --offline --from " + backup)).contains("2 keys");
    }

    @Test
    void no_lease_goes_on_and_the_member_waits_for_the_holders_once() throws Exception {
        backUp("");
        long brief = client.leases().grant(Duration.ofSeconds(2));
        long lasting = client.leases().grant(Duration.ofHours(1));
        client.kv()
                .commit(Txn.of(
                        Put.of("brief", "").withLease(brief),
                        Put.of("lasting", "").withLease(lasting)));
        backUp("");
        assertThat(tryRestore("").out()).contains("Locks and instances stay listed for one more TTL");
        Path dir = folder.resolve("restored");
        // Longer than the TTL that stands in for that of the brief lease, if it has expired by now.
        cluster.succeed("restore --lease-wait 61s --from " + backup + " --data-dir " + dir);
        Path wait = DataDir.at(dir, Optional.empty()).leaseWait();
        assertThat(wait).hasContent("61000");
        Files.writeString(wait, "1500");
        long start = System.nanoTime();
        try (LocalCluster restored = LocalCluster.start(dir);
                Client reader = Client.connect(restored.endpoint())) {
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(1500));
            assertThat(wait).doesNotExist();
            KeyValue kept = keysOf(restored).get(0);
            assertThat(keysOf(restored)).extracting(pair -> pair.key().toUtf8()).containsExactly("lasting");
            assertThat(reader.leases().list()).containsExactly(kept.lease()).doesNotContain(lasting);
            assertThat(reader.leases().find(kept.lease()).orElseThrow().ttl()).isEqualTo(Duration.ofHours(1));
        }
    }

    @Test
    void a_missing_damaged_or_foreign_file_names_the_latest_moment() throws Exception {
        backUp("");
        long sound = put("a", "1");
        backUp("");
        put("a", "2");
        backUp("");
        Path middle = files("changes").get(files("changes").size() - 1);
        put("a", "3");
        backUp("");
        Path last = files("changes").get(files("changes").size() - 1);
        byte[] original = Files.readAllBytes(middle);

        damage(middle);
        assertThat(reject("")).contains(middle.getFileName().toString(), "damaged", "use --to " + sound);
        Files.copy(last, middle, StandardCopyOption.REPLACE_EXISTING);
        assertThat(reject("")).contains("from another backup", "use --to " + sound);
        Files.delete(middle);
        assertThat(reject("")).contains("are missing", "use --to " + sound);
        assertThat(tryRestore("--to " + sound).status()).isZero();
        assertThat(list().get(0).getAsJsonObject().get("lastRevision").getAsLong())
                .isEqualTo(sound);

        Files.write(middle, original);
        Files.delete(last);
        assertThat(reject(""))
                .contains(last.getFileName() + ", or the snapshot before it, is missing", "use --to " + (sound + 1));
        Files.delete(backup.resolve("latest"));
        assertThat(reject("")).contains("'latest' is missing", "use --to " + (sound + 1));
        damage(files("snapshots").get(0));
        assertThat(reject("--to " + sound)).contains("No snapshot from before that point is readable");
        backUp("--snapshot-now");
        assertThat(cluster.succeed("backup verify --from " + backup)).contains("revision " + (sound + 2));
    }

    @Test
    void a_backup_with_a_gap_starts_again_and_one_with_a_foreign_snapshot_is_rejected() throws Exception {
        for (int number = 0; number < 3; number++) {
            put("a", "1");
            backUp("");
        }
        Files.delete(files("changes").get(files("changes").size() - 2));
        assertThat(cluster.run("backup --once --to " + backup).err()).contains("taking a new snapshot");
        assertThat(list()).hasSize(2);

        Path own = backup;
        backup = folder.resolve("other");
        backUp("");
        DurableDirectories.copyFiles(backup.resolve("snapshots"), own.resolve("snapshots"));
        backup = own;
        assertThat(reject("")).contains("snapshots of several backups");
    }

    @Test
    @Tag("long")
    void a_time_before_a_large_import_has_none_of_it() throws Exception {
        backUp("");
        put("early", "");
        Await.until(() -> cluster.run("undo --prefix early --to 1ms").out().contains("already have"));
        Instant time = Instant.now();
        Await.until(() -> Instant.now().isAfter(time.plusMillis(2)));
        // Without the 4 MiB, the file would go on with the next page.
        IntStream.range(0, 7).forEach(number -> put("late" + number, "x".repeat(1_200_000)));
        backUp("");
        assertThat(cluster.succeed("backup verify --from " + backup + " --to " + time))
                .contains(": 1 keys");
    }

    @Test
    void users_that_changed_at_an_unknown_revision_are_reported() throws Exception {
        backUp("");
        cluster.addUser("newcomer", "a");
        long revision = put("a", "1");
        cluster.member(1).stop();
        cluster.member(1).start();
        put("a", "2");
        backUp("");
        assertThat(tryRestore("--to " + revision).err()).contains("users or roles changed at an unknown time");
        assertThat(tryRestore("").err()).isEmpty();
    }

    @Test
    void an_encrypted_backup_needs_its_key() throws Exception {
        String key = "--encryption-key-file " + Files.writeString(folder.resolve("key"), "0123456789".repeat(4));
        String other = "--encryption-key-file " + Files.writeString(folder.resolve("other"), "x".repeat(40));
        backUp(key);
        put("a", "secret");
        backUp(key);
        assertThat(cluster.succeed("backup verify --from " + backup + " " + key))
                .contains("1 keys");
        assertThat(reject("")).contains("is encrypted; specify its key");
        assertThat(reject(other)).contains("a different key");
        assertThat(cluster.run("backup --once --to " + backup).err()).contains("cannot continue");
        damage(files("changes").get(files("changes").size() - 1));
        assertThat(reject(key)).contains("damaged");
    }

    @Test
    void a_compaction_begins_a_new_series_and_old_ones_are_deleted() throws Exception {
        long first = put("a", "1");
        backUp("");
        long skipped = put("a", "2");
        client.kv().compact(put("a", "3"));
        backUp("");
        assertThat(cluster.succeed("backup list --from " + backup).lines()).hasSize(3);
        assertThat(reject("--to " + skipped)).contains("has a gap at that point", "use --to " + first);
        assertThat(cluster.succeed("backup verify --from " + backup)).contains("revision " + (skipped + 1));

        Path oldest = files("snapshots").get(0);
        Await.until(() -> {
            put("a", "later");
            backUp("--snapshot-interval 1s --retention 1s");
            return !Files.exists(oldest) && files("snapshots").size() > 1;
        });
        assertThat(reject("--to " + first)).containsPattern("the backup begins at revision|only the revisions from");
        damage(files("snapshots").get(files("snapshots").size() - 1));
        assertThat(cluster.run("backup verify --from " + backup)).satisfies(result -> {
            assertThat(result.err()).contains("this restore is not affected");
            assertThat(result.status()).isZero();
        });
    }

    @Test
    void another_history_is_never_appended_and_an_empty_cluster_does_not_bury_the_backup() throws Exception {
        Path data = cluster.member(1).dataDir();
        put("a", "of the first history");
        backUp("");
        cluster.member(1).stop();
        DurableDirectories.remove(data);
        cluster.member(1).start();
        IntStream.range(0, 5).forEach(number -> put("b" + number, "of the second one"));
        assertThat(cluster.run("backup verify --from " + backup).err()).contains("differs from the cluster");
        assertThat(cluster.run("backup --once --to " + backup).err()).contains("data that this cluster has lost");
        assertThat(cluster.succeed("backup verify --offline --from " + backup)).contains("1 keys");

        try (OperatedCluster other = new OperatedCluster(folder.resolve("other"), 1)) {
            Client writer = other.connect("", 1);
            IntStream.range(0, 9).forEach(number -> writer.kv().put("c", ""));
            assertThat(other.run("backup --once --to " + backup).err())
                    .contains("contains the backup of another cluster");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"cluster recover --dry-run --data-dir", "doctor --data-dir", "backup verify --offline --from"})
    @Tag("long")
    void a_native_library_that_cannot_be_loaded_is_not_blamed_on_the_data(String line) throws Exception {
        backUp("");
        cluster.member(1).stop();
        List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
        arguments.add((line.startsWith("backup") ? backup : cluster.member(1).dataDir()).toString());
        Map<String, String> environment =
                Map.of("ROCKSDB_SHAREDLIB_DIR", folder.resolve("missing").toString());
        Process pharos = startPharos("-Djava.library.path=" + folder, arguments, environment);

        String output = new String(pharos.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(pharos.waitFor()).isEqualTo(1);
        assertThat(output + Files.readString(folder.resolve("log")))
                .contains("Error: cannot load the native RocksDB library")
                .doesNotContain("damaged", "restore a backup", "\tat ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "a key", "a user"})
    void a_recovery_uses_the_backup_if_it_has_writes_that_the_survivor_lacks(String onlyInBackup) throws Exception {
        try (OperatedCluster three = new OperatedCluster(folder.resolve("three"), 3)) {
            String from = " --from " + folder.resolve("of-three");
            Kv kv = three.connect("", 1).kv();
            String backUp = "backup --once --to " + folder.resolve("of-three");
            three.succeed(backUp);
            kv.put("a", "1");
            three.succeed(backUp);
            if (!onlyInBackup.equals("a key")) {
                kv.put("b", "1");
            }
            three.member(1).stop();
            if (!onlyInBackup.equals("nothing")) {
                Client majority = three.connect("", 2);
                majority.kv().withTimeout(Duration.ofMinutes(1)).get("a");
                if (onlyInBackup.equals("a key")) {
                    majority.kv().put("b", "1");
                } else {
                    majority.rpc()
                            .auth()
                            .addRole(
                                    AuthRoleAddRequest.newBuilder()
                                            .setName("shop")
                                            .build(),
                                    Duration.ofMinutes(1))
                            .join();
                }
                three.succeed(backUp);
            }
            three.member(2).stop();
            three.member(3).stop();
            cluster.succeed("backup --once --to " + backup);
            String recover = "cluster recover --yes --lease-wait 0s --data-dir "
                    + three.member(1).dataDir();

            assertThat(three.run(recover + " --from " + backup).err()).contains("backup of this cluster");
            assertThat(three.succeed(recover + from))
                    .contains(
                            onlyInBackup.equals("nothing") ? "the member's data is used" : "the backup is used",
                            "after revision 3 may be missing");

            three.member(1).start();
            assertThat(three.connect("", 1).kv().get(Get.prefix("")).count()).isEqualTo(2);
        }
    }

    @Test
    void a_survivor_goes_on_alone_with_its_whole_log_and_others_join_it() throws Exception {
        try (OperatedCluster three = new OperatedCluster(folder.resolve("three"), 3)) {
            long token = three.connect("", 1).kv().put("a", "1").revision();
            String recover = "cluster recover --lease-wait 0s --data-dir "
                    + three.member(1).dataDir();
            three.member(1).stop();
            assertThat(three.run(recover + " --yes").err()).contains("is still running");
            three.member(2).stop();
            three.member(3).stop();
            assertThat(three.succeed(recover + " --dry-run")).contains("are lost, even if they were acknowledged");
            assertThat(three.run(recover + " --from mistyped").err()).contains("there is no backup in", "mistyped");
            assertThat(three.run(recover).err()).contains("nothing was changed");
            assertThat(three.succeed(recover + " --yes")).contains("Recovered 1 key ", "--auto-join");

            // As if the command had been killed between its two renames.
            DataDir dir = DataDir.at(three.member(1).dataDir(), Optional.empty());
            Files.writeString(Files.createDirectory(dir.draft().root()).resolve("replaces"), "member.before");
            Files.createDirectory(dir.root().resolve("member.before"));
            Files.move(dir.member(), dir.draft().member());
            assertThat(three.succeed(recover + " --yes")).contains("has already been recovered");

            three.member(1).start();
            DurableDirectories.remove(three.member(2).dataDir());
            three.member(2).start("--auto-join", "--initial-cluster-state=existing");
            Client joined = three.connect("", 2);
            assertThat(three.connect("", 1).kv().put("b", "2").revision()).isGreaterThan(token + 1_000_000_000);
            assertThat(joined.kv().get(Get.prefix("").serializable()).keyValues())
                    .isNotEmpty();
        }
    }
}
