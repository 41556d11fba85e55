package dev.pharos.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.chaos.TestServerProcess;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a member's log says about the trust between members. */
@Timeout(180)
@Tag("long")
class PeerTrustTest {
    private static final String OPEN_PORT = "the peer port does not require a certificate";

    @TempDir
    private Path folder;

    private static void awaitWarning(TestServerProcess server, String... texts) {
        Await.until(
                "the log has " + texts[0],
                () -> server.tail().stream()
                        .anyMatch(line ->
                                line.contains("\"warn\"") && Stream.of(texts).allMatch(line::contains)));
    }

    @Test
    void a_member_with_users_warns_of_a_peer_port_that_needs_no_certificate() throws Exception {
        ServerSettings settings = ServerSettings.in(folder).withFlags("--bcrypt-cost=4");
        try (TestServerProcess server = TestServerProcess.start(settings);
                Connection connection =
                        Connection.to("127.0.0.1:" + settings.ports().client())) {
            assertThat(server.tail()).noneMatch(line -> line.contains(OPEN_PORT));
            UserClient.anonymous(connection).enableAuth();
            awaitWarning(server, OPEN_PORT);
        }
        try (TestServerProcess restarted = TestServerProcess.start(settings)) {
            awaitWarning(restarted, OPEN_PORT);
        }
    }

    @Test
    void a_member_names_the_peer_that_rejects_it() throws Exception {
        TestPki pki = new TestPki(folder.resolve("pki"));
        ServerSettings settings = ServerSettings.in(folder);
        String own = "https://127.0.0.1:" + settings.ports().peer();
        try (LocalCluster peer = LocalCluster.start(folder.resolve("peer"), pki.flags("--peer-cert-allowed-cn=other"));
                TestServerProcess rejected = TestServerProcess.launch(settings.withFlags(pki.flags(
                        "--listen-peer-urls=" + own,
                        "--initial-advertise-peer-urls=" + own,
                        "--initial-cluster=one=" + own + ",two=" + peer.peerUrl())))) {
            awaitWarning(rejected, "a peer rejected the TLS handshake", peer.peerUrl());
        }
    }
}
