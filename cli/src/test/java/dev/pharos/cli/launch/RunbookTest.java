package dev.pharos.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.launch.ClusterShell.Row;
import dev.pharos.cli.launch.Launcher.Ended;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the runbooks in {@code docs/operate}, and checks the results. */
@Timeout(600)
@Tag("long")
class RunbookTest {
    private static final int KEYS = 20;
    private static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");

    @TempDir
    private Path folder;

    @BeforeEach
    void needs_bash() {
        Prerequisites.program("/bin/bash");
    }

    private static void requireEtcdctl() {
        Prerequisites.program(ETCDCTL.toString());
    }

    private static String follow(ClusterShell shell, String block) throws IOException, InterruptedException {
        Ended ended = shell.shell(block);
        assertThat(ended.exitCode()).as("%s%n%s", block, ended).isZero();
        return ended.out();
    }

    private static void follow(ClusterShell shell, List<String> blocks) throws IOException, InterruptedException {
        for (String block : blocks) {
            follow(shell, block);
        }
    }

    private static String text(String plain) {
        return "\"" + Base64.getEncoder().encodeToString(plain.getBytes(StandardCharsets.UTF_8)) + "\"";
    }

    private static void fill(ClusterShell shell, String name) throws IOException, InterruptedException {
        for (int i = 0; i < KEYS; i++) {
            shell.ask(name, "/v3/kv/put", "{\"key\":" + text("key" + i) + ",\"value\":" + text("value" + i) + "}");
        }
        shell.ask(name, "/v3/lease/grant", "{\"ID\":\"77\",\"TTL\":\"3600\"}");
    }

    private static void assertFilled(ClusterShell shell, String name) throws IOException, InterruptedException {
        for (int i = 0; i < KEYS; i++) {
            assertThat(shell.ask(name, "/v3/kv/range", "{\"key\":" + text("key" + i) + "}"))
                    .contains(text("value" + i));
        }
        assertThat(shell.ask(name, "/v3/lease/leases", "{}")).contains("\"77\"");
    }

    private static void assertHealthy(ClusterShell shell, String... names) throws IOException, InterruptedException {
        List<Row> rows = shell.awaitLeader();
        assertThat(rows).extracting(Row::name).containsExactly(names);
        assertThat(rows).extracting(Row::health).containsOnly("ok");
        assertThat(rows).extracting(Row::role).containsOnlyOnce("leader").doesNotContain("learner");
    }

    @Test
    void a_cluster_is_started_resized_repaired_and_stopped() throws Exception {
        requireEtcdctl();
        try (ClusterShell shell = ClusterShell.in(folder)) {
            List<String> blocks = Runbook.cluster("A cluster");
            assertThat(blocks).hasSize(2);
            assertThat(follow(shell, blocks.get(0))).contains("m1 is serving", "m2 is serving", "m3 is serving");
            fill(shell, "m1");
            growAndShrink(shell);
            replaceDeadMember(shell);
            surviveFullDisk(shell);
            follow(shell, blocks.get(1));
            assertThat(shell.status()).extracting(Row::health).containsOnly("stopped");
        }
    }

    private static void growAndShrink(ClusterShell shell) throws IOException, InterruptedException {
        follow(shell, Runbook.cluster("Grow"));
        assertHealthy(shell, "m1", "m2", "m3", "m4", "m5");
        assertFilled(shell, "m4");

        follow(shell, Runbook.cluster("Shrink"));
        assertHealthy(shell, "m1", "m2", "m3");
        assertThat(shell.cluster().resolve("removed/m4.1/data")).isDirectory();
        follow(shell, "bin/pharos cluster remove m4");
    }

    private static void replaceDeadMember(ClusterShell shell) throws IOException, InterruptedException {
        String dead = shell.row("m2").id();
        follow(shell, "bin/pharos cluster kill m2");
        DurableDirectories.remove(shell.cluster().resolve("m2/data"));
        String advice = shell.run("start", "m2").err().replaceFirst("(?s).*lost its data, run ([^.]+).*", "$1");
        assertThat(Runbook.cluster("Replace a dead member")).anyMatch(block -> block.contains("bin/" + advice + "\n"));
        follow(shell, Runbook.cluster("Replace a dead member"));
        assertHealthy(shell, "m1", "m2", "m3");
        assertThat(shell.row("m2").id()).isNotEqualTo(dead);
        assertFilled(shell, "m2");
        assertThat(shell.run("replace", "m2").err()).contains("only a dead member can be replaced");
    }

    private static void surviveFullDisk(ClusterShell shell) throws IOException, InterruptedException {
        // A limit of the file size replaces the full disk: the next segment of the log doesn't fit.
        follow(shell, "bin/pharos cluster stop m2; ulimit -S -f 50000; bin/pharos cluster start m2");
        shell.awaitLeader();
        fillUntilEnded(shell, "m2");
        shell.awaitLeader();
        assertThat(shell.run("status").out()).contains("stopped");
        String missed = "{\"key\":" + text("missed") + ",\"value\":" + text("while m2 was down") + "}";
        shell.ask("m1", "/v3/kv/put", missed);
        follow(shell, Runbook.cluster("Disk full"));
        assertHealthy(shell, "m1", "m2", "m3");
        assertFilled(shell, "m2");
        assertThat(shell.ask("m2", "/v3/kv/range", "{\"key\":" + text("missed") + "}"))
                .contains(text("while m2 was down"));
    }

    private static void fillUntilEnded(ClusterShell shell, String name) throws IOException, InterruptedException {
        String value = text("x".repeat(1_000_000));
        for (int i = 0; !shell.row(name).health().equals("stopped"); i++) {
            assertThat(i).as("puts until the disk is full").isLessThan(500);
            shell.ask("m1", "/v3/kv/put", "{\"key\":" + text("large") + ",\"value\":" + value + "}");
        }
    }

    @Test
    @Tag("nightly")
    @Tag("etcd")
    void move_from_etcd_while_clients_work() throws Exception {
        requireEtcdctl();
        EtcdProcess.requireInstalled();
        try (ClusterShell shell = ClusterShell.in(folder);
                EtcdProcess etcd = EtcdProcess.start(folder)) {
            String put = IntStream.range(0, KEYS)
                    .mapToObj(i -> "etcdctl --endpoints " + etcd.endpoint() + " put key" + i + " value" + i + "\n")
                    .reduce("", String::concat);
            follow(shell, put + "etcdctl --endpoints " + etcd.endpoint() + " put other one");
            EtcdProcess.downgradeForPharos(List.of(etcd.clientUrl()));
            for (String block : Runbook.cluster("Move from etcd while clients work")) {
                follow(shell, block.replace("127.0.0.1:2379", etcd.endpoint()));
            }
            assertHealthy(shell, "m1", "m2", "m3");
            shell.ask("m1", "/v3/lease/grant", "{\"ID\":\"77\",\"TTL\":\"3600\"}");
            assertFilled(shell, "m3");
        }
    }

    @Test
    @Tag("nightly")
    @Tag("etcd")
    void move_back_to_etcd_while_clients_work() throws Exception {
        requireEtcdctl();
        EtcdProcess.requireInstalled();
        Path program = EtcdProcess.program();
        try (ClusterShell shell = ClusterShell.in(folder)) {
            shell.set("PATH", program.getParent() + ":/usr/bin:/bin");
            Prerequisites.appliesOnlyIf(
                    EtcdProcess.isAtLeast36(), "Only etcd 3.6 or later joins a cluster of version 3.6.");
            follow(shell, "bin/pharos cluster start 3");
            fill(shell, "m1");
            // The script retries until the members have been connected for long enough; etcdctl doesn't.
            follow(shell, "bin/pharos cluster add m4; bin/pharos cluster remove m4");
            moveBack(shell);
        }
    }

    private static void moveBack(ClusterShell shell) throws IOException, InterruptedException {
        List<String> blocks = Runbook.cluster("Move back to etcd while clients work");
        assertThat(blocks).hasSize(2);
        String client = "127.0.0.1:" + FreePort.next();
        String start = blocks.get(0)
                .replace("127.0.0.1:2380", "127.0.0.1:" + FreePort.next())
                .replace("127.0.0.1:2379", client);
        follow(shell, start + "echo $! >etcd-pid\n");
        ProcessHandle etcd = ProcessHandle.of(Long.parseLong(
                        Files.readString(shell.root().resolve("etcd-pid")).trim()))
                .orElseThrow();
        try {
            follow(shell, "until etcdctl --endpoints " + client + " get key0; do kill -0 $(cat etcd-pid); done");
            follow(shell, blocks.get(1));
            String all = follow(shell, "etcdctl --endpoints " + client + " get key --prefix");
            assertThat(all.lines()).hasSize(2 * KEYS).contains("key7", "value7");
            assertThat(follow(shell, "etcdctl --endpoints " + client + " lease list"))
                    .contains("4d");
            assertThat(follow(shell, "etcdctl --endpoints " + client + " put after move"))
                    .contains("OK");
        } finally {
            etcd.destroy();
            etcd.onExit().orTimeout(60, TimeUnit.SECONDS).join();
        }
    }
}
