package dev.pharos.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.cluster.InitialCluster;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.server.config.CompactionOptions.Retention;
import dev.pharos.server.config.FeatureGates.FeatureGate;
import dev.pharos.server.config.SecurityOptions.TokenOptions;
import dev.pharos.server.config.ServerOptions.BootstrapOptions.ClusterState;
import dev.pharos.server.config.ServerOptions.RaftTiming;
import dev.pharos.server.config.ServerOptions.ServiceOptions;
import dev.pharos.server.observation.log.LogLevel;
import dev.pharos.server.observation.log.LogOptions.LogFormat;
import dev.pharos.server.observation.log.LogOptions.LogRotation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServerOptionsFactoryTest {
    @Test
    void without_arguments_all_options_have_their_defaults() {
        ConfigResult.Options result = TestConfigReader.accepted(Map.of());
        ServerOptions options = result.options();
        assertThat(options.member().name()).isEqualTo("default");
        assertThat(options.member().dataDir()).hasToString("default.etcd");
        assertThat(DataDir.at(options.member().dataDir(), options.member().walDir()).log())
                .endsWithRaw(Path.of("default.etcd/member/wal"));
        assertThat(options.bootstrap().initialCluster()).isEqualTo("default=http://localhost:2380");
        assertThat(options.bootstrap().state()).isEqualTo(ClusterState.NEW);
        assertThat(options.raft())
                .isEqualTo(new RaftTiming(
                        Duration.ofMillis(100),
                        Duration.ofSeconds(1),
                        true,
                        true,
                        10000,
                        5000,
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(5)));
        assertThat(options.storage().quotaBytes()).hasValue(2147483648L);
        assertThat(options.storage().maxLogFiles()).isEqualTo(5);
        assertThat(TestConfigReader.options("--max-wals=0").storage().maxLogFiles())
                .isEqualTo(Integer.MAX_VALUE);
        assertThat(options.storage().compaction())
                .isEqualTo(new CompactionOptions(
                        new Retention.SpaceBased(Duration.ofMinutes(1)), true, 1000, Duration.ofMillis(10)));
        assertThat(options.service().watchProgressInterval()).hasMinutes(10);
        assertThat(options.service().limits())
                .isEqualTo(new ServiceOptions.RequestLimits(128, 1572864, 4294967295L, Integer.MAX_VALUE));
        assertThat(options.gates().enabled())
                .containsExactlyInAnyOrder(
                        FeatureGate.TXN_MODE_WRITE_WITH_SHARED_BUFFER, FeatureGate.FAST_LEASE_KEEP_ALIVE);
        assertThat(TestConfigReader.messages(result.notices())).contains("'data-dir' was empty; using default");
    }

    @Test
    void the_default_cluster_follows_from_name_and_peer_urls() {
        assertThat(TestConfigReader.options("--name=a").bootstrap().initialCluster())
                .isEqualTo("a=http://localhost:2380");
        assertThat(TestConfigReader.options("--name=a", "--initial-advertise-peer-urls=http://h:2,http://g:1")
                        .bootstrap()
                        .initialCluster())
                .isEqualTo("a=http://g:1,a=http://h:2");
        assertThat(TestConfigReader.options("--discovery-srv=x").bootstrap().initialCluster())
                .isEmpty();
    }

    @Test
    void a_port_offset_shifts_the_default_ports_and_the_name() {
        ServerOptions options = TestConfigReader.options("--port-offset=10");
        MemberUrls urls = options.member().urls();
        assertThat(options.member().name()).isEqualTo("default-10");
        assertThat(options.member().dataDir()).hasToString("default-10.etcd");
        assertThat(urls.listenClient()).hasToString("[http://localhost:2389]").isEqualTo(urls.advertiseClient());
        assertThat(urls.listenPeer()).hasToString("[http://localhost:2390]").isEqualTo(urls.advertisePeer());
        assertThat(options.bootstrap().initialCluster()).isEqualTo("default-10=http://localhost:2390");
    }

    @Test
    void a_port_offset_does_not_change_explicit_options() {
        ServerOptions options = TestConfigReader.options(
                "--port-offset=10", "--name=b", "--listen-peer-urls=http://127.0.0.1:7", "--data-dir=d");
        assertThat(options.member().name()).isEqualTo("b");
        assertThat(options.member().dataDir()).hasToString("d");
        assertThat(options.member().urls().listenClient()).hasToString("[http://localhost:2389]");
        assertThat(options.member().urls().listenPeer()).hasToString("[http://127.0.0.1:7]");
    }

    @Test
    void a_member_that_listens_on_all_interfaces_advertises_the_machine_address() {
        ServerOptions options = TestConfigReader.options("--name=a", "--listen-peer-urls=http://0.0.0.0:12380");
        assertThat(options.member().urls().advertisePeer())
                .extracting(ServerUrl::toString)
                .containsExactly("http://10.1.2.3:12380");
        assertThat(options.bootstrap().initialCluster()).isEqualTo("a=http://10.1.2.3:12380");
    }

    @Test
    void urls_are_sorted_without_duplicates() {
        assertThat(TestConfigReader.options("--advertise-client-urls=http://b:1, http://a:1,http://b:1")
                        .member()
                        .urls()
                        .advertiseClient())
                .extracting(ServerUrl::toString)
                .containsExactly("http://a:1", "http://b:1");
    }

    @Test
    void a_quota_of_zero_is_two_gibibytes_and_a_negative_one_is_none() {
        assertThat(TestConfigReader.options("--quota-backend-bytes=-1")
                        .storage()
                        .quotaBytes())
                .isEmpty();
        assertThat(TestConfigReader.options("--quota-backend-bytes=123")
                        .storage()
                        .quotaBytes())
                .hasValue(123);
        assertThat(TestConfigReader.messages(TestConfigReader.accepted(Map.of(), "--quota-backend-bytes=9000000000")
                        .notices()))
                .contains("quota exceeds the maximum value");
    }

    @Test
    void retention_depends_on_its_mode() {
        assertThat(retention("--auto-compaction-retention=1")).isEqualTo(new Retention.Period(Duration.ofHours(1)));
        assertThat(retention("--auto-compaction-retention=5m")).isEqualTo(new Retention.Period(Duration.ofMinutes(5)));
        assertThat(retention("--auto-compaction-mode=revision", "--auto-compaction-retention=100"))
                .isEqualTo(new Retention.Revisions(100));
        assertThat(retention("--auto-compaction-retention=0")).isEqualTo(new Retention.Everything());
        assertThat(retention("--auto-compaction-min-retention=5m"))
                .isEqualTo(new Retention.SpaceBased(Duration.ofMinutes(5)));
    }

    private static Retention retention(String... arguments) {
        return TestConfigReader.options(arguments).storage().compaction().retention();
    }

    @Test
    void numbers_and_durations_are_written_as_in_go() {
        assertThat(TestConfigReader.options("--max-txn-ops=0x10")
                        .service()
                        .limits()
                        .maxTxnOps())
                .isEqualTo(16);
        assertThat(TestConfigReader.options("--max-txn-ops=1_000")
                        .service()
                        .limits()
                        .maxTxnOps())
                .isEqualTo(1000);
        assertThat(DurationOption.parse("-1.5h")).isEqualTo(Duration.ofMinutes(-90));
        assertThat(DurationOption.parse("1h30m0.5s")).isEqualTo(Duration.ofMillis(5_400_500));
        assertThat(DurationOption.parse("0")).isZero();
        assertThat(DurationOption.parse("+10us")).isEqualTo(Duration.ofNanos(10_000));
    }

    @Test
    void feature_gates_are_set_one_by_one_or_in_groups() {
        FeatureGates gates = TestConfigReader.options(
                        "--feature-gates=AllAlpha=true,CompactHashCheck=false,AllBeta=false")
                .gates();
        assertThat(gates.isEnabled(FeatureGate.LEASE_CHECKPOINT)).isTrue();
        assertThat(gates.isEnabled(FeatureGate.COMPACT_HASH_CHECK)).isFalse();
        assertThat(gates.isEnabled(FeatureGate.FAST_LEASE_KEEP_ALIVE)).isFalse();
    }

    @Test
    void log_flags_set_the_log_options() {
        var log = TestConfigReader.options(
                        "--log-level=WARN",
                        "--log-format=console",
                        "--log-outputs=stderr,/tmp/a.log",
                        "--enable-log-rotation",
                        "--log-rotation-config-json={\"maxsize\": 7, \"maxage\": 2, \"localtime\": true}")
                .diagnostics()
                .log();
        assertThat(log.level()).isEqualTo(LogLevel.WARN);
        assertThat(log.format()).isEqualTo(LogFormat.CONSOLE);
        assertThat(log.outputs()).containsExactly("stderr", "/tmp/a.log");
        assertThat(log.rotation()).contains(new LogRotation(7, 2, 0, true));
    }

    @Test
    void values_out_of_range_are_corrected_with_a_warning() {
        ConfigResult.Options result = TestConfigReader.accepted(
                Map.of(),
                "--raft-read-timeout=1s",
                "--bcrypt-cost=99",
                "--watch-progress-notify-interval=1ms",
                "--max-request-bytes=20000000");
        assertThat(result.options().raft().peerReadTimeout()).hasSeconds(5);
        assertThat(result.options().security().auth().bcryptCost()).isEqualTo(10);
        assertThat(result.options().service().watchProgressInterval()).hasMillis(100);
        assertThat(TestConfigReader.messages(result.notices()))
                .contains(
                        "raft-read-timeout increased to minimum value: 5s",
                        "use default bcrypt cost instead of the invalid given cost",
                        "exceeded recommended request limit");
    }

    @Test
    void an_auth_token_has_a_kind_and_settings() {
        TokenOptions token = TestConfigReader.options("--auth-token=jwt,sign-method=RS256,pub-key=a,ttl=10m")
                .security()
                .auth()
                .token();
        assertThat(token)
                .isEqualTo(new TokenOptions("jwt", Map.of("sign-method", "RS256", "pub-key", "a", "ttl", "10m")));
    }

    @Test
    void the_initial_cluster_must_match_the_member() throws InterruptedException {
        InitialCluster cluster = InitialCluster.parse("a=http://x:1,b=http://y:1,a=http://w:1");
        assertThat(cluster.members()).containsOnlyKeys("a", "b");
        assertThat(contradiction(cluster, "c", "http://z:1"))
                .isEqualTo(cluster.findMismatch("c"))
                .contains("couldn't find local name \"c\" in the initial cluster configuration");
        assertThat(cluster.findMismatch("b")).isEmpty();
        assertThat(contradiction(cluster, "b", "http://z:1"))
                .contains("--initial-cluster has b=http://y:1 but missing from --initial-advertise-peer-urls=http://z:1"
                        + " ([http://z:1] is not [http://y:1])");
        assertThat(contradiction(cluster, "b", "http://y:1,http://z:1"))
                .contains("--initial-advertise-peer-urls has http://z:1 but missing from"
                        + " --initial-cluster=b=http://y:1,b=http://z:1");
        assertThat(contradiction(cluster, "a", "http://x:1,http://w:1")).isEmpty();
        assertThat(cluster.findMismatch("b", ServerUrl.parseList("http://z:1"), (first, second) -> Optional.empty()))
                .isEmpty();
    }

    private static Optional<String> contradiction(InitialCluster cluster, String name, String advertised)
            throws InterruptedException {
        return cluster.findMismatch(
                name,
                ServerUrl.parseList(advertised),
                (first, second) -> first.equals(second) ? Optional.empty() : Optional.of(first + " is not " + second));
    }
}
