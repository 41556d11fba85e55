package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.cluster.ClusterIds;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.kvstore.datadir.RestoredDataDir;
import dev.pharos.raft.storage.LogIdentity;
import dev.pharos.server.api.v2.V2Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.disk.DirectoryTrees;
import dev.pharos.wire.proto.etcdserverpb.SnapshotRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that are started on a restored backup while the others keep their data. */
@Timeout(180)
@Tag("long")
class RestoredMemberTest {
    private static final String[] FAST_ELECTION = {"--heartbeat-interval=50", "--election-timeout=500"};

    @TempDir
    private Path home;

    @Test
    void a_restored_member_that_its_peers_still_know_does_not_start() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("cluster"), 3, FAST_ELECTION)) {
            Path backup = backupBetweenWrites(cluster);
            LocalServer restored = cluster.followers().get(0);
            restore(cluster, restored, backup, "etcd-cluster");

            assertThatThrownBy(restored::start)
                    .hasMessageContaining("restored from a backup")
                    .hasMessageContaining("etcdctl member remove");
            assertClusterIsIntact(cluster);
        }
    }

    @Test
    void a_member_restored_into_another_cluster_does_not_start() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("cluster"), 3, FAST_ELECTION)) {
            Path backup = backupBetweenWrites(cluster);
            LocalServer restored = cluster.followers().get(0);
            restore(cluster, restored, backup, "another");

            assertThatThrownBy(restored::start)
                    .hasMessageContaining("restored from a backup")
                    .hasMessageContaining("another cluster");
            assertClusterIsIntact(cluster);
        }
    }

    @Test
    void a_restored_member_waits_for_its_peers_and_does_not_mix_logs() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("cluster"), 3, FAST_ELECTION)) {
            Path backup = backupBetweenWrites(cluster);
            LocalServer restored = cluster.followers().get(0);
            restore(cluster, restored, backup, "etcd-cluster");
            List<LocalServer> others = cluster.members().stream()
                    .filter(member -> member != restored)
                    .toList();
            others.forEach(LocalServer::stop);

            CompletableFuture<Void> start = startLater(restored);
            CompletableFuture.allOf(startLater(others.get(0)), startLater(others.get(1)))
                    .get();
            assertThatThrownBy(start::get).hasMessageContaining("restored from a backup");
            assertClusterIsIntact(cluster);
        }
    }

    @Test
    void a_cluster_starts_when_all_members_are_restored_from_the_backup() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("cluster"), 3, FAST_ELECTION)) {
            Path backup = backupBetweenWrites(cluster);
            for (LocalServer member : cluster.members()) {
                restore(cluster, member, backup, "etcd-cluster");
            }
            CompletableFuture.allOf(cluster.members().stream()
                            .map(RestoredMemberTest::startLater)
                            .toArray(CompletableFuture[]::new))
                    .get();

            for (LocalServer member : cluster.members()) {
                assertThat(V2Client.at(member.clientUrl())
                                .get("/keys/dir/before")
                                .value())
                        .isEqualTo("1");
            }
            for (LocalServer member : cluster.members()) {
                try (LocalClusterClient client = new LocalClusterClient(member)) {
                    assertThat(client.value("before")).isEqualTo("1");
                    assertThat(client.get("after").getCount()).isZero();
                }
            }
        }
    }

    @Test
    void a_member_with_an_outdated_copy_of_its_data_fails() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("cluster"), 3, FAST_ELECTION)) {
            LocalServer member = cluster.followers().get(0);
            member.stop();
            Path copy = home.resolve("copy");
            DirectoryTrees.copy(member.dataDir(), copy);
            member.start();
            try (LocalClusterClient client = new LocalClusterClient(member)) {
                client.kv().put(put("a", "1"));
                assertThat(client.value("a")).isEqualTo("1");
            }
            member.stop();
            DurableDirectories.remove(member.dataDir());
            DirectoryTrees.copy(copy, member.dataDir());

            Thread starting = new Thread(() -> startUntilInterrupted(member), "start");
            starting.start();
            Await.until("the member reports the failure", () -> member.failure().isPresent());
            starting.interrupt();
            starting.join();
            assertThat(member.failure().orElseThrow())
                    .hasMessageContaining("outdated copy")
                    .hasMessageContaining("etcdctl member remove "
                            + Long.toHexString(founder(member, "etcd-cluster").id()));
        }
    }

    /** Tries to start the member until the thread is interrupted. */
    private static void startUntilInterrupted(LocalServer member) {
        try {
            member.start();
        } catch (InterruptedException | RuntimeException ended) {
            assertThat(member.isRunning()).isFalse();
        }
    }

    /** Returns a backup that contains the key "before" but not "after". */
    private Path backupBetweenWrites(LocalCluster cluster) throws IOException {
        Path backup = home.resolve("backup");
        try (LocalClusterClient client = new LocalClusterClient(cluster.leader());
                OutputStream out = Files.newOutputStream(backup)) {
            client.kv().put(put("before", "1"));
            V2Client.at(cluster.leader().clientUrl())
                    .put("/keys/dir/before", "value=1")
                    .ok();
            client.maintenance()
                    .snapshot(SnapshotRequest.getDefaultInstance())
                    .forEachRemaining(chunk -> write(chunk.getBlob().toByteArray(), out));
            client.kv().put(put("after", "1"));
        }
        return backup;
    }

    private static void write(byte[] chunk, OutputStream out) {
        try {
            out.write(chunk);
        } catch (IOException impossible) {
            throw new java.io.UncheckedIOException(impossible);
        }
    }

    /** Restores a member as {@code etcdutl snapshot restore} does, with the founders of the cluster. */
    private void restore(LocalCluster cluster, LocalServer member, Path backup, String token) throws IOException {
        member.stop();
        DurableDirectories.remove(member.dataDir());
        List<ClusterMember> members = cluster.members().stream()
                .map(each -> founder(each, token))
                .sorted((a, b) -> Long.compareUnsigned(a.id(), b.id()))
                .toList();
        long clusterId =
                ClusterIds.forCluster(members.stream().map(ClusterMember::id).toList());
        LogIdentity identity = new LogIdentity(founder(member, token).id(), clusterId);
        new RestoredDataDir(member.dataDir(), identity, members).make().take(backup);
    }

    private static ClusterMember founder(LocalServer member, String token) {
        List<String> urls = List.of(member.peerUrl());
        return ClusterMember.voter(ClusterIds.forInitialMember(urls, token), urls)
                .withAttributes(member.address().name(), List.of());
    }

    private static CompletableFuture<Void> startLater(LocalServer member) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        member.start();
                    } catch (InterruptedException stop) {
                        throw new IllegalStateException(stop);
                    }
                },
                task -> new Thread(task, "start").start());
    }

    private static void assertClusterIsIntact(LocalCluster cluster) {
        for (LocalServer member : cluster.members()) {
            if (member.isRunning()) {
                try (LocalClusterClient client = new LocalClusterClient(member)) {
                    client.kv().put(put("now", "1"));
                    assertThat(client.value("before") + client.value("after")).isEqualTo("11");
                }
            }
        }
    }
}
