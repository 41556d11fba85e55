package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.Requests;
import dev.pharos.client.TlsOptions;
import dev.pharos.client.TlsOptions.Verification;
import dev.pharos.client.internal.channel.ConnectionFactory.ReloadingSslContext;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.testkit.tls.TestCertificate;
import dev.pharos.wire.internal.tls.ClientTls;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import io.grpc.Server;
import io.grpc.TlsServerCredentials;
import io.grpc.TlsServerCredentials.ClientAuth;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The server's certificate is for a domain name, not for its address, and the server requires a client certificate. */
@Timeout(120)
@Tag("long")
final class TlsTest {
    private static final Duration SHORT = Duration.ofSeconds(1);

    /** Shared by all tests; never modified. */
    private static TestCertificate ours;

    private static TestCertificate theirs;

    @TempDir
    private Path directory;

    private final AtomicInteger puts = new AtomicInteger();
    private Server server;

    @BeforeAll
    static void createCertificates(@TempDir Path shared) throws InterruptedException {
        ours = TestCertificate.create(shared, "ours");
        theirs = TestCertificate.create(shared, "theirs", "RSA", "dns:example.org");
    }

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        TlsServerCredentials.newBuilder()
                                .keyManager(theirs.file().toFile(), theirs.key().toFile())
                                .trustManager(ours.file().toFile())
                                .clientAuth(ClientAuth.REQUIRE)
                                .build())
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
                        puts.incrementAndGet();
                        answer.onNext(PutResponse.getDefaultInstance());
                        answer.onCompleted();
                    }
                })
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    private TlsOptions options(TestCertificate trusted, TestCertificate own, String serverName) {
        return new TlsOptions(
                Optional.of(trusted.file()),
                Optional.of(own.file()),
                Optional.of(own.key()),
                Verification.CHECKED,
                Optional.of(serverName));
    }

    private void put(TlsOptions options, Duration timeout) {
        try (Client client = Client.builder()
                .endpoints(List.of("127.0.0.1:" + server.getPort()))
                .tls(options)
                .build()) {
            client.rpc().kv().put(Requests.put("a", "1"), timeout).join();
        }
    }

    @Test
    void the_expected_name_in_the_certificate_can_be_set() {
        put(options(theirs, ours, "example.org"), Requests.TIMEOUT);
        assertThat(puts).hasValue(1);
    }

    @Test
    void a_certificate_for_another_name_is_rejected() {
        assertThatThrownBy(() -> put(options(theirs, ours, "example.net"), SHORT))
                .hasCauseInstanceOf(CallFailedException.class);
        assertThat(puts).hasValue(0);
    }

    @Test
    void untrusted_servers_and_clients_are_rejected() {
        assertThatThrownBy(() -> put(options(ours, ours, "example.org"), SHORT))
                .hasCauseInstanceOf(CallFailedException.class);
        assertThatThrownBy(() -> put(options(theirs, theirs, "example.org"), SHORT))
                .isNotNull();
        assertThat(puts).hasValue(0);
    }

    @Test
    void unusable_tls_files_are_rejected_when_the_client_is_built() {
        TestCertificate mixed = new TestCertificate(ours.file(), theirs.key());
        assertThatThrownBy(() -> Client.builder()
                        .endpoints(List.of("http://127.0.0.1:" + server.getPort()))
                        .tls(options(theirs, mixed, "example.org"))
                        .build())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("tls: ");
    }

    private TestCertificate copy(TestCertificate from) throws IOException {
        return new TestCertificate(
                Files.copy(from.file(), directory.resolve("copy.pem")),
                Files.copy(from.key(), directory.resolve("copy.key")));
    }

    /** Replaces one file after the other, as tools that renew certificates do. */
    private static void replace(TestCertificate old, TestCertificate next) throws IOException {
        Files.copy(next.file(), old.file(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(next.key(), old.key(), StandardCopyOption.REPLACE_EXISTING);
    }

    private Client client(TlsOptions options) {
        return Client.builder()
                .endpoints(List.of("127.0.0.1:" + server.getPort()))
                .tls(options)
                .callTimeout(Requests.TIMEOUT)
                .build();
    }

    @Test
    void new_connections_use_changed_certificate_files() throws IOException, InterruptedException {
        TestCertificate renewed = TestCertificate.create(directory, "renewed");
        try (Client client = client(options(theirs, renewed, "example.org"))) {
            assertThatThrownBy(() -> client.kv().withTimeout(SHORT).put("a", ""))
                    .hasMessageContaining("the server may require a different client certificate");
            replace(renewed, ours);
            client.kv().put("a", "");
            assertThat(puts).hasValue(1);
        }
    }

    @Test
    void broken_new_files_are_reported_and_the_previous_content_stays_in_use() throws IOException {
        TestCertificate broken = copy(ours);
        ReloadingSslContext tls = new ReloadingSslContext(
                new ClientTls(Optional.empty(), Optional.of(broken.file()), Optional.of(broken.key())));
        assertThat(tls.newEngine(UnpooledByteBufAllocator.DEFAULT)).isNotNull();
        assertThat(tls.reloadFailure()).isEmpty();
        Files.writeString(broken.key(), "half a fi");
        assertThat(tls.newEngine(UnpooledByteBufAllocator.DEFAULT)).isNotNull();
        assertThat(tls.reloadFailure())
                .contains(broken.key().toString(), "tls: failed to find any PEM data in key input");
        Files.copy(ours.key(), broken.key(), StandardCopyOption.REPLACE_EXISTING);
        assertThat(tls.newEngine(UnpooledByteBufAllocator.DEFAULT)).isNotNull();
        assertThat(tls.reloadFailure()).isEmpty();
    }

    @Test
    void a_tls_mismatch_is_explained() throws IOException {
        try (ScriptedMember plain = ScriptedMember.start();
                Client secure = Client.connect("https://" + plain.endpoint());
                Client open = Client.connect("http://127.0.0.1:" + server.getPort())) {
            assertThatThrownBy(() -> secure.kv().withTimeout(SHORT).put("a", ""))
                    .hasMessageContaining("use http://");
            assertThatThrownBy(() -> open.kv().withTimeout(SHORT).put("a", "")).hasMessageContaining("use https://");
        }
    }
}
