package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("core")
class ThreeMemberClusterTest {
    @TempDir
    private Path home;

    @Test
    void acknowledged_writes_reach_all_members_even_after_downtime() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home, 3, "--heartbeat-interval=50", "--election-timeout=500")) {
            LocalServer stopped = cluster.followers().get(0);
            stopped.stop();
            LocalServer running = cluster.followers().get(0);
            try (LocalClusterClient client = new LocalClusterClient(running)) {
                client.kv().put(put("a", "1"));
            }
            stopped.start();
            for (LocalServer member : cluster.members()) {
                try (LocalClusterClient client = new LocalClusterClient(member)) {
                    assertThat(client.value("a")).isEqualTo("1");
                }
            }
        }
    }

    @Test
    void the_cluster_survives_the_loss_of_its_leader() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home, 3, "--heartbeat-interval=50", "--election-timeout=500")) {
            LocalServer oldLeader = cluster.leader();
            oldLeader.stop();
            assertThat(cluster.leader()).isNotSameAs(oldLeader);
            try (LocalClusterClient client =
                    new LocalClusterClient(cluster.followers().get(0))) {
                client.kv().put(put("a", "1"));
                assertThat(client.value("a")).isEqualTo("1");
            }
            assertThatThrownBy(oldLeader::server).isInstanceOf(IllegalStateException.class);
        }
    }

    /** A member that found a leader when it started takes the leases over in another way than a founder does. */
    @Test
    void a_lease_expires_under_a_leader_that_joined_a_running_cluster() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home, 3, "--heartbeat-interval=50", "--election-timeout=500")) {
            LocalServer founder = cluster.leader();
            for (LocalServer follower : cluster.followers()) {
                follower.stop();
                follower.start();
            }
            try (LocalClusterClient client = new LocalClusterClient(founder)) {
                client.lease()
                        .leaseGrant(LeaseGrantRequest.newBuilder()
                                .setID(7)
                                .setTTL(3)
                                .build());
                client.kv().put(put("leased", "1", 7));
            }

            founder.stop();

            try (LocalClusterClient client = new LocalClusterClient(cluster.leader())) {
                Await.until("the lease expires", () -> client.get("leased").getCount() == 0);
            }
        }
    }

    @Test
    void a_failed_start_of_one_member_stops_all_members() throws Exception {
        assertThatThrownBy(
                        () -> LocalCluster.start(home, 3, "--listen-client-urls=http://127.0.0.1:1,http://8.8.8.8:9"))
                .isInstanceOf(RuntimeException.class);
        for (String member : List.of("m0", "m1", "m2")) {
            DataDir folder = DataDir.at(home.resolve(member), Optional.empty());
            try (DiskLock lock = folder.lock(Duration.ZERO, BackendOptions.defaults())) {
                assertThat(lock).isNotNull();
            }
        }
    }
}
