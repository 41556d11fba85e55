package dev.pharos.cli.etcd.v2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.etcd.etcdutl.EtcdutlRun;
import dev.pharos.cli.etcd.v2.V2Cluster.Server;
import dev.pharos.cli.etcd.v2.client.V2JsonObject;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.testkit.etcd.EtcdProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The sequences of the guides for etcd 2 that don't fit into a transcript: live watches, backups, member changes. */
@Tag("long")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class V2GuidesTest {
    @TempDir
    private Path directory;

    private static List<String> readLines(Process process, int count) throws IOException {
        BufferedReader out = process.inputReader(ISO_8859_1);
        List<String> lines = new ArrayList<>();
        while (lines.size() < count) {
            lines.add(out.readLine());
        }
        return lines;
    }

    @ParameterizedTest
    @CsvSource({"OURS, PHAROS", "ORIGINAL, ETCD"})
    void watch_forever_prints_each_change(V2Tool tool, Server server) throws Exception {
        try (V2Cluster cluster = V2Cluster.start(server, directory.resolve("data"))) {
            Process watch = tool.start(V2Tool.environment(cluster), "watch /foo/bar --forever");
            try {
                cluster.awaitWatcher();
                tool.run(cluster, "set /foo/bar 'Hello world'");
                tool.run(cluster, "update /foo/bar 'Hola mundo'");
                tool.run(cluster, "rm /foo/bar");
                assertThat(readLines(watch, 3))
                        .containsExactly("Hello world", "Hola mundo", "PrevNode.Value: Hola mundo");
                if (tool == V2Tool.OURS) {
                    watch.toHandle().destroy();
                    assertThat(watch.waitFor()).isZero();
                }
            } finally {
                watch.destroyForcibly();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"OURS, PHAROS", "ORIGINAL, ETCD"})
    void exec_watch_passes_each_change_to_a_command(V2Tool tool, Server server) throws Exception {
        try (V2Cluster cluster = V2Cluster.start(server, directory.resolve("data"))) {
            Process watch = tool.start(
                    V2Tool.environment(cluster), "exec-watch --recursive /foo -- sh -c \"env | grep ETCD_\"");
            try {
                cluster.awaitWatcher();
                tool.run(cluster, "mkdir /foo/dir");
                assertThat(watch.errorReader(ISO_8859_1).readLine()).isEqualTo("Ignored dir /foo/dir change");
                for (String value : List.of("My configuration stuff", "My new configuration stuff")) {
                    long index = cluster.put("/foo/bar", "value=" + value).storeIndex();
                    assertThat(readLines(watch, 4))
                            .containsExactlyInAnyOrder(
                                    "ETCD_WATCH_ACTION=set",
                                    "ETCD_WATCH_VALUE=" + value,
                                    "ETCD_WATCH_MODIFIED_INDEX=" + index,
                                    "ETCD_WATCH_KEY=/foo/bar");
                }
            } finally {
                watch.destroyForcibly();
            }
        }
    }

    @Test
    void a_backup_of_a_pharos_that_is_being_written_to_has_all_that_was_acknowledged_before() throws Exception {
        Path data = directory.resolve("data");
        Path copy = directory.resolve("backup");
        AtomicInteger acknowledged = new AtomicInteger();
        int before;
        try (V2Cluster cluster = V2Cluster.start(Server.PHAROS, data)) {
            V2Tool.OURS.run(cluster, "set /count 0");
            CompletableFuture<ProgramResult> backup = new CompletableFuture<>();
            CompletableFuture<Void> writer =
                    CompletableFuture.runAsync(() -> countUntil(backup, cluster, acknowledged));
            before = acknowledged.get();
            backup.complete(V2Tool.OURS.run(cluster, "backup --data-dir " + data + " --backup-dir " + copy));
            writer.get();
            assertThat(backup.get()).isEqualTo(new ProgramResult(0, "", ""));
        }
        try (V2Cluster cluster = V2Cluster.start(Server.PHAROS, copy, "--force-new-cluster")) {
            String count =
                    V2Tool.OURS.run(cluster, "--no-sync get /count").out().strip();
            assertThat(Integer.parseInt(count)).isBetween(before, acknowledged.get());
        }
    }

    private static void countUntil(CompletableFuture<?> end, V2Cluster cluster, AtomicInteger acknowledged) {
        try {
            while (!end.isDone()) {
                assertThat(V2Tool.OURS
                                .run(cluster, "set /count " + (acknowledged.get() + 1))
                                .status())
                        .isZero();
                acknowledged.incrementAndGet();
            }
        } catch (InterruptedException interruption) {
            throw new AssertionError(interruption);
        }
    }

    @Test
    void a_backup_of_etcd_needs_a_stopped_member() throws Exception {
        Server server = Server.ETCD;
        Path data = directory.resolve("data");
        Path copy = directory.resolve("backup");
        String backup = "backup --data-dir " + data + " --backup-dir " + copy;
        try (V2Cluster cluster = V2Cluster.start(server, data)) {
            V2Tool.OURS.run(cluster, "set /message Hello");
            ProgramResult rejected = V2Tool.OURS.run(cluster, backup);
            assertThat(rejected.status()).isEqualTo(1);
            assertThat(rejected.err()).containsPattern("stop (the|etcd)");
            // etcd records that an entry is committed together with the next one, and this test kills it.
            V2Tool.OURS.run(cluster, "set /later 1");
        }
        assertThat(V2Tool.OURS.run(Map.of("ETCDCTL_API", "2"), backup, "")).isEqualTo(new ProgramResult(0, "", ""));
        try (V2Cluster cluster = V2Cluster.start(server, copy, "--force-new-cluster")) {
            assertThat(V2Tool.OURS.run(cluster, "--no-sync get /message").out()).isEqualTo("Hello\n");
        }
    }

    @Test
    void a_snapshot_of_a_running_pharos_is_restored_with_the_v2_keys() throws Exception {
        Path file = directory.resolve("backup.db");
        Path restored = directory.resolve("restored");
        try (V2Cluster cluster = V2Cluster.start(Server.PHAROS, directory.resolve("data"))) {
            V2Tool.OURS.run(cluster, "set /message Hello");
            V2Tool.OURS.run(Map.of("ETCDCTL_ENDPOINTS", cluster.url()), "snapshot save " + file, "");
        }
        assertThat(EtcdutlRun.of("snapshot", "restore", file.toString(), "--data-dir=" + restored)
                        .status())
                .isZero();
        try (V2Cluster cluster = V2Cluster.start(Server.PHAROS, restored)) {
            assertThat(V2Tool.OURS.run(cluster, "--no-sync get /message").out()).isEqualTo("Hello\n");
        }
    }

    @ParameterizedTest
    @EnumSource
    void members_are_listed_added_updated_and_removed(Server server) throws Exception {
        try (V2Cluster cluster = V2Cluster.startPair(server, directory)) {
            changeMembers(V2Tool.OURS, cluster);
            if (server == Server.ETCD) {
                changeMembers(V2Tool.ORIGINAL, cluster);
            }
        }
    }

    private static void changeMembers(V2Tool tool, V2Cluster cluster) throws InterruptedException {
        List<String> listed = new ArrayList<>();
        List<String> healthy = new ArrayList<>();
        for (V2JsonObject member : cluster.client().members()) {
            String url = member.strings("clientURLs").get(0);
            listed.add(member.string("id") + ": name=" + member.string("name") + " peerURLs="
                    + member.strings("peerURLs").get(0) + " clientURLs=" + url + " isLeader=");
            healthy.add("member " + member.string("id") + " is healthy: got healthy result from " + url);
        }
        String list = tool.run(cluster, "member list").out();
        assertThat(list).containsOnlyOnce("isLeader=true");
        assertThat(list.replaceAll("(true|false)\n", "\n").lines()).containsExactlyElementsOf(listed);
        assertThat(tool.run(cluster, "cluster-health"))
                .isEqualTo(new ProgramResult(0, String.join("\n", healthy) + "\ncluster is healthy\n", ""));

        String peerUrl = EtcdProcess.freeUrl();
        String added = tool.run(cluster, "member add infra3 " + peerUrl).out();
        assertThat(added).contains("infra3=" + peerUrl, "m0=http", "m1=http").matches("""
                Added member named infra3 with ID [0-9a-f]+ to cluster

                ETCD_NAME="infra3"
                ETCD_INITIAL_CLUSTER="[^",]+,[^",]+,[^",]+"
                ETCD_INITIAL_CLUSTER_STATE="existing"
                """);
        String id = added.split(" ", -1)[6];
        // The original asks a random member, which may not have applied the last change yet.
        String pinned = "--no-sync ";
        ProgramResult duplicate = tool.run(cluster, pinned + "member add infra4 " + peerUrl);
        assertThat(duplicate.status()).isEqualTo(1);
        assertThat(duplicate.err()).endsWith(" exists\n");
        ProgramResult degraded = tool.run(cluster, "cluster-health");
        assertThat(degraded.status()).isEqualTo(5);
        assertThat(degraded.out())
                .contains("member " + id + " is unreachable: no available published client urls\n")
                .endsWith("cluster is degraded\n");

        String newUrl = EtcdProcess.freeUrl();
        assertThat(tool.run(cluster, pinned + "member update " + id + " " + newUrl))
                .isEqualTo(new ProgramResult(0, "Updated member with ID " + id + " in cluster\n", ""));
        assertThat(tool.run(cluster, pinned + "member list").out())
                .contains(id + "[unstarted]: peerURLs=" + newUrl + "\n");
        assertThat(tool.run(cluster, pinned + "member remove " + id))
                .isEqualTo(new ProgramResult(0, "Removed member " + id + " from cluster\n", ""));
    }
}
