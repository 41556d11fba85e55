package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.server.LocalClusterClient.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.validation.TestRequests;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc.ClusterBlockingStub;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests every metric that only changes in a cluster with several members. */
@Tag("long")
class ClusterMetricsTest {
    @TempDir
    private Path home;

    @Test
    void metrics_show_traffic_between_members() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        home, 3, "--heartbeat-interval=50", "--election-timeout=500", "--warning-apply-duration=1ns");
                LocalClusterClient client = new LocalClusterClient(cluster.leader())) {
            client.kv().put(put("a", "1"));
            for (LocalServer member : cluster.members()) {
                for (String metric : List.of(
                        "etcd_network_peer_sent_bytes_total{",
                        "etcd_network_peer_received_bytes_total{",
                        "etcd_network_peer_round_trip_time_seconds_count{",
                        "etcd_server_leader_changes_seen_total ",
                        "etcd_server_proposals_committed_total ",
                        "etcd_server_proposals_applied_total ",
                        "etcd_server_slow_apply_total ",
                        "etcd_cluster_version{cluster_version=\"3.6\"} ",
                        "etcd_server_has_leader ")) {
                    Await.until(metric, () -> HttpPage.sumOfMetric(member, metric) > 0);
                }
                assertThat(HttpPage.sumOfMetric(member, "etcd_network_known_peers{"))
                        .isEqualTo(3);
                Await.until("all are connected", () -> HttpPage.sumOfMetric(member, "etcd_network_active_peers{") == 2);
                assertThat(HttpPage.sumOfMetric(member, "etcd_server_is_leader "))
                        .isEqualTo(member == cluster.leader() ? 1 : 0);
                assertThat(HttpPage.sumOfMetric(member, "etcd_server_is_learner "))
                        .isZero();
                assertThat(HttpPage.get(member, "/version").body()).contains("\"etcdcluster\":\"3.6.0\"");
            }
        }
    }

    @Test
    void metrics_show_the_loss_of_a_leader() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home, 3, "--heartbeat-interval=50", "--election-timeout=500")) {
            LocalServer oldLeader = cluster.leader();
            LocalServer follower = cluster.followers().get(0);
            double changes = HttpPage.sumOfMetric(follower, "etcd_server_leader_changes_seen_total ");
            oldLeader.stop();

            Await.until(
                    "there is a new leader",
                    () -> HttpPage.sumOfMetric(follower, "etcd_server_leader_changes_seen_total ") > changes);
            Await.until(
                    "the connection is reported as lost",
                    () -> HttpPage.sumOfMetric(follower, "etcd_network_disconnected_peers_total{") > 0);
            Await.until(
                    "one connection is left", () -> HttpPage.sumOfMetric(follower, "etcd_network_active_peers{") == 1);
            LocalServer leader = cluster.leader();
            Await.until(
                    "messages to the stopped member fail",
                    () -> HttpPage.sumOfMetric(leader, "etcd_network_peer_sent_failures_total{") > 0);
        }
    }

    @Test
    void metrics_show_learners_and_their_promotions() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("first"));
                LocalClusterClient client = new LocalClusterClient(cluster)) {
            LocalServer learner = cluster.newMember(home.resolve("second"));
            ClusterBlockingStub members = ClusterGrpc.newBlockingStub(client.channel());
            long id = members.memberAdd(MemberAddRequest.newBuilder()
                            .addPeerURLs(learner.peerUrl())
                            .setIsLearner(true)
                            .build())
                    .getMember()
                    .getID();
            MemberPromoteRequest promotion =
                    MemberPromoteRequest.newBuilder().setID(id).build();
            assertThat(errorOf(() -> members.memberPromote(promotion))).contains("in sync with leader");
            learner.start();

            assertThat(HttpPage.sumOfMetric(learner, "etcd_server_is_learner ")).isEqualTo(1);
            assertThat(HttpPage.get(learner, "/readyz").body())
                    .contains("[-]non_learner failed: not supported for learner");
            assertThat(HttpPage.get(learner, "/readyz?exclude=non_learner").status())
                    .isEqualTo(200);
            assertThat(HttpPage.get(learner, "/health").status()).isEqualTo(200);
            try (LocalClusterClient learnerClient = new LocalClusterClient(learner)) {
                assertThat(errorOf(() -> learnerClient.kv().put(put("a", "1")))).contains("not supported for learner");
                assertThat(errorOf(() -> learnerClient.kv().range(TestRequests.range("a"))))
                        .contains("not supported for learner");
            }
            LocalServer leader = cluster.member(0);
            assertThat(HttpPage.sumOfMetric(
                            leader,
                            "etcd_server_learner_promote_failures{Reason=\"etcdserver: can only promote a learner"
                                    + " member which is in sync with leader\"} "))
                    .isEqualTo(1);
            Await.until(
                    "the learner is promoted",
                    () -> errorOf(() -> members.memberPromote(promotion)).equals("no error"));
            assertThat(HttpPage.sumOfMetric(leader, "etcd_server_learner_promote_successes "))
                    .isEqualTo(1);
            Await.until("the member is a voter", () -> HttpPage.sumOfMetric(learner, "etcd_server_is_learner ") == 0);
            assertThat(HttpPage.get(learner, "/readyz").status()).isEqualTo(200);
        }
    }
}
