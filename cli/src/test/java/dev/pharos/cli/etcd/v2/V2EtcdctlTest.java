package dev.pharos.cli.etcd.v2;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.etcd.v2.V2Cluster.Server;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.testkit.dns.LoopbackNameServer;
import dev.pharos.testkit.tls.TestCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the v2 command line is selected, and what a transcript of the original can't show. */
@Timeout(120)
final class V2EtcdctlTest {
    private static final Map<String, String> V2 = Map.of("ETCDCTL_API", "2");

    @TempDir
    private Path directory;

    private static ProgramResult run(Map<String, String> environment, String line) throws InterruptedException {
        return V2Tool.OURS.run(environment, line, "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "set /message Hello",
                "ls",
                "mk /a 1",
                "--no-sync ls",
                "--endpoints http://127.0.0.1:1 rm --recursive /a",
                "-C http://127.0.0.1:1 cluster-health",
                "user remove ann"
            })
    void a_v2_command_without_the_variable_prints_one_line_of_advice(String line) throws Exception {
        ProgramResult result = run(Map.of(), line);
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).hasLineCount(1).contains("is a command of the v2 API", "ETCDCTL_API=2", "etcdctlv2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put a 1", "snapshot save file", "migrate-v2 --prefix /", "member promote 1"})
    void a_v3_command_with_the_variable_prints_one_line_of_advice(String line) throws Exception {
        ProgramResult result = run(V2, line);
        assertThat(result.status()).isEqualTo(3);
        assertThat(result.err()).hasLineCount(2).contains("is a command of the v3 API", "unset ETCDCTL_API");
    }

    @Test
    void migrate_is_not_short_for_migrate_v2() throws Exception {
        assertThat(run(Map.of(), "migrate").err()).startsWith("Error: unknown command \"migrate\"");
    }

    @Test
    void the_variable_selects_the_command_line() throws Exception {
        assertThat(run(V2, "-v").out()).contains("\nAPI version: 2\nPharos Version: ");
        assertThat(run(Map.of("ETCDCTL_API", "3"), "version").out()).contains("API version: 3.");
        assertThat(run(Map.of("ETCDCTL_API", "4"), "version"))
                .isEqualTo(new ProgramResult(1, "", "Error: unsupported API version 4; set ETCDCTL_API to 2 or 3\n"));
    }

    @Test
    void every_command_has_a_help_page() throws Exception {
        String root = run(V2, "").out();
        for (CommandSyntax command : V2Syntax.COMMANDS) {
            assertThat(root).contains("\n  " + command.path() + " ");
            assertThat(run(V2, command.path() + " --help"))
                    .isEqualTo(run(V2, "help " + command.path()))
                    .extracting(ProgramResult::out)
                    .asString()
                    .startsWith(command.summary());
        }
        assertThat(run(V2, "member").out()).contains("member add").doesNotContain("user add");
    }

    @Test
    void an_invalid_flag_prints_the_usage() throws Exception {
        ProgramResult result = run(V2, "get --none /a");
        assertThat(result.status()).isEqualTo(1);
        assertThat(result.out()).startsWith("Incorrect Usage: ").contains("etcdctlv2 get [flags] KEY");
        assertThat(result.err()).isEqualTo("flag provided but not defined: -none\n");
        assertThat(run(V2, "set /a 1 --ttl x").err()).isEqualTo("invalid value \"x\" for flag -ttl: parse error\n");
        assertThat(run(V2, "set /a 1 --ttl").err()).isEqualTo("flag needs an argument: -ttl\n");
    }

    @Test
    void flags_for_endpoints_win_over_variables() throws Exception {
        Map<String, String> environment =
                Map.of("ETCDCTL_API", "2", "ETCDCTL_ENDPOINT", "127.0.0.1:1", "ETCDCTL_PEERS", "127.0.0.1:2");
        assertThat(run(environment, "ls").err()).contains("dial tcp 127.0.0.1:1:");
        assertThat(run(environment, "-C 127.0.0.1:3 ls").err()).contains("dial tcp 127.0.0.1:3:");
    }

    @Test
    void srv_records_without_tls_count_only_with_insecure_discovery() throws Exception {
        try (LoopbackNameServer dns = LoopbackNameServer.start()) {
            dns.add("_etcd-client._tcp.example.org", "localhost", 1);
            System.setProperty("pharos.name-servers", dns.place());
            assertThat(run(V2, "--debug -D example.org --insecure-discovery ls").err())
                    .startsWith("start to sync cluster using endpoints(http://localhost.:1)");
            assertThat(run(V2, "-D example.org -C 127.0.0.1:2 ls").err())
                    .startsWith("ignoring discovered insecure endpoint")
                    .contains("dial tcp 127.0.0.1:2:");
        } finally {
            System.clearProperty("pharos.name-servers");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses POSIX permissions or links")
    void a_backup_never_lacks_the_log() throws Exception {
        Path data = directory.resolve("data");
        Path copy = directory.resolve("copy");
        String backup = "backup --data-dir " + data + " --backup-dir " + copy;
        assertThat(run(V2, backup).err()).startsWith(data + " is not a data directory");

        Files.createDirectories(DataDir.at(data, Optional.empty()).store());
        ProgramResult rejected = run(V2, backup);
        assertThat(rejected.status()).isEqualTo(1);
        assertThat(rejected.err()).contains("--wal-dir");

        Path log = Files.createDirectory(directory.resolve("log"));
        Files.writeString(log.resolve("0.wal"), "records");
        Files.createSymbolicLink(data.resolve("member/wal"), log);
        assertThat(run(V2, backup)).isEqualTo(new ProgramResult(0, "", ""));
        assertThat(copy.resolve("member/wal/0.wal")).hasContent("records");
    }

    private static String node(String path, String expiration, String value, String children) {
        return "{\"Path\":\"" + path + "\",\"CreatedIndex\":3,\"ModifiedIndex\":3,\"ExpireTime\":\"" + expiration
                + "\",\"ACL\":\"\",\"Value\":\"" + value + "\",\"Children\":" + children + "}";
    }

    @Test
    void import_writes_the_keys_of_a_snapshot_of_etcd_0_4() throws Exception {
        String never = "0001-01-01T00:00:00Z";
        String children = "{\"a\":" + node("/a", never, "1", "null")
                + ",\"short\":" + node("/short", "2015-01-01T10:00:00.5-08:00", "2", "null")
                + ",\"long\":" + node("/long", Instant.now().plusSeconds(5_000).toString(), "3", "null")
                + ",\"empty\":" + node("/empty", never, "", "{}")
                + ",\"_etcd\":" + node("/_etcd", never, "", "{\"m\":" + node("/_etcd/m", never, "4", "null") + "}")
                + ",\"_app\":" + node("/_app", never, "", "{\"k\":" + node("/_app/k", never, "5", "null") + "}") + "}";
        Path file = Files.writeString(
                directory.resolve("backup.snap"), "{\"Root\":" + node("/", never, "", children) + "}");
        try (V2Cluster cluster = V2Cluster.start(Server.PHAROS, directory.resolve("data"))) {
            assertThat(V2Tool.OURS.run(cluster, "import --snap " + file + " --hidden /_app -c 2"))
                    .isEqualTo(new ProgramResult(
                            0,
                            "starting to import snapshot " + file + " with 2 clients\nfinished importing 4 keys\n",
                            "extending key /short's ttl to 300 seconds\n"));
            assertThat(V2Tool.OURS.run(cluster, "ls --sort").out()).isEqualTo("/a\n/long\n/short\n");
            assertThat(cluster.get("/a").node().hasTtl()).isFalse();
            assertThat(cluster.get("/short").node().ttlSeconds()).isBetween(200L, 300L);
            assertThat(cluster.get("/long").node().ttlSeconds()).isBetween(4_900L, 5_000L);
            assertThat(cluster.get("/_app/k").node().value()).isEqualTo("5");
            assertThat(V2Tool.OURS.run(cluster, "get /_etcd/m").status()).isEqualTo(4);
        }
        Files.writeString(file, "{}");
        assertThat(run(V2, "import --snap " + file).err()).contains("is not a snapshot of etcd 0.4");
    }

    @Test
    @Tag("long")
    void tls_verifies_the_server_and_passwords_are_asked_for() throws Exception {
        TestCertificate own = TestCertificate.create(directory, "own", "EC", "ip:127.0.0.1");
        try (V2Cluster cluster = V2Cluster.start(
                Server.PHAROS,
                directory.resolve("data"),
                "--cert-file=" + own.file(),
                "--key-file=" + own.key(),
                "--trusted-ca-file=" + own.file(),
                "--client-cert-auth")) {
            String identity = "--cert-file " + own.file() + " --key-file " + own.key();
            String secure = identity + " --ca-file " + own.file();
            assertThat(V2Tool.OURS.run(cluster, secure + " set /a 1")).isEqualTo(new ProgramResult(0, "1\n", ""));
            String twice = " --endpoints " + cluster.url() + "," + cluster.url();
            ProgramResult untrusted = V2Tool.OURS.run(cluster, identity + twice + " get /a");
            assertThat(untrusted.status()).isEqualTo(4);
            assertThat(untrusted.err()).containsOnlyOnce("--ca-file").doesNotContain("PKIX");
            assertThat(run(
                                    Map.of(),
                                    "migrate-v2 --prefix / --source-endpoints " + cluster.url() + " --endpoints "
                                            + cluster.url() + " --cacert " + own.file() + " --cert " + own.file()
                                            + " --key " + own.key())
                            .err())
                    .containsOnlyOnce("--source-cacert");
            Map<String, String> variablesOfV3 = Map.of(
                    "ETCDCTL_API", "2",
                    "ETCDCTL_ENDPOINTS", cluster.url().replace("https://", ""),
                    "ETCDCTL_CACERT", own.file().toString(),
                    "ETCDCTL_CERT", own.file().toString(),
                    "ETCDCTL_KEY", own.key().toString());
            assertThat(run(variablesOfV3, "get /a")).isEqualTo(new ProgramResult(0, "1\n", ""));
            assertThat(V2Tool.OURS
                            .run(cluster, "--ca-file " + own.file() + " get /a")
                            .status())
                    .isEqualTo(4);
            String otherName = " --endpoints " + cluster.url().replace("127.0.0.1", "localhost");
            assertThat(V2Tool.OURS.run(cluster, secure + otherName + " get /a").err())
                    .contains("localhost");

            Map<String, String> environment = V2Tool.environment(cluster);
            assertThat(V2Tool.OURS
                            .run(environment, secure + " user add root", "one\n")
                            .out())
                    .isEqualTo("New password: \nUser root created\n");
            assertThat(V2Tool.OURS.run(cluster, secure + " auth enable").status())
                    .isZero();
            assertThat(V2Tool.OURS
                            .run(environment, secure + " -u root user passwd root", "one\ntwo\n")
                            .out())
                    .isEqualTo("Password: \nNew password: \nPassword updated\n");
            assertThat(V2Tool.OURS
                            .run(cluster, secure + " -u root:two user list")
                            .out())
                    .isEqualTo("root\n");
        }
    }
}
