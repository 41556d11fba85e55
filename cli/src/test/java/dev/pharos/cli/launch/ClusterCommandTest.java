package dev.pharos.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.pharos.cli.launch.ClusterShell.Row;
import dev.pharos.cli.launch.Launcher.Ended;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code bin/pharos cluster}, with and without servers. */
@Timeout(300)
@Tag("long")
class ClusterCommandTest {
    private static final String ENDS_AT_ONCE = "echo \"cannot start: $*\"; exit 3\n";

    /** {@link ClusterShell} recognizes this process by its working directory, and kills it. */
    private static final String NEVER_SERVES = "cd \"${0%/*}\" && exec sleep 1000\n";

    @TempDir
    private Path folder;

    @BeforeEach
    void needs_bash() {
        Prerequisites.program("/bin/bash");
    }

    private static Ended done(Ended ended) {
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended;
    }

    private static void assertFailed(Ended ended, String reason) {
        assertThat(ended.exitCode()).as("%s", ended).isOne();
        assertThat(ended.err()).contains(reason);
    }

    @Test
    void a_secure_cluster_needs_tls_and_a_user_also_after_it_has_grown() throws Exception {
        try (ClusterShell shell = ClusterShell.in(folder)) {
            Prerequisites.program("curl");
            done(shell.run("start", "--secure", "1"));
            done(shell.run("add"));
            done(shell.run("add", "--learner"));

            assertThat(shell.status()).extracting(Row::role).containsExactlyInAnyOrder("leader", "follower", "learner");
            done(shell.run("promote", "m3"));
            Ended calls = done(shell.shell("""
                    . pharos-cluster/env
                    post() { curl -s --noproxy '*' --cacert "$ETCDCTL_CACERT" "${ETCDCTL_ENDPOINTS##*,}$1" -d "$2"; }
                    post /v3/kv/range '{"key":"YQ=="}'
                    post /v3/auth/authenticate '{"name":"root","password":"'$(<"$ETCDCTL_PASSWORD_FILE")'"}'
                    """));
            assertThat(calls.out()).contains("user name is empty", "\"token\":");
        }
    }

    @Test
    void a_cluster_is_started_once_shown_stopped_and_started_again_with_its_data() throws Exception {
        try (ClusterShell shell = ClusterShell.in(folder)) {
            done(shell.run("start", "3", "--", "--snapshot-count", "500"));
            List<Row> rows = shell.status();
            assertThat(rows).extracting(Row::name).containsExactly("m1", "m2", "m3");
            assertThat(rows).extracting(Row::health).containsOnly("ok");
            assertThat(JsonParser.parseString(shell.run("status", "-o", "json").out())
                            .getAsJsonArray())
                    .extracting(row -> row.getAsJsonObject().get("pid").getAsString())
                    .isEqualTo(rows.stream().map(Row::pid).toList());
            assertThat(rows).extracting(Row::role).containsExactlyInAnyOrder("leader", "follower", "follower");
            assertThat(rows).extracting(Row::id).doesNotHaveDuplicates().allMatch(id -> id.matches("[0-9a-f]+"));
            shell.ask("m1", "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}");

            Ended again = done(shell.run("start"));
            assertThat(again.out()).contains("m1 is already running", "m2 is already running", "m3 is already running");
            assertThat(shell.status())
                    .extracting(Row::pid)
                    .isEqualTo(rows.stream().map(Row::pid).toList());

            try (ClusterShell other = ClusterShell.with(folder.resolve("other"), NEVER_SERVES)) {
                assertFailed(other.run("start", "1", "--wait", "1ms"), "m1 is not serving");
                Ended repeated = other.run("start", "--wait", "1ms");
                assertThat(repeated.out()).contains("m1 is already running");
                assertFailed(repeated, "m1 is not serving");
                assertFailed(other.run("join", rows.get(0).clients(), "m1"), "m1 that belongs to another cluster");
            }

            done(shell.run("stop"));
            assertThat(done(shell.run("stop", "-o", "json")).out()).contains("\"stopped\"");
            assertThat(shell.status()).extracting(Row::health).containsOnly("stopped");
            assertFailed(shell.run("status"), "is unavailable: 0 of its 3 members are running");
            assertThat(rows).noneMatch(row -> ClusterShell.runs(row.pid()));

            done(shell.run("start"));
            assertThat(shell.ask("m3", "/v3/kv/range", "{\"key\":\"YQ==\"}")).contains("\"Yg==\"");
            assertThat(shell.status())
                    .extracting(Row::clients)
                    .isEqualTo(rows.stream().map(Row::clients).toList());
        }
    }

    @Test
    void members_are_frozen_killed_and_restarted_while_the_others_serve() throws Exception {
        try (ClusterShell shell = ClusterShell.in(folder)) {
            done(shell.run("start", "3"));
            done(shell.run("pause", "m1"));
            assertThat(shell.awaitLeader().get(0).health()).isEqualTo("frozen");
            shell.ask("m2", "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}");
            Ended frozen = shell.run("start", "m1");
            assertThat(frozen.exitCode()).isEqualTo(1);
            assertThat(frozen.err()).contains("m1 is frozen");
            done(follow(shell, frozen.err(), "resume"));

            String dead = shell.row("m2").pid();
            done(shell.run("kill", "m2"));
            done(shell.run("kill", "m2"));
            assertThat(shell.row("m2").health()).isEqualTo("stopped");
            assertThat(ClusterShell.runs(dead)).isFalse();
            done(shell.run("start", "m2"));
            shell.awaitLeader();
            assertThat(shell.ask("m2", "/v3/kv/range", "{\"key\":\"YQ==\"}")).contains("\"Yg==\"");

            List<String> before = shell.status().stream().map(Row::pid).toList();
            done(shell.run("restart"));
            assertThat(shell.awaitLeader()).extracting(Row::health).containsOnly("ok");
            assertThat(shell.status()).extracting(Row::pid).doesNotContainAnyElementsOf(before);
            removeAsAdvised(shell);
            done(shell.run("pause", "m3"));
            done(shell.run("stop"));
        }
    }

    private static void removeAsAdvised(ClusterShell shell) throws Exception {
        done(shell.run("stop", "m2"));
        shell.awaitLeader();
        shell.set("ETCDCTL_ENDPOINTS", shell.row("m1").clients());
        StringBuilder diagnosis = new StringBuilder();
        Await.until(() -> diagnosis
                        .append(shell.pharos(List.of("doctor", "--quick")).out())
                        .indexOf("Member m2 is unreachable")
                >= 0);
        done(follow(shell, diagnosis.toString(), "remove"));
        assertThat(shell.awaitLeader()).extracting(Row::name).containsExactly("m1", "m3");
    }

    /** Runs the command of {@code pharos cluster} that a message recommends. */
    private static Ended follow(ClusterShell shell, String message, String command) throws InterruptedException {
        Matcher advice =
                Pattern.compile("pharos cluster (" + command + "[ \\w]*)").matcher(message);
        assertThat(advice.find()).as(message).isTrue();
        return shell.run(advice.group(1).split(" "));
    }

    @Test
    void a_wrong_command_line_says_what_is_wrong_and_does_nothing() throws Exception {
        try (ClusterShell shell = ClusterShell.with(folder, ENDS_AT_ONCE)) {
            for (String line :
                    List.of("begin", "start 8", "start 0", "--port x status", "stop --nothing", "join there", "kill")) {
                Ended ended = shell.run(line.split(" "));
                assertThat(ended.exitCode()).as(line).isEqualTo(128);
                assertThat(ended.err()).as(line).startsWith("Error: ");
                assertThat(ended.out()).as(line).isEmpty();
            }
            Path none = folder.resolve("none");
            for (String line : List.of("status", "stop", "kill m1", "add", "recover")) {
                Ended ended = shell.run(("--dir " + none + " " + line).split(" "));
                assertThat(ended.exitCode()).as(line).isEqualTo(1);
                assertThat(ended.err()).as(line).startsWith("Error: there is no cluster in " + none);
            }
            assertThat(none).doesNotExist();
            assertThat(done(shell.run("--help")).out()).contains("pharos cluster COMMAND", "replace");
        }
    }

    @Test
    @Tag("nightly")
    void the_help_leads_to_a_drained_instance() throws Exception {
        String help = Files.readString(Launcher.SCRIPT.resolveSibling("libexec/help"));
        // A user sees the registration before going on.
        String lines = help.substring(help.indexOf("Example:\n") + "Example:\n".length())
                .replace("pharos services list orders", "until pharos services list orders; do kill -0 $!; done");
        try (ClusterShell shell = ClusterShell.in(folder)) {
            shell.set("PATH", folder.resolve("bin") + ":/usr/bin:/bin");
            assertThat(done(shell.shell("trap 'kill $! 2>/dev/null || true' EXIT\n" + lines))
                            .out())
                    .contains("m3 is serving", "draining", "m3 is stopped");
        }
    }

    @Test
    void a_failed_join_is_undone_and_a_recovery_knows_the_members_that_only_the_log_has() throws Exception {
        try (ClusterShell shell = ClusterShell.in(folder)) {
            done(shell.run("start", "1"));
            Path flags = Files.writeString(shell.cluster().resolve("flags"), "--no-such-flag");
            assertThat(shell.run("add").err()).contains("m2 could not join and was removed");
            assertThat(shell.status()).hasSize(1);
            Files.writeString(flags, "");
            done(shell.run("add", "m3"));
            done(shell.run("kill", "m1", "m3"));
            assertThat(done(shell.run("recover", "--dry-run", "m1")).out())
                    .contains("Writes that reached only m3 are lost");
        }
    }

    @Test
    void a_member_that_cannot_start_shows_the_end_of_its_log() throws Exception {
        try (ClusterShell shell = ClusterShell.with(folder, ENDS_AT_ONCE)) {
            Ended ended = shell.run("start", "1");
            assertThat(ended.exitCode()).isEqualTo(1);
            assertThat(ended.err()).contains("cannot start: --name m1", "m1 exited; its log ");
            assertThat(shell.row("m1").health()).isEqualTo("stopped");
        }
    }

    @Test
    void the_status_is_a_failure_if_the_running_members_have_no_leader() throws Exception {
        try (ClusterShell shell = ClusterShell.with(folder, NEVER_SERVES)) {
            assertFailed(shell.run("start", "1", "--wait", "1ms"), "m1 is not serving");
            assertFailed(shell.run("status"), "1 of its 1 members are running, but there is no leader");
        }
    }

    @Test
    void ports_in_use_are_passed_over() throws Exception {
        try (ClusterShell shell = ClusterShell.with(folder, ENDS_AT_ONCE);
                ServerSocket other = new ServerSocket(shell.basePort() + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThat(other.isBound()).isTrue();
            shell.run("start", "2");
            int first = port(shell, "m1");
            assertThat(first).isGreaterThan(shell.basePort() + 1);
            assertThat(port(shell, "m2")).isGreaterThan(first + 1);
        }
    }

    private static int port(ClusterShell shell, String name) throws IOException, InterruptedException {
        String clients = shell.row(name).clients();
        return Integer.parseInt(clients.substring(clients.indexOf(':') + 1));
    }

    @Test
    void a_process_that_has_the_number_of_a_dead_member_is_left_alone() throws Exception {
        Process other = new ProcessBuilder("sleep", "1000").start();
        try (ClusterShell shell = ClusterShell.with(folder, ENDS_AT_ONCE)) {
            shell.run("start", "1");
            Files.writeString(shell.cluster().resolve("m1/pid"), other.pid() + " 1\n");
            assertThat(shell.row("m1").pid()).isEqualTo("-");
            done(shell.run("kill", "m1"));
            assertThat(other.isAlive()).isTrue();
        } finally {
            other.destroyForcibly();
        }
    }

    @Test
    void a_port_in_use_is_reported_as_the_reason() throws Exception {
        try (ClusterShell shell = ClusterShell.with(folder, ENDS_AT_ONCE)) {
            shell.run("start", "1");
            int port = port(shell, "m1");
            try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                Ended ended = shell.run("start");
                assertThat(other.isBound()).isTrue();
                assertThat(ended.exitCode()).isEqualTo(1);
                assertThat(ended.err()).contains("port " + port + " is already in use");
            }
        }
    }
}
