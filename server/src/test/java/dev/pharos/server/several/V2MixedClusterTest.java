package dev.pharos.server.several;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.api.v2.V2Client;
import dev.pharos.server.api.v2.V2Client.Reply;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.several.ClusterProcessMember.Program;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Prerequisites;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the v2 tree in clusters of Pharos and a real etcd. {@code -Dpharos.etcd=PROGRAM} selects the release. */
@Timeout(240)
@Tag("long")
@Tag("etcd")
class V2MixedClusterTest {
    private static final String[] FLAGS = {
        "--strict-reconfig-check=false", "--heartbeat-interval=50", "--election-timeout=500"
    };
    private static final String TREE = "/keys/?recursive=true&sorted=true&quorum=true";

    private ProcessCluster cluster;

    @BeforeEach
    void open(@TempDir(factory = MemoryFolder.class) Path folder) {
        EtcdProcess.requireInstalled();
        cluster = new ProcessCluster(folder);
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private ClusterProcessMember ours() {
        return cluster.make(Program.PHAROS, plain -> plain.forgetful().withFlags(FLAGS));
    }

    private ClusterProcessMember etcdWithV2() {
        return cluster.make(
                Program.ETCD, plain -> plain.withFlags(FLAGS).withFlags("--enable-v2", "--snapshot-count=5"));
    }

    private static V2Client v2(ClusterProcessMember member) {
        return V2Client.at(member.clientUrl());
    }

    @Test
    void the_tree_its_history_and_its_users_come_from_etcd_in_a_snapshot_and_go_back_in_one() {
        Prerequisites.appliesOnlyIf(!EtcdProcess.isAtLeast36(), "This etcd has no v2 API.");
        ClusterProcessMember etcd = etcdWithV2();
        cluster.found(List.of(etcd));
        long firstIndex = fill(v2(etcd));
        // etcd keeps 5000 entries from before its snapshot, but only in memory.
        etcd.process().terminate();
        etcd.restart();

        ClusterProcessMember ours = cluster.join(etcd, ours());
        ours.process().awaitOutput("applied snapshot");
        assertSameState(firstIndex);
        writeAndExpireThroughAll();
        cluster.moveLeader(ours);
        long unused = PutBurst.through(ours, 300, 10);
        cluster.join(ours, etcdWithV2());
        ours.process().awaitOutput("sent database snapshot");
        assertSameState(firstIndex);
        cluster.remove(ours, etcd);
        writeAndExpireThroughAll();
        assertSameState(firstIndex);
    }

    /** Writes more than 4 MB, and returns the index of the first write. */
    private static long fill(V2Client etcd) {
        long first = etcd.put("/keys/dir/sub/key", "value=%C3%A4%3C%22&ttl=5000")
                .ok()
                .index();
        etcd.put("/keys/dir/sub/key", "refresh=true&ttl=6000&prevExist=true").ok();
        etcd.put("/keys/dir/_hidden", "value=h").ok();
        etcd.put("/keys/dir/empty", "dir=true&ttl=7000").ok();
        etcd.put("/keys/gone/key", "value=").ok();
        etcd.delete("/keys/gone?recursive=true").ok();
        for (int i = 0; i < 3; i++) {
            etcd.call("POST", "/keys/queue", "value=" + "v".repeat(900_000)).ok();
        }
        etcd.put("/auth/users/root", "{'user':'root','password':'secret'}").ok();
        etcd.put("/auth/enable", "").ok();
        return first;
    }

    private void writeAndExpireThroughAll() {
        for (ClusterProcessMember member : cluster.members()) {
            Await.until(
                    "a write",
                    () -> v2(member)
                                    .call("POST", "/keys/log", "value=" + member)
                                    .status()
                            == 201);
            v2(member).put("/keys/short", "ttl=0").ok();
            Await.until(
                    "the expiry",
                    () -> v2(member).get("/keys/short?quorum=true").status() == 404);
        }
    }

    private void assertSameState(long firstIndex) {
        List<String> paths = List.of(
                TREE,
                "/keys/dir/_hidden",
                "/keys/dir?wait=true&recursive=true&waitIndex=" + firstIndex,
                "/keys/dir/sub/key?wait=true&waitIndex=1",
                "/keys/gone/key?wait=true&waitIndex=" + (firstIndex + 5),
                "/auth/users");
        for (String path : paths) {
            assertThat(cluster.members().stream()
                            .map(member ->
                                    v2(member).as("root", "secret").get(path).ok())
                            .map(V2MixedClusterTest::comparable)
                            .distinct())
                    .as(path)
                    .hasSize(1);
        }
    }

    private static String comparable(Reply reply) {
        return reply.headers().allValues("X-Etcd-Index")
                + reply.body().replaceAll("\"ttl\":\\d+", "ttl").replace("v".repeat(900_000), "long");
    }

    @Test
    void writes_are_rejected_while_a_member_of_etcd_36_is_in_the_cluster() {
        Prerequisites.appliesOnlyIf(EtcdProcess.isAtLeast36(), "etcd before 3.6 applies v2 writes.");
        ClusterProcessMember etcd = cluster.make(Program.ETCD, FLAGS);
        cluster.foundForPharos(List.of(etcd));
        ClusterProcessMember ours = cluster.join(etcd, ours());

        assertThat(v2(ours).put("/keys/k", "value=v").body()).contains("v2 writes are rejected while member");

        cluster.moveLeader(ours);
        cluster.remove(ours, etcd);
        v2(ours).put("/keys/k", "value=v").ok();
    }
}
