package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.gson.JsonArray;
import com.google.gson.JsonParser;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.cli.pharos.PharosMain;
import dev.pharos.cli.pharos.services.MemberPage;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.model.Endpoint;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.port.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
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
final class BackupCommandsTest {
    @TempDir
    private Path folder;

    private OperatedCluster cluster;
    private Client client;
    private Path backup;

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

    @Test
    void the_list_shows_a_gap_and_a_backup_needs_a_login() throws Exception {
        long first = put("a", "1");
        backUp("");
        put("a", "2");
        client.kv().compact(put("a", "3"));
        backUp("");
        assertThat(list())
                .map(span -> span.getAsJsonObject().get("lastRevision").getAsLong())
                .containsExactly(first, first + 2);

        cluster.withUsers();
        assertThat(cluster.runAs("", "backup --once --to " + folder.resolve("stolen"))
                        .err())
                .contains("user");
        assertThat(folder.resolve("stolen")).doesNotExist();
    }

    @Test
    void a_verification_compares_the_keys_with_those_of_the_cluster() throws Exception {
        String key = "--encryption-key-file " + Files.writeString(folder.resolve("key"), "0123456789".repeat(4));
        String verify = "backup verify --from " + backup + " " + key;
        put("a", "of the first history");
        backUp(key);
        assertThat(cluster.succeed(verify)).contains("This matches the cluster");

        cluster.member(1).stop();
        DurableDirectories.remove(cluster.member(1).dataDir());
        cluster.member(1).start();
        cluster.connect("", 1).kv().put("b", "of the second one");
        assertThat(cluster.run(verify).err()).contains("differs from the cluster");
        assertThat(cluster.succeed(verify + " --offline")).contains("1 keys");
    }

    @Test
    @Tag("long")
    void a_verification_fails_after_the_backup_has_stopped() throws Exception {
        String verify = "backup verify --from " + backup;
        Process process = startBackup(backup.toString(), Map.of());
        try {
            Await.until(() -> Files.exists(backup.resolve("latest")));
            put("a", "1");
            cluster.succeed(verify);
        } finally {
            process.destroyForcibly().waitFor();
        }
        put("a", "2");

        ProgramResult result = cluster.run(verify);

        assertThat(result.status()).isOne();
        assertThat(result.err()).contains("it has stopped");
        cluster.succeed(verify + " --max-age 1h");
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

    @Test
    @Tag("long")
    void a_member_that_waits_after_a_recovery_is_alive_and_the_doctor_advises_no_further_recovery() throws Exception {
        LocalServer member = cluster.member(1);
        member.stop();
        cluster.succeed("cluster recover --yes --lease-wait 1h --data-dir " + member.dataDir());
        Endpoint metrics = Endpoint.parse("http://127.0.0.1:" + FreePort.next());
        Thread start = new Thread(new FutureTask<>(() -> {
            member.start("--listen-metrics-urls=http://" + metrics.address());
            return member;
        }));
        start.start();
        try {
            Await.until(() -> catchThrowable(() -> statusOf(metrics, "/livez")) == null);
            assertThat(statusOf(metrics, "/livez")).isEqualTo(200);
            assertThat(statusOf(metrics, "/readyz")).isEqualTo(503);
            assertThat(cluster.run("doctor --quick --command-timeout 1s").out())
                    .contains("was restored", "remaining time")
                    .doesNotContain("Lost quorum");
        } finally {
            start.interrupt();
            start.join();
        }
    }

    private static int statusOf(Endpoint endpoint, String path) throws IOException {
        return MemberPage.fetch(endpoint, path, Optional.empty(), Await.TIMEOUT).status();
    }
}
