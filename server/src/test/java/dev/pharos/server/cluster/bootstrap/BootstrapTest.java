package dev.pharos.server.cluster.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.pharos.kvstore.cluster.ClusterIds;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.storage.LogIdentity;
import dev.pharos.server.cluster.bootstrap.Bootstrap.BootstrapSources;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.config.ConfigReader;
import dev.pharos.server.config.ConfigResult;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.network.tls.TestTls;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.internal.SrvResolver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BootstrapTest {
    private static final long CLUSTER = 0xabcL;
    private static final String OWN = "http://127.0.0.1:1";

    private final PeerClient client = new PeerClient(Duration.ofSeconds(10), TestTls.withoutFiles());
    private HttpServer peer;
    private String peerUrl;
    private volatile List<ClusterMember> knownMembers = List.of();
    private volatile String clusterVersion = "3.6.0";

    @BeforeEach
    void start() throws IOException {
        peer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        peer.createContext("/members", exchange -> {
            String body = knownMembers.stream().map(MemberJson::write).collect(Collectors.joining(",", "[", "]"));
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("X-Etcd-Cluster-ID", Long.toHexString(CLUSTER));
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        peer.createContext("/version", exchange -> {
            byte[] bytes = ("{\"etcdserver\":\"3.7.0\",\"etcdcluster\":\"" + clusterVersion + "\"}")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        peer.start();
        peerUrl = "http://127.0.0.1:" + peer.getAddress().getPort();
    }

    @AfterEach
    void stop() {
        peer.stop(0);
        client.close();
    }

    @Test
    void founders_create_the_same_entries_and_ids() throws InterruptedException {
        String cluster = "c=http://c:1,a=" + OWN + ",b=http://b:1,b=http://b:2";
        Bootstrap first = bootstrap("a", OWN, cluster, "new");
        Bootstrap second = bootstrap("b", "http://b:1,http://b:2", cluster, "new");

        assertThat(first.founders()).isEqualTo(second.founders()).hasSize(3);
        assertThat(ids(first)).isSortedAccordingTo(Long::compareUnsigned);
        assertThat(first.identity().clusterId())
                .isEqualTo(second.identity().clusterId())
                .isEqualTo(ClusterIds.forCluster(ids(first)));
        assertThat(first.identity().memberId()).isEqualTo(ClusterIds.forInitialMember(List.of(OWN), "etcd-cluster"));
        assertThat(second.identity().memberId())
                .isEqualTo(ClusterIds.forInitialMember(List.of("http://b:1", "http://b:2"), "etcd-cluster"));
        assertThat(first.peers())
                .extracting(ClusterMember::id)
                .hasSize(2)
                .doesNotContain(first.identity().memberId());
    }

    @Test
    void a_founder_that_lost_its_disk_can_not_bootstrap_again() {
        String cluster = "a=" + OWN + ",b=" + peerUrl;
        long own = ClusterIds.forInitialMember(List.of(OWN), "etcd-cluster");
        knownMembers = List.of(
                new ClusterMember(own, "a", List.of(OWN), List.of("http://client:1"), ClusterMember.Kind.VOTER));

        assertThatThrownBy(() -> bootstrap("a", OWN, cluster, "new"))
                .isInstanceOf(ServerStartException.class)
                .hasMessage("member " + Long.toHexString(own) + " has already been bootstrapped");
    }

    @Test
    void a_founder_whose_peers_have_not_seen_it_yet_may_start() throws InterruptedException {
        String cluster = "a=" + OWN + ",b=" + peerUrl;
        knownMembers =
                List.of(ClusterMember.voter(ClusterIds.forInitialMember(List.of(OWN), "etcd-cluster"), List.of(OWN)));

        assertThat(bootstrap("a", OWN, cluster, "new").founders()).hasSize(2);
    }

    /** Its log proves that it is the same member, so it doesn't matter what the others know. */
    @Test
    void a_founder_interrupted_before_its_first_entries_proposes_them_again() throws InterruptedException {
        Bootstrap first = bootstrap("a", OWN, "a=" + OWN + ",b=http://b:1", "new");
        Bootstrap again = again(first.identity(), "a=" + OWN + ",b=http://b:1", "new");

        assertThat(again.identity()).isEqualTo(first.identity());
        assertThat(again.founders()).isEqualTo(first.founders());
        assertThat(again.isRestart()).isTrue();
        assertThat(first.isRestart()).isFalse();
    }

    @Test
    void an_existing_log_overrides_the_initial_cluster_options() throws InterruptedException {
        LogIdentity knownMembers = bootstrap("a", OWN, "a=" + OWN, "new").identity();

        for (String cluster : List.of("a=" + OWN + ",b=http://b:1", "c=http://c:1", "broken")) {
            Bootstrap again = again(knownMembers, cluster, "new");
            assertThat(again.identity()).isEqualTo(knownMembers);
            assertThat(again.founders()).isEmpty();
        }
        assertThat(again(knownMembers, "a=" + OWN, "existing").founders()).isEmpty();
    }

    @Test
    void a_member_that_knows_its_cluster_asks_no_peers() throws InterruptedException {
        Bootstrap knownMembers = bootstrap("a", OWN, "a=" + OWN, "new");
        Bootstrap restarted = new Bootstrap(knownMembers.identity(), List.of(), List.of());
        ClusterState applied = new ClusterState(Map.of(1L, ClusterMember.voter(1, List.of(OWN))), Set.of(), "");

        assertThat(restarted.resumed(applied, options("a", OWN, "a=" + OWN, "new"), sources()))
                .isSameAs(restarted);
        assertThat(knownMembers.resumed(ClusterState.EMPTY, options("a", OWN, "a=" + OWN, "new"), sources()))
                .isSameAs(knownMembers);
    }

    @Test
    void an_interrupted_join_asks_again_for_the_peers() throws InterruptedException {
        knownMembers = List.of(
                ClusterMember.voter(5, List.of(peerUrl)).withAttributes("b", List.of()),
                ClusterMember.voter(6, List.of(OWN)));
        Bootstrap joining = bootstrap("a", OWN, "a=" + OWN + ",b=" + peerUrl, "existing");

        Bootstrap again = again(joining.identity(), "a=" + OWN + ",b=" + peerUrl, "existing");
        assertThat(again.identity()).isEqualTo(joining.identity());
        assertThat(again.peers()).extracting(ClusterMember::id).containsExactly(5L);
        assertThat(again.founders()).isEmpty();
    }

    @Test
    void an_interrupted_join_continues_without_peers_if_none_knows_the_member() throws InterruptedException {
        knownMembers = List.of(ClusterMember.voter(5, List.of(peerUrl)), ClusterMember.voter(6, List.of(OWN)));
        String cluster = "a=" + OWN + ",b=" + peerUrl;

        assertThat(again(new LogIdentity(6, CLUSTER + 1), cluster, "existing").peers())
                .isEmpty();
        assertThat(again(new LogIdentity(7, CLUSTER), cluster, "existing").peers())
                .isEmpty();
        assertThat(again(new LogIdentity(6, CLUSTER), "a=" + OWN + ",b=http://127.0.0.1:1", "existing")
                        .peers())
                .isEmpty();
        assertThat(again(new LogIdentity(6, CLUSTER), "broken", "existing").peers())
                .isEmpty();
    }

    @Test
    void a_joining_member_may_use_other_host_names_than_its_peers() throws InterruptedException {
        String byName = peerUrl.replace("127.0.0.1", "localhost");
        knownMembers = List.of(
                ClusterMember.voter(5, List.of(byName)).withAttributes("b", List.of()),
                ClusterMember.voter(6, List.of("http://a.example.org:1")));

        assertThat(bootstrap("a", OWN, "a=" + OWN + ",b=" + peerUrl, "existing")
                        .identity()
                        .memberId())
                .isEqualTo(6);
    }

    /** The initial cluster determines the member, not the advertised URL. */
    @Test
    void a_joining_member_may_advertise_another_url() throws InterruptedException {
        knownMembers = List.of(
                ClusterMember.voter(5, List.of(peerUrl)).withAttributes("b", List.of()),
                ClusterMember.voter(6, List.of(OWN)));

        assertThat(bootstrap("a", "http://127.0.0.1:9", "a=" + OWN + ",b=" + peerUrl, "existing")
                        .identity()
                        .memberId())
                .isEqualTo(6);
    }

    @Test
    void a_founder_may_advertise_a_host_name_that_resolves_to_the_listed_address() throws InterruptedException {
        Bootstrap founding = bootstrap("a", "http://a.example.org:1", "a=" + OWN + ",b=http://b:1", "new");
        assertThat(founding.identity().memberId()).isEqualTo(ClusterIds.forInitialMember(List.of(OWN), "etcd-cluster"));

        assertThatThrownBy(() -> bootstrap("a", "http://nowhere:1", "a=" + OWN, "new"))
                .isInstanceOf(ServerStartException.class)
                .hasMessage("--initial-cluster has a=" + OWN + " but missing from"
                        + " --initial-advertise-peer-urls=http://nowhere:1"
                        + " (failed to resolve \"http://nowhere:1\" (lookup nowhere: no such host))");
    }

    @Test
    void a_joining_member_gets_its_id_from_the_cluster() throws InterruptedException {
        knownMembers = List.of(
                ClusterMember.voter(5, List.of(peerUrl)).withAttributes("b", List.of()),
                ClusterMember.voter(6, List.of(OWN)));
        Bootstrap joining = bootstrap("a", OWN, "a=" + OWN + ",b=" + peerUrl, "existing");

        assertThat(joining.identity().memberId()).isEqualTo(6);
        assertThat(joining.identity().clusterId()).isEqualTo(CLUSTER);
        assertThat(joining.founders()).isEmpty();
        assertThat(joining.peers()).extracting(ClusterMember::id).containsExactly(5L);
    }

    @Test
    void a_joining_member_must_support_the_cluster_version() throws InterruptedException {
        knownMembers = List.of(
                ClusterMember.voter(5, List.of(peerUrl)).withAttributes("b", List.of()),
                ClusterMember.voter(6, List.of(OWN)));
        for (String unknown : List.of("3.7.0", "2.3.0", "not_decided")) {
            clusterVersion = unknown;
            assertThatThrownBy(() -> bootstrap("a", OWN, "a=" + OWN + ",b=" + peerUrl, "existing"))
                    .isInstanceOf(ServerStartException.class)
                    .hasMessageStartingWith("incompatible with current running cluster: ");
        }
        clusterVersion = "3.4.0";
        assertThat(bootstrap("a", OWN, "a=" + OWN + ",b=" + peerUrl, "existing")
                        .identity()
                        .memberId())
                .isEqualTo(6);
    }

    @Test
    void a_joining_member_must_have_been_added() {
        knownMembers = List.of(ClusterMember.voter(-5, List.of(peerUrl)).withAttributes("b", List.of("http://c:1")));
        assertThatThrownBy(() -> bootstrap("a", OWN, "a=" + OWN + ",b=" + peerUrl, "existing"))
                .isInstanceOf(ServerStartException.class)
                .hasMessage("error validating peerURLs {ClusterID:abc Members:[&{ID:fffffffffffffffb"
                        + " RaftAttributes:{PeerURLs:[" + peerUrl + "] IsLearner:false}"
                        + " Attributes:{Name:b ClientURLs:[http://c:1]}}] RemovedMemberIDs:[]}:"
                        + " member count is unequal");

        knownMembers = List.of(
                ClusterMember.voter(5, List.of(peerUrl)), ClusterMember.voter(6, List.of("http://elsewhere:1")));
        assertThatThrownBy(() -> bootstrap("a", OWN, "a=" + OWN + ",b=" + peerUrl, "existing"))
                .isInstanceOf(ServerStartException.class)
                .hasMessageEndingWith("PeerURLs: no match found for existing member (6, [http://elsewhere:1]), last"
                        + " resolver error (failed to resolve \"http://elsewhere:1\""
                        + " (lookup elsewhere: no such host))");
    }

    @Test
    void a_joining_member_needs_a_reachable_peer() {
        String nobody = "http://127.0.0.1:1";
        assertThatThrownBy(() -> bootstrap("a", peerUrl, "a=" + peerUrl + ",b=" + nobody, "existing"))
                .isInstanceOf(ServerStartException.class)
                .hasMessageStartingWith(
                        "cannot fetch cluster info from peer urls: could not retrieve cluster information from the"
                                + " given URLs: no response from [" + nobody);
    }

    private Bootstrap bootstrap(String name, String own, String cluster, String state) throws InterruptedException {
        return Bootstrap.withoutLog(options(name, own, cluster, state), sources());
    }

    private Bootstrap again(LogIdentity identity, String cluster, String state) throws InterruptedException {
        return new Bootstrap(identity, List.of(), List.of())
                .resumed(ClusterState.EMPTY, options("a", OWN, cluster, state), sources());
    }

    private BootstrapSources sources() {
        return new BootstrapSources(
                client, SrvResolver.of(""), BootstrapTest::lookup, Duration.ZERO, ServerLog.silent());
    }

    /** In this test, all hosts resolve to the loopback address. */
    private static InetAddress lookup(String host) throws UnknownHostException {
        if (host.endsWith(".example.org") || Set.of("localhost", "127.0.0.1").contains(host)) {
            return InetAddress.getByAddress(host, new byte[] {127, 0, 0, 1});
        }
        throw new UnknownHostException(host);
    }

    private static ServerOptions options(String name, String own, String cluster, String state) {
        List<String> flags = List.of(
                "--name=" + name,
                "--listen-peer-urls=http://127.0.0.1:0",
                "--initial-advertise-peer-urls=" + own,
                "--initial-cluster=" + cluster,
                "--initial-cluster-state=" + state);
        ConfigResult read = ConfigReader.read(flags, Map.of());
        assertThat(read).isInstanceOf(ConfigResult.Options.class);
        return ((ConfigResult.Options) read).options();
    }

    private static List<Long> ids(Bootstrap bootstrap) {
        List<Long> ids = new ArrayList<>();
        for (MembershipChange founder : bootstrap.founders()) {
            ids.add(founder.steps().get(0).member());
        }
        return ids;
    }
}
