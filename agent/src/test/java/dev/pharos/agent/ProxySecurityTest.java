package dev.pharos.agent;

import static dev.pharos.agent.RawClient.bytes;
import static dev.pharos.agent.RawClient.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pharos.agent.RawClient.WatchStream;
import dev.pharos.client.Client;
import dev.pharos.client.TlsOptions;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.runtime.process.CertificateAuthority;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.wire.internal.tls.PemFiles.Identity;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Callers have their own permissions, whatever the agent and the other callers may do. */
@Timeout(240)
@Tag("long")
final class ProxySecurityTest {
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    Path folder;

    private final CertificateAuthority authority = CertificateAuthority.create("test", DAY);

    /** Starts an agent that may read all of {@code app/}, where alice may read all, and bob his own keys. */
    private TestProxy startWithUsers(LocalCluster cluster, RawClient direct) throws IOException {
        direct.put("app/secret", "1");
        direct.put("app/bob/a", "2");
        direct.addUser("alice", "app/");
        direct.addUser("bob", "app/bob/");
        direct.enableAuth();
        Path password = Files.writeString(folder.resolve("password"), "secret");
        TestProxy proxy =
                TestProxy.start(cluster.endpoint(), "--follow=app/", "--user=root", "--password-file=" + password);
        proxy.awaitMetric("live_views", 1);
        return proxy;
    }

    private LocalCluster startCluster() throws InterruptedException {
        return LocalCluster.start(folder.resolve("data"), "--bcrypt-cost=4");
    }

    @Test
    void a_view_is_only_for_callers_that_may_read_it_and_only_while_they_may() throws Exception {
        try (LocalCluster cluster = startCluster();
                RawClient direct = RawClient.connect(cluster.endpoint());
                TestProxy proxy = startWithUsers(cluster, direct);
                RawClient anonymous = RawClient.connect(proxy.endpoint())) {
            RawClient alice = anonymous.as("alice");
            RawClient bob = anonymous.as("bob");
            assertThat(alice.get("app/secret")).isEqualTo("1");
            assertThat(alice.getSerializable("app/secret")).isEqualTo("1");
            assertThat(proxy.metric("local_reads_total")).isEqualTo(2);

            assertThat(bob.get("app/bob/a")).isEqualTo("2");
            for (RawClient stranger : List.of(bob, anonymous, anonymous.with("token", "forged.1"))) {
                assertThatThrownBy(() -> stranger.get("app/secret")).hasMessageContaining("etcdserver: ");
                assertThatThrownBy(() -> stranger.getSerializable("app/secret")).hasMessageContaining("etcdserver: ");
            }

            direct.as("root").revoke("alice");
            assertThatThrownBy(() -> alice.get("app/secret")).hasMessageContaining("permission denied");
            assertThatThrownBy(() -> alice.getSerializable("app/secret")).hasMessageContaining("permission denied");
        }
    }

    @Test
    void a_view_shows_no_value_that_was_written_after_a_revocation() throws Exception {
        try (LocalCluster cluster = startCluster();
                RawClient direct = RawClient.connect(cluster.endpoint());
                TestProxy proxy = startWithUsers(cluster, direct);
                RawClient anonymous = RawClient.connect(proxy.endpoint())) {
            RawClient root = direct.as("root");
            RawClient localRoot = anonymous.as("root");
            RawClient alice = anonymous.as("alice");
            alice.getSerializable("app/secret");

            root.revoke("alice");
            localRoot.put("app/secret", "2");

            assertThatThrownBy(() -> alice.getSerializable("app/secret")).hasMessageContaining("permission denied");
        }
    }

    @Test
    void an_outage_grants_no_permission() throws Exception {
        try (LocalCluster cluster = startCluster();
                RawClient direct = RawClient.connect(cluster.endpoint());
                TestProxy proxy = startWithUsers(cluster, direct);
                RawClient anonymous = RawClient.connect(proxy.endpoint())) {
            RawClient alice = anonymous.as("alice");
            RawClient bob = anonymous.as("bob");
            alice.getSerializable("app/secret");
            cluster.member(0).stop();

            assertThat(alice.getSerializable("app/secret")).isEqualTo("1");
            assertThatThrownBy(() -> bob.getSerializable("app/secret")).hasMessageStartingWith("UNAVAILABLE");
        }
    }

    @Test
    void a_watch_needs_its_own_permission_and_ends_with_it() throws Exception {
        try (LocalCluster cluster = startCluster();
                RawClient direct = RawClient.connect(cluster.endpoint());
                TestProxy proxy = startWithUsers(cluster, direct);
                RawClient anonymous = RawClient.connect(proxy.endpoint())) {
            RawClient root = direct.as("root");
            WatchStream alice = anonymous.as("alice").watch(prefix("app/"));
            WatchStream bob = anonymous.as("bob").watchStream();
            assertThat(bob.create(prefix("app/")).getCancelReason()).endsWith("etcdserver: permission denied");
            assertThat(anonymous.watchStream().create(prefix("app/")).getCancelReason())
                    .endsWith("user name is empty");
            assertThat(bob.create(prefix("app/bob/")).getCanceled()).isFalse();
            root.putAll(List.of("app/secret", "app/bob/a"), "x");
            assertThat(alice.events(2)).hasSize(2);
            assertThat(bob.events(1)).containsExactly("app/bob/a=x");

            root.revoke("alice");
            root.put("app/bob/a", "y");

            assertThatThrownBy(alice::next).hasMessageStartingWith("UNAVAILABLE");
            assertThat(bob.events(1)).containsExactly("app/bob/a=y");
        }
    }

    @Test
    void a_rejected_renewal_ends_only_the_stream_that_asked_for_it() throws Exception {
        try (LocalCluster cluster = startCluster();
                RawClient direct = RawClient.connect(cluster.endpoint());
                TestProxy proxy = startWithUsers(cluster, direct);
                RawClient anonymous = RawClient.connect(proxy.endpoint())) {
            RawClient alice = anonymous.as("alice");
            RawClient bob = anonymous.as("bob");
            LeaseKeepAliveRequest foreign =
                    LeaseKeepAliveRequest.newBuilder().setID(alice.grant()).build();
            alice.kv()
                    .put(PutRequest.newBuilder()
                            .setKey(bytes("app/held"))
                            .setLease(foreign.getID())
                            .build());
            LeaseKeepAliveRequest own =
                    LeaseKeepAliveRequest.newBuilder().setID(bob.grant()).build();
            var honest = bob.keepAliveStream();
            var greedy = bob.keepAliveStream();

            greedy.send(foreign);
            honest.send(own);

            assertThatThrownBy(greedy::next).hasMessageContaining("permission denied");
            assertThat(honest.next().getTTL()).isPositive();
        }
    }

    private TlsOptions issue(String name) {
        Path certificate = folder.resolve(name + ".crt");
        Path key = folder.resolve(name + ".key");
        Identity identity = authority.issue(name, List.of("127.0.0.1"), DAY);
        CertificateAuthority.write(identity, certificate, key);
        CertificateAuthority.write(authority.identity(), folder.resolve("ca.crt"), folder.resolve("ca.key"));
        if (name.equals("revoked")) {
            authority.writeRevocationList(identity.chain(), folder.resolve("crl"));
        }
        return TlsOptions.defaults()
                .withCaCertificates(folder.resolve("ca.crt"))
                .withCertificate(certificate, key);
    }

    private String file(String flag, String name) {
        return "--" + flag + "=" + folder.resolve(name);
    }

    @Test
    void the_certificate_of_the_agent_is_no_user_for_its_callers() throws Exception {
        ApiClient consul = ApiClient.consul();
        issue("member");
        issue("root");
        String url = "https://127.0.0.1:" + FreePort.next();
        try (LocalCluster cluster = LocalCluster.start(
                        folder.resolve("data"),
                        "--bcrypt-cost=4",
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--client-cert-auth",
                        file("cert-file", "member.crt"),
                        file("key-file", "member.key"),
                        file("trusted-ca-file", "ca.crt"));
                TestProxy proxy = TestProxy.start(
                        url,
                        "--follow=app/",
                        file("cacert", "ca.crt"),
                        file("cert", "root.crt"),
                        file("key", "root.key"));
                RawClient local = RawClient.connect(proxy.endpoint())) {
            local.put("app/a", "1");
            local.enableAuth();
            cluster.member(0).stop();
            proxy.awaitMetric("live_views", 0);
            cluster.member(0).start();
            proxy.awaitMetric("live_views", 1);

            assertThatThrownBy(() -> local.put("app/a", "2")).hasMessageContaining("user name is empty");
            assertThatThrownBy(() -> local.getSerializable("app/a")).hasMessageContaining("user name is empty");
            assertThat(local.as("root").get("app/a")).isEqualTo("1");

            AgentLifecycle agent = TestAgent.in(folder.resolve("agent"))
                    .start(
                            url,
                            consul.flag(),
                            file("cacert", "ca.crt"),
                            file("cert", "root.crt"),
                            file("key", "root.key"));
            try (agent) {
                TestAgent.await(() -> assertThat(
                                consul.as("root:secret").get("kv/app/a?raw").body())
                        .isEqualTo("1"));
                assertThat(consul.get("kv/app/a").status()).isEqualTo(403);
            }
        }
    }

    @Test
    void an_agent_with_a_certificate_opens_the_endpoint_only_on_request() throws Exception {
        issue("agent");
        TestAgent agent = TestAgent.in(folder);
        List<String> flags = List.of(
                "--endpoints=https://127.0.0.1:1",
                "--dns-addr=off",
                "--http-addr=" + agent.httpPort(),
                "--advertise-host=127.0.0.1",
                file("data-dir", "data"),
                file("services-dir", "services.d"),
                file("cert", "agent.crt"),
                file("key", "agent.key"));
        AgentLifecycle parts =
                AgentCommand.parse(flags).<AgentCommand>getCommand().start();
        try (parts) {
            assertThat(agent.call("GET", "/metrics", "").body()).doesNotContain("proxy");
        }
    }

    private static void put(TestProxy proxy, TlsOptions tls) {
        try (Client client = Client.builder()
                .endpoints(List.of("https://" + proxy.endpoint()))
                .tls(tls)
                .build()) {
            client.kv().withTimeout(Duration.ofSeconds(2)).put("a", "1");
        }
    }

    @Test
    void callers_need_a_certificate_that_is_not_revoked() throws Exception {
        issue("agent");
        TlsOptions valid = issue("valid");
        TlsOptions revoked = issue("revoked");
        try (LocalCluster cluster = startCluster();
                TestProxy proxy = TestProxy.start(
                        cluster.endpoint(),
                        file("cert-file", "agent.crt"),
                        file("key-file", "agent.key"),
                        file("trusted-ca-file", "ca.crt"),
                        file("client-crl-file", "crl"));
                RawClient plaintext = RawClient.connect(proxy.endpoint())) {
            assertThatThrownBy(() -> put(proxy, revoked)).isInstanceOf(CallFailedException.class);
            assertThatThrownBy(() -> put(proxy, TlsOptions.defaults().withCaCertificates(folder.resolve("ca.crt"))))
                    .isInstanceOf(CallFailedException.class);
            assertThatThrownBy(() -> plaintext.put("a", "1")).hasMessageStartingWith("UNAVAILABLE");
            assertThat(proxy.metric("calls_total")).isZero();

            TestAgent.await(() -> put(proxy, valid));
        }
    }

    @Test
    void with_tls_options_no_login_is_relayed_to_an_http_endpoint() throws Exception {
        issue("agent");
        assertThatThrownBy(() -> TestProxy.start("https://127.0.0.1:1,http://127.0.0.1:2", file("cacert", "ca.crt"))
                        .close())
                .hasMessageContaining("the credentials of clients would be sent without TLS");
    }

    @Test
    void a_self_signed_certificate_outlasts_a_restart() throws Exception {
        try (LocalCluster cluster = startCluster()) {
            TestProxy.start(cluster.endpoint(), "--auto-tls", file("data-dir", "proxy"))
                    .close();
            Path trusted = Files.copy(folder.resolve("proxy/fixtures/proxy/cert.pem"), folder.resolve("trusted"));
            try (TestProxy proxy = TestProxy.start(cluster.endpoint(), "--auto-tls", file("data-dir", "proxy"))) {
                TestAgent.await(() -> put(proxy, TlsOptions.defaults().withCaCertificates(trusted)));
            }
        }
    }

    private static void awaitEndOfStaleWindow(TestProxy proxy, RawClient writer, RawClient reader) throws Exception {
        long start = System.nanoTime();
        TestAgent.await(
                () -> assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(3)));
        writer.put("app/secret", "new");
        long reads = proxy.metric("local_reads_total");
        TestAgent.await(() -> {
            assertThat(reader.get("app/secret")).isEqualTo("new");
            assertThat(proxy.metric("local_reads_total")).isGreaterThan(reads);
        });
    }

    @Test
    void during_an_outage_a_revoked_user_gets_only_what_it_could_read_before() throws Exception {
        try (LocalCluster cluster = startCluster();
                RawClient direct = RawClient.connect(cluster.endpoint());
                TestProxy proxy = startWithUsers(cluster, direct);
                RawClient anonymous = RawClient.connect(proxy.endpoint())) {
            RawClient alice = anonymous.as("alice");
            alice.getSerializable("app/secret");
            direct.as("root").revoke("alice");
            awaitEndOfStaleWindow(proxy, direct.as("root"), anonymous.as("root"));
            cluster.member(0).stop();

            assertThat(alice.getSerializable("app/bob/a")).isEqualTo("2");
            assertThatThrownBy(() -> alice.getSerializable("app/secret")).hasMessageStartingWith("UNAVAILABLE");
        }
    }

    @Test
    void users_that_are_enabled_after_an_outage_protect_the_view() throws Exception {
        Path password = Files.writeString(folder.resolve("password"), "secret");
        try (LocalCluster cluster = startCluster();
                TestProxy proxy = TestProxy.start(
                        cluster.endpoint(), "--follow=app/", "--user=root", "--password-file=" + password);
                RawClient direct = RawClient.connect(cluster.endpoint());
                RawClient anonymous = RawClient.connect(proxy.endpoint())) {
            proxy.awaitMetric("live_views", 1);
            anonymous.getSerializable("app/secret");
            cluster.member(0).stop();
            anonymous.getSerializable("app/secret");
            cluster.member(0).start();
            TestAgent.await(() -> direct.get("a"));
            direct.enableAuth();
            awaitEndOfStaleWindow(proxy, direct.as("root"), anonymous.as("root"));

            assertThatThrownBy(() -> anonymous.getSerializable("app/secret"))
                    .hasMessageContaining("user name is empty");
        }
    }

    @Test
    void an_agent_says_that_its_user_is_rejected_and_recovers_when_that_is_corrected() throws Exception {
        TestAgent agent = TestAgent.in(folder);
        Path password = Files.writeString(folder.resolve("password"), "secret");
        try (LocalCluster cluster = startCluster();
                RawClient direct = RawClient.connect(cluster.endpoint());
                AgentLifecycle running = new AgentLifecycle()) {
            direct.enableAuth();
            running.own(agent.start(cluster.endpoint(), "--user=agent", "--password-file=" + password));
            TestAgent.await(
                    () -> assertThat(agent.call("GET", "/health", "").body()).contains("authentication failed"));

            direct.as("root").addUser("agent", "discovery");

            TestAgent.await(
                    () -> assertThat(agent.call("GET", "/health", "").body()).isEqualTo("ok\n"));
        }
    }

    @Test
    void an_agent_that_may_not_read_a_followed_prefix_is_not_healthy() throws Exception {
        TestAgent agent = TestAgent.in(folder);
        Path password = Files.writeString(folder.resolve("password"), "secret");
        try (LocalCluster cluster = startCluster();
                RawClient direct = RawClient.connect(cluster.endpoint());
                AgentLifecycle running = new AgentLifecycle()) {
            direct.enableAuth();
            direct.as("root").addUser("agent", "discovery");

            running.own(
                    agent.start(cluster.endpoint(), "--user=agent", "--password-file=" + password, "--follow=config/"));

            TestAgent.await(() -> assertThat(agent.call("GET", "/health", "").body())
                    .contains("rejects reads for --follow", "config/", "permission denied"));
        }
    }

    @Test
    void the_wrong_passwords_of_one_client_do_not_lock_out_another() throws Exception {
        try (LocalCluster cluster = startCluster();
                RawClient direct = RawClient.connect(cluster.endpoint());
                TestProxy proxy = startWithUsers(cluster, direct);
                RawClient attacker = RawClient.connect(proxy.endpoint());
                RawClient honest = RawClient.connect(proxy.endpoint())) {
            var guesses = IntStream.range(0, 300)
                    .mapToObj(i -> AuthGrpc.newFutureStub(attacker.channel())
                            .authenticate(AuthenticateRequest.newBuilder()
                                    .setName("guess" + i)
                                    .setPassword("wrong")
                                    .build()))
                    .toList();
            Await.until(() -> guesses.stream().filter(guess -> guess.isDone()).count() >= 100);

            assertThat(honest.as("alice").get("app/secret")).isEqualTo("1");
            assertThat(honest.as("bob").get("app/bob/a")).isEqualTo("2");
            Await.until(() -> guesses.stream().allMatch(guess -> guess.isDone()));
            // A member throttles an address after a hundred failures.
            assertThat(guesses)
                    .filteredOn(guess -> catchThrowable(guess::get).getMessage().contains("authentication failed"))
                    .hasSizeBetween(1, 99);
        }
    }

    @Test
    void a_login_learns_that_authentication_is_not_enabled() throws Exception {
        try (LocalCluster cluster = startCluster();
                TestProxy proxy = TestProxy.start(cluster.endpoint());
                RawClient client = RawClient.connect(proxy.endpoint())) {
            assertThatThrownBy(() -> client.as("alice")).hasMessageContaining("authentication is not enabled");
        }
    }
}
