package dev.pharos.server.embedded;

import static dev.pharos.kvstore.validation.TestRequests.delete;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.server.LocalClusterClient;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.HashKVRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalClusterTest {
    @TempDir
    private Path home;

    @Test
    void acknowledged_writes_survive_restarts() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home);
                LocalClusterClient client = new LocalClusterClient(cluster)) {
            client.lease()
                    .leaseGrant(LeaseGrantRequest.newBuilder()
                            .setID(77)
                            .setTTL(3600)
                            .build());
            client.kv().put(put("a", "1", 77));
            client.kv().put(put("b", "1"));
            client.maintenance()
                    .alarm(AlarmRequest.newBuilder()
                            .setAction(AlarmAction.ACTIVATE)
                            .setAlarm(AlarmType.NOSPACE)
                            .setMemberID(9)
                            .build());
        }
        int hash;
        try (LocalCluster cluster = LocalCluster.start(home);
                LocalClusterClient client = new LocalClusterClient(cluster)) {
            assertThat(client.value("a")).isEqualTo("1");
            assertThat(LocalClusterClient.errorOf(() -> client.kv().put(put("c", "1"))))
                    .contains("database space exceeded");
            client.kv().deleteRange(delete("b"));
            hash = client.maintenance()
                    .hashKV(HashKVRequest.getDefaultInstance())
                    .getHash();
        }
        try (LocalCluster cluster = LocalCluster.start(home);
                LocalClusterClient client = new LocalClusterClient(cluster)) {
            assertThat(client.get("b").getCount()).isZero();
            assertThat(client.get("a").getHeader().getRevision()).isEqualTo(4);
            assertThat(client.maintenance()
                            .hashKV(HashKVRequest.getDefaultInstance())
                            .getHash())
                    .isEqualTo(hash);
            LeaseTimeToLiveResponse lease = client.lease()
                    .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                            .setID(77)
                            .setKeys(true)
                            .build());
            assertThat(lease.getGrantedTTL()).isEqualTo(3600);
            assertThat(lease.getTTL()).isPositive();
            assertThat(lease.getKeysList()).containsExactly(put("a", "").getKey());
        }
    }

    @Test
    void a_member_keeps_its_ids_and_publishes_its_new_client_url() throws Exception {
        MemberListResponse before;
        try (LocalCluster cluster = LocalCluster.start(home)) {
            before = members(cluster);
        }
        try (LocalCluster cluster = LocalCluster.start(home)) {
            MemberListResponse after = members(cluster);

            assertThat(after.getHeader().getClusterId())
                    .isEqualTo(before.getHeader().getClusterId());
            assertThat(after.getHeader().getRevision()).isZero();
            assertThat(after.getMembersList()).singleElement().satisfies(member -> {
                assertThat(member.getID()).isEqualTo(before.getMembers(0).getID());
                assertThat(member.getName()).isEqualTo("default");
                assertThat(member.getClientURLsList()).containsExactly(cluster.clientUrl());
                assertThat(member.getPeerURLsList())
                        .isEqualTo(before.getMembers(0).getPeerURLsList());
            });
        }
    }

    private static MemberListResponse members(LocalCluster cluster) {
        try (LocalClusterClient client = new LocalClusterClient(cluster)) {
            return ClusterGrpc.newBlockingStub(client.channel())
                    .memberList(
                            MemberListRequest.newBuilder().setLinearizable(true).build());
        }
    }

    @Test
    void a_start_after_a_failed_start_succeeds() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "http://127.0.0.1:" + taken.getLocalPort();
            assertThatThrownBy(() -> LocalCluster.start(
                            home, "--listen-client-urls=" + address, "--advertise-client-urls=" + address))
                    .isInstanceOf(RuntimeException.class);
        }
        try (LocalCluster cluster = LocalCluster.start(home);
                LocalClusterClient client = new LocalClusterClient(cluster)) {
            client.kv().put(put("a", "1"));
            assertThat(client.value("a")).isEqualTo("1");
        }
    }

    @Test
    void ports_can_be_shared_with_socket_reuse_port() throws Exception {
        try (ServerSocketChannel other = ServerSocketChannel.open()) {
            Prerequisites.appliesOnlyIf(
                    other.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT),
                    "This platform cannot share ports.");
            other.setOption(StandardSocketOptions.SO_REUSEPORT, true);
            other.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String address = "http://127.0.0.1:" + other.socket().getLocalPort();
            String[] flags = {"--listen-client-urls=" + address, "--advertise-client-urls=" + address};
            assertThatThrownBy(() -> LocalCluster.start(home, flags)).hasMessageContaining("address already in use");
            try (LocalCluster cluster = LocalCluster.start(home, flags[0], flags[1], "--socket-reuse-port")) {
                assertThat(cluster.server().clientPort())
                        .isEqualTo(other.socket().getLocalPort());
            }
        }
    }

    @Test
    void the_peer_url_serves_the_member_list() throws Exception {
        int port;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = socket.getLocalPort();
        }
        try (LocalCluster cluster = LocalCluster.start(home, "--listen-peer-urls=http://127.0.0.1:" + port)) {
            HttpClient http = HttpClient.newHttpClient();
            var members = http.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/members"))
                            .build(),
                    BodyHandlers.ofString());
            var other = http.send(
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/range"))
                            .build(),
                    BodyHandlers.ofString());

            assertThat(members.statusCode()).isEqualTo(200);
            assertThat(members.headers().firstValue("X-Etcd-Cluster-ID")).isPresent();
            assertThat(members.body())
                    .startsWith("[{\"id\":"
                            + Long.toUnsignedString(cluster.server().memberId()) + ",\"peerURLs\":[\"http://")
                    .endsWith("]\n");
            assertThat(other.statusCode()).isEqualTo(404);
        }
    }

    @Test
    void closing_twice_is_allowed() throws Exception {
        LocalCluster cluster = LocalCluster.start(home);
        cluster.close();
        cluster.close();

        assertThat(cluster.endpoint()).startsWith("127.0.0.1:");
    }
}
