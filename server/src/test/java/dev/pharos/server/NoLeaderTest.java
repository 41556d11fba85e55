package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.server.LocalClusterClient.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.validation.TestRequests;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.v3electionpb.CampaignRequest;
import dev.pharos.wire.proto.v3electionpb.ElectionGrpc;
import dev.pharos.wire.proto.v3electionpb.LeaderRequest;
import dev.pharos.wire.proto.v3electionpb.LeaderResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower that has lost its peers. */
@Tag("long")
class NoLeaderTest {
    private static final String NO_LEADER = "UNAVAILABLE etcdserver: no leader";
    private static final long LEASE = 7;

    @TempDir
    private Path home;

    private LocalCluster cluster;
    private LocalServer follower;
    private LocalClusterClient client;
    private Channel leaderRequired;

    @BeforeEach
    void start() throws Exception {
        cluster = LocalCluster.start(home, 3, "--heartbeat-interval=50", "--election-timeout=500");
        follower = cluster.followers().get(0);
        client = new LocalClusterClient(follower);
        Metadata hasLeader = new Metadata();
        hasLeader.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        leaderRequired =
                ClientInterceptors.intercept(client.channel(), MetadataUtils.newAttachHeadersInterceptor(hasLeader));
        client.lease()
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3600).build());
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private void stopOtherMembers() throws Exception {
        for (LocalServer member : cluster.members()) {
            if (member != follower) {
                member.stop();
            }
        }
        Await.until(
                "the follower notices the loss of the leader",
                () -> follower.server().leader() == 0);
    }

    @Test
    void only_streams_that_require_a_leader_end() throws Exception {
        RecordingStreamObserver<WatchResponse> watching = watch(leaderRequired);
        RecordingStreamObserver<WatchResponse> normalWatch = watch(client.channel());
        RecordingStreamObserver<LeaseKeepAliveResponse> renewals = new RecordingStreamObserver<>();
        LeaseGrpc.newStub(leaderRequired).leaseKeepAlive(renewals).onNext(renewal());
        assertThat(renewals.next().getTTL()).isEqualTo(3600);
        RecordingStreamObserver<LeaderResponse> observing = observe(leaderRequired);

        stopOtherMembers();

        assertThat(watching.end()).isEqualTo(NO_LEADER);
        assertThat(renewals.end()).isEqualTo(NO_LEADER);
        assertThat(observing.end()).isEqualTo(NO_LEADER);
        assertThat(normalWatch.isDone()).isFalse();
        cluster.members().get(0).start();
        cluster.members().get(1).start();
        cluster.members().get(2).start();
        client.kv().put(put("a", "2"));
        assertThat(normalWatch.next().getEvents(0).getKv().getValue().toStringUtf8())
                .isEqualTo("2");
    }

    private static RecordingStreamObserver<WatchResponse> watch(Channel channel) throws InterruptedException {
        RecordingStreamObserver<WatchResponse> watching = new RecordingStreamObserver<>();
        WatchGrpc.newStub(channel)
                .watch(watching)
                .onNext(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
                        .build());
        assertThat(watching.next().getCreated()).isTrue();
        return watching;
    }

    private RecordingStreamObserver<LeaderResponse> observe(Channel channel) throws InterruptedException {
        ByteString election = ByteString.copyFromUtf8("e");
        assertThat(ElectionGrpc.newBlockingStub(client.channel())
                        .campaign(CampaignRequest.newBuilder()
                                .setName(election)
                                .setLease(LEASE)
                                .build())
                        .getLeader()
                        .getLease())
                .isEqualTo(LEASE);
        RecordingStreamObserver<LeaderResponse> observing = new RecordingStreamObserver<>();
        ElectionGrpc.newStub(channel)
                .observe(LeaderRequest.newBuilder().setName(election).build(), observing);
        assertThat(observing.next().hasKv()).isTrue();
        return observing;
    }

    private static LeaseKeepAliveRequest renewal() {
        return LeaseKeepAliveRequest.newBuilder().setID(LEASE).build();
    }

    @Test
    void calls_and_health_checks_report_that_there_is_no_leader() throws Exception {
        stopOtherMembers();
        RecordingStreamObserver<LeaseKeepAliveResponse> renewals = new RecordingStreamObserver<>();
        StreamObserver<LeaseKeepAliveRequest> renewing =
                LeaseGrpc.newStub(client.channel()).leaseKeepAlive(renewals);
        renewing.onNext(renewal());

        assertThat(errorOf(() -> KVGrpc.newBlockingStub(leaderRequired).range(serializable())))
                .isEqualTo(NO_LEADER);
        assertThat(client.kv().range(serializable()).getCount()).isZero();
        assertThat(client.maintenance()
                        .status(StatusRequest.getDefaultInstance())
                        .getErrorsList())
                .containsExactly("etcdserver: no leader");
        assertThat(HttpPage.get(follower, "/health"))
                .isEqualTo(new HttpPage(503, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}\n"));
        assertThat(HttpPage.get(follower, "/health?serializable=true").status()).isEqualTo(200);
        assertThat(HttpPage.get(follower, "/livez")).isEqualTo(new HttpPage(200, "ok\n"));
        assertThat(HttpPage.get(follower, "/readyz/serializable_read").status()).isEqualTo(200);
        assertThat(HttpPage.get(follower, "/readyz/data_corruption").status()).isEqualTo(200);
        assertThat(HttpPage.get(follower, "/readyz/non_learner").status()).isEqualTo(200);
        assertThat(HttpPage.get(follower, "/readyz").body())
                .contains("[-]linearizable_read failed: etcdserver: request timed out\n", "[+]serializable_read ok\n");
        assertThat(HttpPage.sumOfMetric(follower, "etcd_server_has_leader ")).isZero();
        assertThat(HttpPage.sumOfMetric(follower, "etcd_server_read_indexes_failed_total "))
                .isPositive();
        assertThat(HttpPage.sumOfMetric(follower, "etcd_server_slow_read_indexes_total "))
                .isPositive();
        assertThat(renewals.end()).isEqualTo(NO_LEADER);
    }

    private static dev.pharos.wire.proto.etcdserverpb.RangeRequest serializable() {
        return TestRequests.range("a").toBuilder().setSerializable(true).build();
    }
}
