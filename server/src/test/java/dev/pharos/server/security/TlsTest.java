package dev.pharos.server.security;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.pharos.runtime.process.CertificateAuthority;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.config.ConfigReader;
import dev.pharos.server.config.ConfigResult;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.network.tls.MemberTls;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.ServerMetrics;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.tls.TestCertificate;
import dev.pharos.wire.internal.tls.PemFiles;
import dev.pharos.wire.internal.tls.PemFiles.Identity;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tries each TLS flag on each kind of port. */
@Timeout(120)
class TlsTest {
    private enum Port {
        GRPC,
        HTTP,
        METRICS,
        PEER
    }

    private static final Port[] CLIENT_PORTS = {Port.GRPC, Port.HTTP, Port.METRICS};

    @TempDir
    private Path folder;

    private final Map<Port, Integer> ports = new EnumMap<>(Port.class);
    private TestPki pki;
    private LocalCluster cluster;
    private Consumer<SSLSocket> clientSettings = socket -> {};

    @BeforeEach
    void createCertificates() {
        pki = new TestPki(folder.resolve("pki"));
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private void start(String... more) throws InterruptedException {
        ports.put(Port.HTTP, FreePort.next());
        ports.put(Port.METRICS, FreePort.next());
        List<String> flags = new ArrayList<>(List.of(pki.flags(more)));
        flags.add("--listen-client-http-urls=https://127.0.0.1:" + ports.get(Port.HTTP));
        flags.add("--listen-metrics-urls=https://127.0.0.1:" + ports.get(Port.METRICS));
        cluster = LocalCluster.start(folder.resolve("data"), flags.toArray(String[]::new));
        ports.put(Port.GRPC, cluster.server().clientPort());
        ports.put(Port.PEER, URI.create(cluster.peerUrl()).getPort());
    }

    private SSLSocket connect(SSLContext client, Port port) throws IOException {
        SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", ports.get(port));
        socket.setSoTimeout(60_000);
        clientSettings.accept(socket);
        return socket;
    }

    /** With TLS 1.3, a client only learns of its rejection when it reads. */
    private static boolean isServed(Socket socket, Port port) throws SocketTimeoutException {
        String request = port == Port.GRPC
                ? "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
                : "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n";
        try {
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return socket.getInputStream().read() >= 0;
        } catch (SocketTimeoutException hung) {
            throw hung;
        } catch (IOException rejected) {
            return false;
        }
    }

    private List<Port> portsServing(Identity identity) throws IOException {
        return portsServingContext(pki.client(identity).context());
    }

    private List<Port> portsServingContext(SSLContext client) throws IOException {
        List<Port> serving = new ArrayList<>();
        for (Port port : Port.values()) {
            try (Socket socket = connect(client, port)) {
                if (isServed(socket, port)) {
                    serving.add(port);
                }
            }
        }
        return serving;
    }

    private static void awaitClosed(Socket socket) throws IOException {
        socket.setSoTimeout(60_000);
        try (socket) {
            socket.getInputStream().readAllBytes();
        } catch (SocketException | SSLException reset) {
            return;
        }
    }

    private String get(String url) throws IOException, InterruptedException {
        return HttpClient.newBuilder()
                .sslContext(pki.client(pki.issue("")).context())
                .build()
                .send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private String metrics() throws IOException, InterruptedException {
        return get("https://127.0.0.1:" + ports.get(Port.METRICS) + "/metrics");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    @Tag("core")
    void only_valid_certificates_of_the_trusted_ca_are_accepted(String version) throws Exception {
        start();
        clientSettings = socket -> socket.setEnabledProtocols(new String[] {version});
        TestPki caWithTheSameName = new TestPki(folder.resolve("other/pki"));

        assertThat(portsServing(pki.issue("app"))).containsExactly(Port.values());
        assertThat(portsServing(null)).isEmpty();
        assertThat(portsServing(caWithTheSameName.issue("app"))).isEmpty();
        assertThat(portsServing(pki.authority().issue("expired", List.of(), Duration.ofMinutes(-1))))
                .isEmpty();
        for (Port port : Port.values()) {
            try (Socket plaintext = new Socket(InetAddress.getLoopbackAddress(), ports.get(port))) {
                assertThat(isServed(plaintext, port)).isFalse();
            }
        }
    }

    @Test
    void ghsa_3wh4_a_revoked_certificate_is_rejected_and_disconnected_on_every_port() throws Exception {
        start();
        Identity stolen = pki.issue("stolen");
        SSLContext thief = pki.client(stolen).context();
        List<Socket> open = new ArrayList<>();
        for (Port port : Port.values()) {
            open.add(connect(thief, port));
            assertThat(isServed(open.get(open.size() - 1), port)).isTrue();
        }

        pki.revoke(stolen);

        assertThat(portsServingContext(thief)).isEmpty();
        for (Socket socket : open) {
            awaitClosed(socket);
        }
        assertThat(portsServing(pki.issue("app"))).containsExactly(Port.values());
        pki.replace("crl", new byte[0]);
        assertThat(portsServing(stolen)).as("while the list is being rewritten").isEmpty();
    }

    @Test
    @Tag("long")
    void ghsa_6vch_a_handshake_that_stalls_or_never_starts_is_closed() throws Exception {
        start();
        List<Socket> stalled = new ArrayList<>();
        for (int port : ports.values()) {
            stalled.add(new Socket(InetAddress.getLoopbackAddress(), port));
            stalled.add(new Socket(InetAddress.getLoopbackAddress(), port));
            stalled.get(stalled.size() - 1).getOutputStream().write(new byte[] {22, 3, 1, 2, 0, 1});
        }
        for (Socket socket : stalled) {
            awaitClosed(socket);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    @Tag("long")
    void a_client_of_a_removed_ca_cannot_resume_its_session(String version) throws Exception {
        start();
        clientSettings = socket -> socket.setEnabledProtocols(new String[] {version});
        SSLContext client = pki.client(pki.issue("app")).context();
        assertThat(portsServingContext(client)).containsExactly(Port.values());
        assertThat(portsServingContext(client)).containsExactly(Port.values());

        pki.write("ca", CertificateAuthority.create("new", TestPki.YEAR).identity());

        assertThat(portsServingContext(client)).isEmpty();
    }

    @Test
    void a_peer_must_connect_from_an_address_of_its_certificate() throws Exception {
        start();

        assertThat(portsServing(pki.issue("m", "127.0.0.2"))).containsExactly(CLIENT_PORTS);
        assertThat(portsServing(pki.issue("m", "127.0.0.1"))).containsExactly(Port.values());
        assertThat(portsServing(pki.issue("m", "127.0.0.2", "localhost"))).containsExactly(Port.values());
    }

    @Test
    void allowed_common_names_restrict_peers() throws Exception {
        start("--peer-cert-allowed-cn=one,two");

        assertThat(portsServing(pki.issue("two"))).containsExactly(Port.values());
        assertThat(portsServing(pki.issue("app,CN=two"))).containsExactly(CLIENT_PORTS);
    }

    @Test
    void allowed_host_names_restrict_clients_and_peers() throws Exception {
        start(
                "--client-cert-allowed-hostname=a.apps.test",
                "--peer-cert-allowed-hostname=peer.test",
                "--peer-skip-client-san-verification");

        assertThat(portsServing(pki.issue("", "*.apps.test"))).containsExactly(CLIENT_PORTS);
        assertThat(portsServing(pki.issue("", "*.test"))).containsExactly(Port.PEER);
        assertThat(portsServing(pki.issue("a.apps.test", "b.apps.test"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"--tls-min-version=TLS1.3,TLSv1.3,TLSv1.2", "--tls-max-version=TLS1.2,TLSv1.2,TLSv1.3"})
    @Tag("long")
    void versions_can_be_excluded(String flag, String accepted, String rejected) throws Exception {
        start(flag);

        clientSettings = socket -> socket.setEnabledProtocols(new String[] {accepted});
        assertThat(portsServing(pki.issue("app"))).containsExactly(Port.values());
        clientSettings = socket -> socket.setEnabledProtocols(new String[] {rejected});
        assertThat(portsServing(pki.issue("app"))).isEmpty();
    }

    @Test
    @Tag("long")
    void only_the_chosen_cipher_suites_are_offered() throws Exception {
        start("--cipher-suites=TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305");

        clientSettings =
                socket -> socket.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256"});
        assertThat(portsServing(pki.issue("app"))).containsExactly(Port.values());
        clientSettings =
                socket -> socket.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"});
        assertThat(portsServing(pki.issue("app"))).isEmpty();
    }

    @Test
    void a_renegotiation_is_rejected() throws Exception {
        start("--tls-max-version=TLS1.2");
        try (SSLSocket socket = connect(pki.client(pki.issue("app")).context(), Port.HTTP)) {
            socket.startHandshake();

            socket.startHandshake();

            assertThat(isServed(socket, Port.HTTP)).isFalse();
        }
    }

    @Test
    void a_new_certificate_is_served_once_its_key_is_there_and_shows_in_the_metrics() throws Exception {
        start();
        Identity renewed = pki.authority().issue("renewed", List.of("127.0.0.1"), Duration.ofDays(3));
        pki.write("renewed", renewed);

        pki.replace("member.pem", Files.readAllBytes(pki.file("renewed.pem")));
        Await.until("the failure is reported", () -> metrics().contains("pharos_tls_reload_failed{for=\"clients\"} 1"));
        pki.replace("member.key", Files.readAllBytes(pki.file("renewed.key")));

        for (Port port : Port.values()) {
            try (SSLSocket socket = connect(pki.client(pki.issue("app")).context(), port)) {
                assertThat(socket.getSession().getPeerCertificates()).containsExactly(renewed.certificates());
                // Otherwise, closing the socket waits until the server gives up on the silent connection.
                socket.setSoTimeout(1);
            }
        }
        String series = "pharos_tls_certificate_expiry_timestamp_seconds{for=\"clients\",use=\"server\"} ";
        long expiry = renewed.chain().get(0).getNotAfter().toInstant().getEpochSecond();
        Await.until(
                "the expiry is reported",
                () -> metrics()
                        .lines()
                        .anyMatch(line -> line.startsWith(series)
                                && (long) Double.parseDouble(line.substring(series.length())) == expiry));
    }

    @Test
    @Tag("core")
    void one_port_serves_grpc_and_http_with_and_without_tls() throws Exception {
        String address = "127.0.0.1:" + FreePort.next();
        cluster = LocalCluster.start(
                folder.resolve("data"),
                pki.flags("--listen-client-urls=http://" + address + ",https://" + address, "--host-whitelist=other"));
        ByteString large = ByteString.copyFrom(new byte[1_400_000]);
        RangeRequest get = RangeRequest.newBuilder().setKey(copyFromUtf8("k")).build();

        try (Connection secure = pki.connect(address, pki.issue("app"));
                Connection plain = Connection.to(address)) {
            secure.kv()
                    .put(PutRequest.newBuilder()
                            .setKey(get.getKey())
                            .setValue(large)
                            .build());
            assertThat(secure.kv().range(get).getKvs(0).getValue()).isEqualTo(large);
            assertThat(plain.kv().range(get).getCount()).isOne();
        }
        assertThat(get("https://" + address + "/version")).contains("etcdserver");
        assertThat(get("http://" + address + "/version")).contains("--host-whitelist");
    }

    @Test
    @Tag("long")
    void members_with_generated_certificates_form_a_cluster_and_keep_them() throws Exception {
        cluster = LocalCluster.start(folder.resolve("data"), 2, "--auto-tls", "--peer-auto-tls");
        pki.replace("ca.pem", Files.readAllBytes(cluster.member(0).dataDir().resolve("fixtures/client/cert.pem")));

        cluster.member(0).stop();
        cluster.member(0).start();

        assertThat(cluster.peerUrl()).startsWith("https://");
        assertThat(get(cluster.clientUrl() + "/version")).contains("etcdserver");
    }

    @Test
    @Tag("long")
    void members_call_each_other_with_their_separate_client_certificate() throws Exception {
        pki.write("dial", pki.issue("dial", "127.0.0.1"));
        // Connections come from 127.0.0.1, where this certificate would be rejected.
        pki.write("member", pki.issue("member", "127.0.0.2"));
        List<String> urls = Stream.generate(() -> "https://127.0.0.2:" + FreePort.next())
                .limit(2)
                .toList();
        IntFunction<Callable<LocalCluster>> member = i -> () -> LocalCluster.start(
                folder.resolve("m" + i),
                pki.flags(
                        "--name=m" + i,
                        "--listen-peer-urls=" + urls.get(i),
                        "--initial-advertise-peer-urls=" + urls.get(i),
                        "--initial-cluster=m0=" + urls.get(0) + ",m1=" + urls.get(1),
                        "--peer-client-cert-file=" + pki.file("dial.pem"),
                        "--peer-client-key-file=" + pki.file("dial.key")));
        FutureTask<LocalCluster> other = new FutureTask<>(member.apply(1));
        new Thread(other).start();

        cluster = member.apply(0).call();

        try (LocalCluster second = other.get()) {
            assertThat(second.server().leader()).isNotZero();
        }
    }

    @Test
    void a_member_rejects_to_call_a_peer_with_a_wrong_certificate() throws Exception {
        start();
        TestPki own = new TestPki(folder.resolve("own"));
        own.write("member", pki.issue("member"));
        ServerOptions options = ((ConfigResult.Options) ConfigReader.read(List.of(own.flags()), Map.of())).options();
        try (MemberTls tls = new MemberTls(
                        options, new ServerMetrics(options.service().http().metrics()).security(), ServerLog.silent());
                PeerClient client = new PeerClient(Await.TIMEOUT, tls.peers())) {
            List<String> url = List.of(cluster.peerUrl());
            assertThatThrownBy(() -> client.members(url).join()).hasMessageContaining("not signed by a CA in");

            own.write("ca", pki.authority().identity());
            pki.write("member", pki.issue("member", "127.0.0.2"));
            assertThatThrownBy(() -> client.members(url).join()).hasMessageContaining("No subject alternative");

            pki.write("member", pki.issue("member", "127.0.0.1"));
            assertThat(client.members(url).join().members()).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "Ed25519"})
    @Tag("long")
    void other_kinds_of_keys_work(String algorithm) throws Exception {
        TestCertificate certificate = TestCertificate.create(folder, "other", algorithm, "ip:127.0.0.1");
        Identity identity = PemFiles.loadIdentity(certificate.file(), certificate.key());
        pki.write("member", identity);
        pki.write("ca", identity);
        start();

        assertThat(portsServing(identity)).containsExactly(Port.values());
    }

    @Test
    void a_start_with_unusable_files_names_them() {
        assertThatThrownBy(() -> start("--peer-key-file=" + pki.file("ca.key")))
                .hasMessageContainingAll("TLS for peers", "ca.key", "does not match");
        assertThatThrownBy(() -> start("--cipher-suites=TLS_NONE")).hasMessageContaining("\"TLS_NONE\"");
    }

    @Test
    @Tag("long")
    void one_address_cannot_take_all_connections() throws Exception {
        start("--max-connections-per-address=1");
        SSLContext client = pki.client(pki.issue("app")).context();
        try (Socket first = connect(client, Port.HTTP);
                Socket elsewhere = client.getSocketFactory()
                        .createSocket("127.0.0.1", ports.get(Port.HTTP), InetAddress.getAllByName("127.0.0.2")[0], 0)) {
            assertThat(isServed(first, Port.HTTP)).isTrue();
            assertThat(isServed(elsewhere, Port.HTTP)).isTrue();
            assertThat(portsServingContext(client)).containsExactly(Port.METRICS, Port.PEER);
        }
        Await.until("the place is free again", () -> portsServingContext(client).contains(Port.GRPC));
    }

    @Test
    @Tag("long")
    void a_member_backs_off_from_a_peer_that_rejects_its_handshakes() throws Exception {
        cluster = LocalCluster.start(folder.resolve("data"), 2, pki.flags());
        cluster.member(1).stop();
        byte[] handshakeFailure = {21, 3, 3, 0, 2, 2, 40};
        try (ServerSocket peer = new ServerSocket(
                URI.create(cluster.member(1).peerUrl()).getPort(), 50, InetAddress.getLoopbackAddress())) {
            int handshakes = 0;
            // A slow machine only lowers the count. Without a backoff, there are more than 20 per second.
            for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(4);
                    System.nanoTime() - end < 0;
                    handshakes++) {
                try (Socket connection = peer.accept()) {
                    connection.getOutputStream().write(handshakeFailure);
                    awaitClosed(connection);
                }
            }
            assertThat(handshakes).isLessThan(55);
        }
    }
}
