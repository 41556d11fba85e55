package dev.pharos.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.server.cluster.peer.PeerClient.PeerHashRequest;
import dev.pharos.server.cluster.peer.PeerClient.PeerHashResponse;
import dev.pharos.server.cluster.peer.PeerClient.PeerRejectedException;
import dev.pharos.server.cluster.peer.PeerClient.PeerUnreachableException;
import dev.pharos.server.cluster.peer.PeerClient.RemoteCluster;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.network.tls.TestTls;
import dev.pharos.wire.proto.etcdserverpb.HashKVRequest;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.MaintenanceGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP API between members, with a single member that is its own leader. */
class PeerApiTest {
    @TempDir
    private static Path folder;

    private static LocalCluster cluster;
    private static PeerClient client;
    private static ManagedChannel channel;
    private static RemoteCluster view;
    private static ClusterMember self;

    @BeforeAll
    static void start() throws Exception {
        cluster = LocalCluster.start(folder);
        client = new PeerClient(Duration.ofSeconds(10), TestTls.withoutFiles());
        channel = ManagedChannelBuilder.forTarget(cluster.endpoint())
                .usePlaintext()
                .build();
        view = client.members(List.of("http://127.0.0.1:1", cluster.peerUrl())).get();
        self = view.members().get(0);
    }

    @AfterAll
    static void stop() {
        channel.shutdownNow();
        client.close();
        cluster.close();
    }

    @Test
    void a_member_returns_its_cluster_and_its_version() throws Exception {
        assertThat(view.members()).hasSize(1);
        assertThat(self.id()).isEqualTo(cluster.server().memberId());
        assertThat(self.name()).isEqualTo("default");
        assertThat(client.version(self).get()).startsWith("3.6.");
    }

    @Test
    void a_lease_is_renewed_and_its_ttl_returned() throws Exception {
        long id = LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(100).build())
                .getID();

        assertThat(client.renew(self, id).get().getTTL()).isEqualTo(100);
        assertThat(client.renewAll(self, List.of(4711L, id)).get()).containsExactly(0L, 100L);
        var response = client.timeToLive(self, question(id)).get();
        assertThat(response.getGrantedTTL()).isEqualTo(100);
        assertThat(response.getTTL()).isBetween(90L, 100L);
    }

    @Test
    void an_unknown_lease_is_not_found() {
        assertRejected(404, "lease not found", client.renew(self, 4711));
        assertRejected(404, "lease not found", client.timeToLive(self, question(4711)));
    }

    @Test
    void peers_and_clients_get_the_same_hash() throws Exception {
        HashKVResponse clients = MaintenanceGrpc.newBlockingStub(channel).hashKV(HashKVRequest.getDefaultInstance());
        PeerHashResponse peers =
                client.hashKv(self, question(view.clusterId(), 0)).get();

        assertThat(peers.hash()).isEqualTo(Integer.toUnsignedLong(clients.getHash()));
        assertThat(peers.compactRevision()).isEqualTo(clients.getCompactRevision());
        assertRejected(412, "cluster ID mismatch", client.hashKv(self, question(1, 0)));
        assertRejected(
                400,
                "mvcc: required revision is a future revision",
                client.hashKv(self, question(view.clusterId(), 1000)));
    }

    @Test
    void only_a_learner_can_be_promoted() {
        assertRejected(404, "membership: ID not found", client.promote(self, 99, ""));
        assertRejected(412, "membership: can only promote a learner member", client.promote(self, self.id(), ""));
    }

    @Test
    void an_unreachable_member_is_an_error() {
        ClusterMember unreachable = ClusterMember.voter(1, List.of("http://127.0.0.1:1", "no address"));
        assertThatThrownBy(() -> client.version(unreachable).get())
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOf(PeerUnreachableException.class)
                .hasMessageContaining("http://127.0.0.1:1");
    }

    private static PeerHashRequest question(long clusterId, long revision) {
        return new PeerHashRequest(clusterId, revision, Duration.ofSeconds(10));
    }

    private static LeaseTimeToLiveRequest question(long lease) {
        return LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    }

    private static void assertRejected(int status, String text, CompletableFuture<?> asked) {
        assertThatThrownBy(asked::get).cause().isInstanceOfSatisfying(PeerRejectedException.class, rejection -> {
            assertThat(rejection.status()).isEqualTo(status);
            assertThat(rejection.text()).isEqualTo(text);
        });
    }
}
