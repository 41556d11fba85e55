package dev.pharos.cli.etcd.v2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.cli.etcd.v2.V2Cluster.Server;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.client.Client;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.process.Signals;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
final class MigrateV2Test {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    private Path directory;

    private V2Cluster cluster;
    private Client client;
    private Process following;

    private void start(Server server, String... flags) throws InterruptedException {
        cluster = V2Cluster.start(server, directory.resolve("data"), flags);
        client = Client.connect(cluster.url());
    }

    @AfterEach
    void stop() {
        if (following != null) {
            following.destroyForcibly();
        }
        if (client != null) {
            client.close();
            cluster.close();
        }
    }

    private Map<String, String> environment() {
        return Map.of("ETCDCTL_API", "3", "ETCDCTL_ENDPOINTS", cluster.url());
    }

    private ProgramResult run(String line) throws InterruptedException {
        return V2Tool.OURS.run(environment(), line, "");
    }

    private RangeResponse range(String key, String end) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setRangeEnd(ByteString.copyFromUtf8(end))
                .build();
        return client.rpc().kv().range(request, TIMEOUT).join();
    }

    private Map<String, String> v3Keys() {
        return range("\0", "\0").getKvsList().stream()
                .collect(Collectors.toMap(
                        pair -> pair.getKey().toStringUtf8(),
                        pair -> pair.getValue().toStringUtf8()));
    }

    /** 0 for a key without a lease. */
    private long ttl(String key) {
        KeyValue pair = range(key, "").getKvs(0);
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(pair.getLease()).build();
        return pair.getLease() == 0
                ? 0
                : client.rpc().leases().timeToLive(request, TIMEOUT).join().getTTL();
    }

    private void awaitV3Keys(Map<String, String> expected) throws InterruptedException {
        Await.until(() -> v3Keys().equals(expected));
    }

    @ParameterizedTest
    @EnumSource
    void keys_are_copied_with_their_own_and_inherited_ttls(Server server) throws Exception {
        start(server);
        cluster.put("/plain", "value=1");
        cluster.put("/empty", "dir=true");
        cluster.put("/d", "dir=true", "ttl=1000");
        cluster.put("/d/e/inherits", "value=2");
        cluster.put("/d/shorter", "value=3", "ttl=500");
        cluster.put("/d/longer", "value=4", "ttl=9000");
        cluster.put("/d/_h/named", "value=5");
        cluster.put("/_unnamed", "value=6");
        cluster.put("/d-sibling", "value=");
        String line = "migrate-v2 --prefix /v2/ --hidden /d/_h,d/_h/named --max-txn-ops 2";

        assertThat(run(line + " --dry-run").out())
                .contains("put /v2/plain\n", "put /v2/d/shorter (TTL ")
                .endsWith("dry run: 6 v2 keys: 6 written to /v2/, 0 unchanged, 0 deleted\n");
        assertThat(v3Keys()).isEmpty();

        assertThat(run(line))
                .isEqualTo(new ProgramResult(0, "6 v2 keys: 6 written to /v2/, 0 unchanged, 0 deleted\n", ""));
        assertThat(v3Keys())
                .isEqualTo(Map.of(
                        "/v2/plain", "1",
                        "/v2/d/e/inherits", "2",
                        "/v2/d/shorter", "3",
                        "/v2/d/longer", "4",
                        "/v2/d/_h/named", "5",
                        "/v2/d-sibling", ""));
        assertThat(ttl("/v2/plain")).isZero();
        assertThat(ttl("/v2/d-sibling")).isZero();
        assertThat(ttl("/v2/d/shorter")).isBetween(450L, 502L);
        for (String key : new String[] {"/v2/d/e/inherits", "/v2/d/longer", "/v2/d/_h/named"}) {
            assertThat(ttl(key)).as(key).isBetween(950L, 1_002L);
        }
    }

    @Test
    void a_second_run_writes_only_differences_and_deletes_only_with_prune() throws Exception {
        start(Server.PHAROS);
        run("put /v2-neighbour 0");
        cluster.put("/same", "value=1", "ttl=1000");
        cluster.put("/changed", "value=1");
        cluster.put("/permanent", "value=1", "ttl=1000");
        cluster.put("/removed", "value=1");
        run("migrate-v2 --prefix /v2");
        cluster.put("/changed", "value=2");
        cluster.put("/permanent", "value=1");
        cluster.delete("/removed");

        assertThat(run("migrate-v2 --prefix /v2"))
                .isEqualTo(new ProgramResult(
                        0,
                        "3 v2 keys: 2 written to /v2/, 1 unchanged, 0 deleted\n",
                        "kept 1 v3 keys that v2 does not list, such as /v2/removed; --prune deletes them\n"));
        assertThat(ttl("/v2/permanent")).isZero();
        assertThat(run("migrate-v2 --prefix /v2 --prune").out())
                .isEqualTo("3 v2 keys: 0 written to /v2/, 3 unchanged, 1 deleted\n");
        assertThat(v3Keys())
                .isEqualTo(Map.of("/v2-neighbour", "0", "/v2/same", "1", "/v2/changed", "2", "/v2/permanent", "1"));

        cluster.put("/_h/kept", "value=1");
        cluster.put("/_h/removed", "value=1");
        cluster.put("/_h/_inner/kept", "value=1");
        run("migrate-v2 --prefix /v2 --hidden /_h,/_h/_inner");
        cluster.delete("/_h/removed");
        String advice = " v3 keys with hidden names, such as /v2/_h/_inner/kept; to compare that key with v2, add"
                + " --hidden /_h/_inner\n";
        assertThat(run("migrate-v2 --prefix /v2").err()).isEqualTo("kept 3" + advice);
        assertThat(run("migrate-v2 --prefix /v2 --prune").out()).endsWith(" 0 deleted\n");
        assertThat(run("migrate-v2 --prefix /v2 --prune --hidden /_h").err()).isEqualTo("kept 1" + advice);
        assertThat(v3Keys()).containsKeys("/v2/_h/kept", "/v2/_h/_inner/kept").doesNotContainKey("/v2/_h/removed");

        ProgramResult mistyped = run("migrate-v2 --prefix /v2 --hidden /_typo");
        assertThat(mistyped.status()).isOne();
        assertThat(mistyped.err()).contains("check --hidden: v2 has no /_typo");
        assertThat(run("migrate-v2 --prefix /v2 --hidden /_typo --prune").status())
                .isZero();
    }

    @Test
    void the_source_may_be_another_cluster() throws Exception {
        start(Server.PHAROS, "--enable-v2=false");
        assertThat(run("migrate-v2").err()).startsWith("Error: migrate-v2 needs --prefix");
        assertThat(run("migrate-v2 --prefix /").err()).endsWith("start the server with --enable-v2\n");
        assertThat(run("migrate-v2 --prefix / --source-endpoints 127.0.0.1:1").err())
                .hasLineCount(1)
                .startsWith("Error: cannot read the v2 keys: ")
                .contains("127.0.0.1:1");
        try (V2Cluster source = V2Cluster.start(Server.ETCD, directory.resolve("source"))) {
            // Together more than one request may have.
            String large = "x".repeat(600_000);
            for (String key : new String[] {"/a", "/b", "/c"}) {
                source.put(key, "value=" + large);
            }
            assertThat(run("migrate-v2 --prefix / --source-endpoints " + source.url())
                            .status())
                    .isZero();
            assertThat(v3Keys().equals(Map.of("/a", large, "/b", large, "/c", large)))
                    .isTrue();
        }
    }

    @Test
    void both_command_lines_log_in_with_the_variables_of_v3_and_explain_a_rejection() throws Exception {
        start(Server.PHAROS, "--bcrypt-cost=4");
        cluster.put("/a", "value=1");
        for (String line :
                List.of("user add root:one", "user add ann:two", "user grant-role root root", "auth enable")) {
            assertThat(run(line).status()).as(line).isZero();
        }
        Map<String, String> variables = new HashMap<>(environment());
        variables.put("ETCDCTL_USER", "root");
        variables.put(
                "ETCDCTL_PASSWORD_FILE",
                Files.writeString(directory.resolve("password"), "one\n").toString());

        assertThat(V2Tool.OURS.run(variables, "migrate-v2 --prefix /v2", "").out())
                .startsWith("1 v2 keys: 1 written");
        assertThat(V2Tool.OURS
                        .run(variables, "migrate-v2 --prefix /v2 --source-user ann:two", "")
                        .err())
                .startsWith("Error: cannot read the v2 keys: 110: ")
                .containsPattern("\nHint: .*ann")
                .endsWith("with --source-user\n");

        variables.put("ETCDCTL_API", "2");
        assertThat(V2Tool.OURS.run(variables, "get /a", "")).isEqualTo(new ProgramResult(0, "1\n", ""));
        ProgramResult rejected = V2Tool.OURS.run(variables, "-u ann get /a", "two\n");
        assertThat(rejected.out()).isEqualTo("Password: \n");
        assertThat(rejected.status()).isEqualTo(4);
        assertThat(rejected.err()).startsWith("Error:  110: ").containsPattern("\nHint: .*ann");
        assertThat(V2Tool.OURS.run(variables, "-u ann:two user list", "").err()).contains("\nHint: ");
    }

    @ParameterizedTest
    @EnumSource
    void watch_follows_all_kinds_of_changes_until_the_cut_over(Server server) throws Exception {
        start(server);
        run("put /foreign 0");
        cluster.put("/d/a", "value=1");
        following = V2Tool.OURS.start(environment(), "migrate-v2 --prefix / --watch --hidden /d/_h");
        awaitErrorLine("following the changes");

        cluster.put("/d/_h/b", "value=2");
        cluster.put("/d/_unnamed", "value=3");
        cluster.put("/replaced", "value=4");
        cluster.put("/expiring", "value=5", "ttl=1");
        cluster.put("/beat", "value=6", "ttl=2");
        cluster.put("/beat", "refresh=true", "ttl=1000");
        cluster.put("/d", "dir=true", "prevExist=true", "ttl=500");
        awaitV3Keys(Map.of("/foreign", "0", "/d/a", "1", "/d/_h/b", "2", "/replaced", "4", "/beat", "6"));
        Await.until(() -> ttl("/beat") > 900 && ttl("/d/a") > 400 && ttl("/d/_h/b") > 400);
        cluster.delete("/d");
        cluster.put("/replaced", "dir=true");
        awaitV3Keys(Map.of("/foreign", "0", "/beat", "6"));

        cluster.put("/missed", "value=7");
        awaitV3Keys(Map.of("/foreign", "0", "/beat", "6", "/missed", "7"));
        Signals.send("STOP", following);
        cluster.put("/busy", "value=first");
        cluster.delete("/missed");
        for (int i = 0; i <= 1_000; i++) {
            cluster.put("/busy", "value=" + i);
        }
        Signals.send("CONT", following);
        awaitErrorLine("the requested history has been cleared");
        awaitV3Keys(Map.of("/foreign", "0", "/beat", "6", "/busy", "1000"));

        cluster.put("/beat", "refresh=true", "ttl=5000");
        Signals.send("TERM", following);
        assertThat(following.waitFor()).isZero();
        assertThat(ttl("/beat")).isBetween(4_900L, 5_002L);
    }

    private void awaitErrorLine(String part) {
        assertThat(following.errorReader(ISO_8859_1).lines().anyMatch(line -> line.contains(part)))
                .as(part)
                .isTrue();
    }
}
