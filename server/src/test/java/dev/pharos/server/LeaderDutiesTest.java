package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.delete;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.server.LocalClusterClient.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import dev.pharos.wire.proto.etcdserverpb.HashKVRequest;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseCheckpoint;
import dev.pharos.wire.proto.etcdserverpb.LeaseCheckpointRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the leader does for the whole cluster: alarms, auto-compaction and lease expiry. */
@Tag("long")
class LeaderDutiesTest {
    private static final String FULL = "etcdserver: mvcc: database space exceeded";
    private static final int ELECTION_MILLIS = 500;
    private static final String[] FAST_ELECTION = {"--heartbeat-interval=50", "--election-timeout=" + ELECTION_MILLIS};

    @TempDir
    private Path home;

    @Test
    void a_full_member_makes_the_cluster_reject_writes_until_the_alarm_is_disarmed() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home, 3, FAST_ELECTION)) {
            LocalServer full = cluster.followers().get(0);
            full.stop();
            full.start("--quota-backend-bytes=1");
            long id = full.server().memberId();
            LocalServer leader = cluster.leader();
            try (LocalClusterClient fullClient = new LocalClusterClient(full);
                    LocalClusterClient leaderClient = new LocalClusterClient(leader)) {
                leaderClient.kv().put(put("a", "1"));
                assertThat(errorOf(() -> fullClient.kv().put(put("a", "2")))).contains(FULL);
                assertThat(alarms(leaderClient, AlarmAction.GET, 0))
                        .containsExactly(AlarmMember.newBuilder()
                                .setMemberID(id)
                                .setAlarm(AlarmType.NOSPACE)
                                .build());
                for (LocalServer member : cluster.members()) {
                    try (LocalClusterClient client = new LocalClusterClient(member)) {
                        assertThat(errorOf(() -> client.kv().put(put("a", "3"))))
                                .contains(FULL);
                        assertThat(errorOf(() -> client.lease()
                                        .leaseGrant(LeaseGrantRequest.newBuilder()
                                                .setTTL(60)
                                                .build())))
                                .contains(FULL);
                        assertThat(client.kv().deleteRange(delete("nothing")).getDeleted())
                                .isZero();
                        assertThat(client.value("a")).isEqualTo("1");
                    }
                    assertThat(HttpPage.get(member, "/health").body()).contains("ALARM NOSPACE");
                    assertThat(HttpPage.get(member, "/health?exclude=NOSPACE").status())
                            .isEqualTo(200);
                    assertThat(HttpPage.get(member, "/readyz").status()).isEqualTo(200);
                }

                assertThat(alarms(fullClient, AlarmAction.DEACTIVATE, id)).hasSize(1);
                leaderClient.kv().put(put("a", "4"));
                assertThat(fullClient.value("a")).isEqualTo("4");
                assertThat(errorOf(() -> fullClient.kv().put(put("a", "5")))).contains(FULL);
                assertThat(alarms(leaderClient, AlarmAction.GET, 0)).hasSize(1);
            }
        }
    }

    private static List<AlarmMember> alarms(LocalClusterClient client, AlarmAction action, long member) {
        AlarmType type = action == AlarmAction.GET ? AlarmType.NONE : AlarmType.NOSPACE;
        return client.maintenance()
                .alarm(AlarmRequest.newBuilder()
                        .setAction(action)
                        .setAlarm(type)
                        .setMemberID(member)
                        .build())
                .getAlarmsList();
    }

    @Test
    void a_new_leader_continues_auto_compaction() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                home,
                3,
                FAST_ELECTION[0],
                FAST_ELECTION[1],
                "--auto-compaction-mode=periodic",
                "--auto-compaction-retention=1s")) {
            writeAndAwaitCompaction(cluster);
            cluster.leader().stop();
            writeAndAwaitCompaction(cluster);
        }
    }

    private static void writeAndAwaitCompaction(LocalCluster cluster) throws Exception {
        try (LocalClusterClient client = new LocalClusterClient(cluster.leader())) {
            client.kv().put(put("a", "1"));
            long written = client.kv().put(put("a", "2")).getHeader().getRevision();
            Await.until("the compaction", () -> compactRevision(client) == written);
        }
    }

    private static long compactRevision(LocalClusterClient client) {
        return client.maintenance().hashKV(HashKVRequest.getDefaultInstance()).getCompactRevision();
    }

    @Test
    void a_leader_change_extends_leases_and_they_still_expire() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home, 3, FAST_ELECTION);
                LocalClusterClient client = new LocalClusterClient(cluster.leader())) {
            client.lease()
                    .leaseGrant(
                            LeaseGrantRequest.newBuilder().setID(1).setTTL(1000).build());
            client.lease()
                    .leaseGrant(
                            LeaseGrantRequest.newBuilder().setID(2).setTTL(3).build());
            client.kv().put(put("a", "1", 2));
            Await.until("a second passes", () -> timeToLive(client, 1).getTTL() < 999);
            LocalServer next = cluster.followers().get(0);
            client.maintenance()
                    .moveLeader(MoveLeaderRequest.newBuilder()
                            .setTargetID(next.server().memberId())
                            .build());

            assertThat(cluster.leader()).isSameAs(next);
            Await.until(
                    "the new leader manages the leases",
                    () -> timeToLive(client, 1).getTTL() >= 999);
            for (LocalServer member : cluster.members()) {
                try (LocalClusterClient anyClient = new LocalClusterClient(member)) {
                    assertThat(timeToLive(anyClient, 1).getTTL()).isBetween(900L, 1001L);
                    assertThat(timeToLive(anyClient, 1).getGrantedTTL()).isEqualTo(1000);
                }
            }
            Await.until("the lease expires", () -> client.get("a").getCount() == 0);
            assertThat(timeToLive(client, 2).getTTL()).isEqualTo(-1);
        }
    }

    @Test
    void a_lease_checkpoint_survives_a_leader_change_and_a_restart() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        home, 3, FAST_ELECTION[0], FAST_ELECTION[1], "--feature-gates=LeaseCheckpoint=true");
                LocalClusterClient client = new LocalClusterClient(cluster.leader())) {
            client.lease()
                    .leaseGrant(
                            LeaseGrantRequest.newBuilder().setID(1).setTTL(1000).build());
            cluster.leader()
                    .server()
                    .member()
                    .proposer()
                    .propose(InternalRaftRequest.newBuilder()
                            .setLeaseCheckpoint(LeaseCheckpointRequest.newBuilder()
                                    .addCheckpoints(LeaseCheckpoint.newBuilder()
                                            .setID(1)
                                            .setRemainingTTL(500))))
                    .get(60, TimeUnit.SECONDS);
            LocalServer next = cluster.followers().get(0);
            next.stop();
            next.start();
            client.maintenance()
                    .moveLeader(MoveLeaderRequest.newBuilder()
                            .setTargetID(next.server().memberId())
                            .build());

            assertThat(cluster.leader()).isSameAs(next);
            Await.until(
                    "the new leader manages the leases",
                    () -> timeToLive(client, 1).getTTL() <= 501);
            assertThat(timeToLive(client, 1).getTTL()).isGreaterThan(400);
            assertThat(timeToLive(client, 1).getGrantedTTL()).isEqualTo(1000);
        }
    }

    private static LeaseTimeToLiveResponse timeToLive(LocalClusterClient client, long lease) {
        return client.lease()
                .leaseTimeToLive(
                        LeaseTimeToLiveRequest.newBuilder().setID(lease).build());
    }
}
