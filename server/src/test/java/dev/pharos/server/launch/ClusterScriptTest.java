package dev.pharos.server.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.launch.ClusterScriptFolder.Row;
import dev.pharos.server.launch.Launcher.Ended;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code bin/pharos-cluster}, with and without servers. */
@Timeout(300)
@Tag("long")
class ClusterScriptTest {
    private static final String ENDS_AT_ONCE = "echo \"cannot start: $*\"; exit 3\n";

    @TempDir
    private Path folder;

    @BeforeEach
    void needs_bash() {
        Assumptions.assumeTrue(Files.isExecutable(Path.of("/bin/bash")), "the script needs /bin/bash");
    }

    private static Ended done(Ended ended) {
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended;
    }

    @Test
    void a_secure_cluster_needs_tls_and_a_user_also_after_it_has_grown() throws Exception {
        try (ClusterScriptFolder scriptFolder = ClusterScriptFolder.in(folder)) {
            Assumptions.assumeTrue(scriptFolder.shell("hash openssl curl").exitCode() == 0, "needs openssl and curl");
            done(scriptFolder.run("start", "--secure", "1"));
            done(scriptFolder.run("add"));

            assertThat(scriptFolder.status()).extracting(Row::role).containsExactlyInAnyOrder("leader", "follower");
            Ended calls = done(scriptFolder.shell("""
                    . pharos-cluster/env
                    post() { curl -s --noproxy '*' --cacert "$ETCDCTL_CACERT" "${ETCDCTL_ENDPOINTS#*,}$1" -d "$2"; }
                    post /v3/kv/range '{"key":"YQ=="}'
                    post /v3/auth/authenticate '{"name":"root","password":"'$(<"$ETCDCTL_PASSWORD_FILE")'"}'
                    """));
            assertThat(calls.out()).contains("user name is empty", "\"token\":");
        }
    }

    @Test
    void a_cluster_is_started_once_shown_stopped_and_started_again_with_its_data() throws Exception {
        try (ClusterScriptFolder scriptFolder = ClusterScriptFolder.in(folder)) {
            done(scriptFolder.run("start", "3", "--", "--snapshot-count", "500"));
            List<Row> rows = scriptFolder.status();
            assertThat(rows).extracting(Row::name).containsExactly("m1", "m2", "m3");
            assertThat(rows).extracting(Row::health).containsOnly("ok");
            assertThat(rows).extracting(Row::role).containsExactlyInAnyOrder("leader", "follower", "follower");
            assertThat(rows).extracting(Row::id).doesNotHaveDuplicates().allMatch(id -> id.matches("[0-9a-f]+"));
            scriptFolder.ask("m1", "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}");

            Ended again = done(scriptFolder.run("start"));
            assertThat(again.out()).contains("m1 runs already", "m2 runs already", "m3 runs already");
            assertThat(scriptFolder.status())
                    .extracting(Row::pid)
                    .isEqualTo(rows.stream().map(Row::pid).toList());

            done(scriptFolder.run("stop"));
            done(scriptFolder.run("stop"));
            assertThat(scriptFolder.status()).extracting(Row::health).containsOnly("stopped");
            assertThat(rows).noneMatch(row -> ClusterScriptFolder.runs(row.pid()));

            done(scriptFolder.run("start"));
            assertThat(scriptFolder.ask("m3", "/v3/kv/range", "{\"key\":\"YQ==\"}"))
                    .contains("\"Yg==\"");
            assertThat(scriptFolder.status())
                    .extracting(Row::clients)
                    .isEqualTo(rows.stream().map(Row::clients).toList());
        }
    }

    @Test
    void members_are_frozen_killed_and_restarted_while_the_others_serve() throws Exception {
        try (ClusterScriptFolder scriptFolder = ClusterScriptFolder.in(folder)) {
            done(scriptFolder.run("start", "3"));
            done(scriptFolder.run("pause", "m1"));
            assertThat(scriptFolder.row("m1").health()).isEqualTo("frozen");
            scriptFolder.ask("m2", "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}");
            Ended frozen = scriptFolder.run("start", "m1");
            assertThat(frozen.exitCode()).isEqualTo(1);
            assertThat(frozen.err()).contains("m1 is frozen");
            done(scriptFolder.run("resume", "m1"));

            String dead = scriptFolder.row("m2").pid();
            done(scriptFolder.run("kill", "m2"));
            done(scriptFolder.run("kill", "m2"));
            assertThat(scriptFolder.row("m2").health()).isEqualTo("stopped");
            assertThat(ClusterScriptFolder.runs(dead)).isFalse();
            done(scriptFolder.run("start", "m2"));
            assertThat(scriptFolder.ask("m2", "/v3/kv/range", "{\"key\":\"YQ==\"}"))
                    .contains("\"Yg==\"");

            List<String> before = scriptFolder.status().stream().map(Row::pid).toList();
            done(scriptFolder.run("restart"));
            assertThat(scriptFolder.status()).extracting(Row::health).containsOnly("ok");
            assertThat(scriptFolder.status()).extracting(Row::pid).doesNotContainAnyElementsOf(before);
            done(scriptFolder.run("pause", "m3"));
            done(scriptFolder.run("stop"));
        }
    }

    @Test
    void a_wrong_command_line_says_what_is_wrong_and_does_nothing() throws Exception {
        try (ClusterScriptFolder scriptFolder = ClusterScriptFolder.with(folder, ENDS_AT_ONCE)) {
            for (String line :
                    List.of("", "begin", "start 8", "start 0", "--port x status", "--nothing", "join there")) {
                Ended ended = scriptFolder.shell("bin/pharos-cluster " + line);
                assertThat(ended.exitCode()).as(line).isEqualTo(2);
                assertThat(ended.err()).as(line).startsWith("pharos-cluster: ").contains("--help");
                assertThat(ended.out()).as(line).isEmpty();
            }
            for (String line : List.of("status", "stop", "kill m1", "add", "alone m1")) {
                Ended ended = scriptFolder.shell("bin/pharos-cluster --dir none " + line);
                assertThat(ended.exitCode()).as(line).isEqualTo(1);
                assertThat(ended.err()).as(line).isEqualTo("pharos-cluster: there is no cluster in none\n");
            }
            assertThat(folder.resolve("none")).doesNotExist();
            assertThat(done(scriptFolder.run("--help")).out())
                    .startsWith("usage: pharos-cluster")
                    .contains("replace NAME");
        }
    }

    @Test
    void a_member_that_cannot_start_shows_the_end_of_its_log() throws Exception {
        try (ClusterScriptFolder scriptFolder = ClusterScriptFolder.with(folder, ENDS_AT_ONCE)) {
            Ended ended = scriptFolder.run("start", "1");
            assertThat(ended.exitCode()).isEqualTo(1);
            assertThat(ended.err()).contains("cannot start: --name m1", "m1 ended; its log is ");
            assertThat(scriptFolder.row("m1").health()).isEqualTo("stopped");
        }
    }

    @Test
    void ports_in_use_are_passed_over() throws Exception {
        try (ClusterScriptFolder scriptFolder = ClusterScriptFolder.with(folder, ENDS_AT_ONCE);
                ServerSocket other =
                        new ServerSocket(scriptFolder.basePort() + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThat(other.isBound()).isTrue();
            scriptFolder.run("start", "2");
            int first = port(scriptFolder, "m1");
            assertThat(first).isGreaterThan(scriptFolder.basePort() + 1);
            assertThat(port(scriptFolder, "m2")).isGreaterThan(first + 1);
        }
    }

    private static int port(ClusterScriptFolder scriptFolder, String name) throws IOException, InterruptedException {
        String clients = scriptFolder.row(name).clients();
        return Integer.parseInt(clients.substring(clients.indexOf(':') + 1));
    }

    @Test
    void a_process_that_has_the_number_of_a_dead_member_is_left_alone() throws Exception {
        Process other = new ProcessBuilder("sleep", "1000").start();
        try (ClusterScriptFolder scriptFolder = ClusterScriptFolder.with(folder, ENDS_AT_ONCE)) {
            scriptFolder.run("start", "1");
            Files.writeString(scriptFolder.cluster().resolve("m1/pid"), other.pid() + " 1\n");
            assertThat(scriptFolder.row("m1").pid()).isEqualTo("-");
            done(scriptFolder.run("kill", "m1"));
            assertThat(other.isAlive()).isTrue();
        } finally {
            other.destroyForcibly();
        }
    }

    @Test
    void a_port_in_use_is_reported_as_the_reason() throws Exception {
        try (ClusterScriptFolder scriptFolder = ClusterScriptFolder.with(folder, ENDS_AT_ONCE)) {
            scriptFolder.run("start", "1");
            int port = port(scriptFolder, "m1");
            try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                Ended ended = scriptFolder.run("start");
                assertThat(other.isBound()).isTrue();
                assertThat(ended.exitCode()).isEqualTo(1);
                assertThat(ended.err()).contains("somebody else listens on port " + port);
            }
        }
    }
}
