package dev.pharos.discovery.health.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.tls.TestCertificate;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the TCP, TLS and gRPC probes against real sockets and servers. */
@Timeout(120)
final class ConnectionProbesTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final HealthStatusManager health = new HealthStatusManager();

    private Server serve(int port, ServerCredentials credentials) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, port), credentials)
                .addService(health.getHealthService())
                .build()
                .start();
    }

    private static void stop(Server server) throws InterruptedException {
        server.shutdownNow().awaitTermination();
    }

    @Test
    void tcp_passes_while_the_port_accepts_connections() throws IOException {
        ServerSocket server = new ServerSocket(0, 1, LOOPBACK);
        TcpProbe probe = new TcpProbe("127.0.0.1", server.getLocalPort());
        assertThat(probe.check().health()).isEqualTo(Health.PASSING);
        server.close();
        assertThatThrownBy(probe::check).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> new TcpProbe("no.such.host.invalid", 1).check())
                .hasMessageContaining("no.such.host.invalid");
    }

    @Test
    void grpc_reports_the_server_and_each_service() throws Exception {
        Server server = serve(0, InsecureServerCredentials.create());
        GrpcProbe whole = GrpcProbe.of("127.0.0.1:" + server.getPort());
        GrpcProbe orders = whole.withService("orders");
        assertThat(whole.check().health()).isEqualTo(Health.PASSING);
        assertThatThrownBy(orders::check)
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("NOT_FOUND");
        health.setStatus("orders", ServingStatus.SERVING);
        assertThat(orders.check().health()).isEqualTo(Health.PASSING);
        health.setStatus("orders", ServingStatus.NOT_SERVING);
        assertThat(orders.check()).isEqualTo(ProbeResult.failing("not serving"));
        whole.close();
        orders.close();
        assertThatThrownBy(whole::check).isInstanceOf(IllegalStateException.class);
        stop(server);
    }

    @Test
    void grpc_rejects_a_large_response() throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0))
                .addService(new HealthGrpc.HealthImplBase() {
                    @Override
                    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> call) {
                        UnknownFieldSet padding = UnknownFieldSet.newBuilder()
                                .mergeLengthDelimitedField(9, ByteString.copyFrom(new byte[10_000]))
                                .build();
                        call.onNext(HealthCheckResponse.newBuilder()
                                .setUnknownFields(padding)
                                .build());
                        call.onCompleted();
                    }
                })
                .build()
                .start();
        GrpcProbe probe = GrpcProbe.of("127.0.0.1:" + server.getPort());
        assertThatThrownBy(probe::check).hasMessageContaining("RESOURCE_EXHAUSTED");
        probe.close();
        stop(server);
    }

    @Test
    void grpc_passes_soon_after_a_restart_of_the_server() throws Exception {
        Server server = serve(0, InsecureServerCredentials.create());
        int port = server.getPort();
        GrpcProbe probe = GrpcProbe.of("127.0.0.1:" + port);
        assertThat(probe.check().health()).isEqualTo(Health.PASSING);
        stop(server);
        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(probe::check).hasMessageContaining("UNAVAILABLE");
        }
        Server next = serve(port, InsecureServerCredentials.create());
        Await.until(() -> passes(probe));
        probe.close();
        stop(next);
    }

    private static boolean passes(Probe probe) throws Exception {
        try {
            return probe.check().health() == Health.PASSING;
        } catch (StatusRuntimeException unavailable) {
            return false;
        }
    }

    @Test
    void tls_reports_when_the_certificate_expires(@TempDir Path folder) throws Exception {
        TestCertificate certificate = TestCertificate.create(folder, "server");
        Server server = serve(
                0,
                TlsServerCredentials.create(
                        certificate.file().toFile(), certificate.key().toFile()));
        TlsProbe probe = TlsProbe.of("127.0.0.1", server.getPort());
        assertThat(probe.check().health()).isEqualTo(Health.DEGRADED);
        assertThat(probe.check().reason()).contains("in 1 days");
        assertThat(probe.withExpiryWarning(Duration.ofHours(1)).check().health())
                .isEqualTo(Health.PASSING);
        assertThat(probe.evaluate(Instant.EPOCH, Instant.now()).health()).isEqualTo(Health.FAILING);

        ChannelCredentials trusting = TlsChannelCredentials.newBuilder()
                .trustManager(certificate.file().toFile())
                .build();
        GrpcProbe grpc = GrpcProbe.of("127.0.0.1:" + server.getPort()).withCredentials(trusting);
        assertThat(grpc.check().health()).isEqualTo(Health.PASSING);
        grpc.close();
        stop(server);
    }

    @Test
    void an_interruption_ends_a_hanging_handshake() throws Exception {
        CompletableFuture<Throwable> end = new CompletableFuture<>();
        try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
            Thread thread = new Thread(() -> {
                try {
                    TlsProbe.of("127.0.0.1", server.getLocalPort()).check();
                } catch (IOException failure) {
                    end.complete(failure);
                }
            });
            thread.start();
            try (Socket accepted = server.accept()) {
                assertThat(accepted.getInputStream().read()).isPositive();
                thread.interrupt();
                assertThat(end.join()).isInstanceOf(IOException.class);
            }
        }
    }
}
