package dev.pharos.server.observation.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.server.config.ServerOptions.HttpOptions.MetricsDetail;
import dev.pharos.server.observation.metrics.GrpcMetrics.ClientVersionCounter;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.internal.GoStatusText;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.MaintenanceGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.health.HealthGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class GrpcMetricsTest {
    private static final Metadata.Key<String> VERSION =
            Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER);

    private final ServerMetrics metrics = new ServerMetrics(MetricsDetail.EXTENSIVE);
    private final ServerServiceDefinition echo = EchoService.definition();
    private Server server;
    private ManagedChannel channel;

    /** Everything runs on the calling thread, so all metrics are up to date when a call returns. */
    @BeforeEach
    void start() throws IOException {
        String name = InProcessServerBuilder.generateName();
        metrics.grpc().track(List.of(echo.getServiceDescriptor()));
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .addStreamTracerFactory(metrics.grpc())
                .addService(echo)
                .build()
                .start();
        channel = InProcessChannelBuilder.forName(name).directExecutor().build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void all_methods_have_all_their_series_from_the_start() {
        ServerMetrics fresh = new ServerMetrics(MetricsDetail.EXTENSIVE);
        List<ServiceDescriptor> services = List.of(
                KVGrpc.getServiceDescriptor(),
                WatchGrpc.getServiceDescriptor(),
                LeaseGrpc.getServiceDescriptor(),
                ClusterGrpc.getServiceDescriptor(),
                AuthGrpc.getServiceDescriptor(),
                MaintenanceGrpc.getServiceDescriptor(),
                HealthGrpc.getServiceDescriptor());
        fresh.grpc().track(services);
        fresh.grpc().track(services);
        int methods = services.stream().mapToInt(s -> s.getMethods().size()).sum();
        Exposition scrape = Scrape.of(fresh);

        assertThat(scrape.family("grpc_server_started_total").samples()).hasSize(methods);
        assertThat(scrape.family("grpc_server_handled_total").samples())
                .hasSize(methods * 17)
                .allSatisfy(sample -> assertThat(sample.value()).isEqualTo("0"));
        assertThat(scrape.family("grpc_server_handling_seconds").samples()).hasSize(methods * 14);
        assertThat(typesOf(scrape))
                .contains(
                        "unary etcdserverpb.KV/Range",
                        "bidi_stream etcdserverpb.Watch/Watch",
                        "bidi_stream etcdserverpb.Lease/LeaseKeepAlive",
                        "server_stream etcdserverpb.Maintenance/Snapshot",
                        "unary grpc.health.v1.Health/Check");
    }

    private static Set<String> typesOf(Exposition scrape) {
        return scrape.family("grpc_server_started_total").samples().stream()
                .map(Exposition.Sample::labels)
                .map(labels ->
                        labels.get("grpc_type") + " " + labels.get("grpc_service") + "/" + labels.get("grpc_method"))
                .collect(Collectors.toSet());
    }

    @ParameterizedTest
    @EnumSource(Status.Code.class)
    void calls_are_counted_by_status_code(Status.Code code) {
        try {
            ClientCalls.blockingUnaryCall(channel, EchoService.UNARY, CallOptions.DEFAULT, code.name());
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode()).isEqualTo(code);
        }

        assertThat(handled("Unary", "unary", GoStatusText.nameOf(code))).isEqualTo("1");
        assertThat(sumOfHandled()).isEqualTo(1);
        assertThat(method("grpc_server_started_total", "Unary", "unary")).isEqualTo("1");
        assertThat(method("grpc_server_msg_received_total", "Unary", "unary")).isEqualTo("1");
        assertThat(method("grpc_server_msg_sent_total", "Unary", "unary"))
                .isEqualTo(code == Status.Code.OK ? "1" : "0");
        assertThat(method("grpc_server_handling_seconds_count", "Unary", "unary"))
                .isEqualTo("1");
    }

    @Test
    void each_message_of_a_stream_is_counted() {
        ClientCalls.blockingServerStreamingCall(channel, EchoService.DOWNLOAD, CallOptions.DEFAULT, "x")
                .forEachRemaining(response -> assertThat(response).isEqualTo("x"));
        StreamObserver<String> upload = ClientCalls.asyncClientStreamingCall(
                channel.newCall(EchoService.UPLOAD, CallOptions.DEFAULT), new Sink());
        upload.onNext("a");
        upload.onNext("b");
        upload.onCompleted();

        assertThat(method("grpc_server_msg_received_total", "Download", "server_stream"))
                .isEqualTo("1");
        assertThat(method("grpc_server_msg_sent_total", "Download", "server_stream"))
                .isEqualTo("3");
        assertThat(handled("Download", "server_stream", "OK")).isEqualTo("1");
        assertThat(method("grpc_server_msg_received_total", "Upload", "client_stream"))
                .isEqualTo("2");
        assertThat(method("grpc_server_msg_sent_total", "Upload", "client_stream"))
                .isEqualTo("1");
        assertThat(handled("Upload", "client_stream", "OK")).isEqualTo("1");
    }

    @Test
    void a_stream_counts_as_started_when_it_opens_and_as_handled_when_it_ends() {
        Sink answers = new Sink();
        StreamObserver<String> requests =
                ClientCalls.asyncBidiStreamingCall(channel.newCall(EchoService.BIDI, CallOptions.DEFAULT), answers);
        requests.onNext("a");
        requests.onNext("b");

        assertThat(answers.values).containsExactly("a", "b");
        assertThat(method("grpc_server_started_total", "Bidi", "bidi_stream")).isEqualTo("1");
        assertThat(sumOfHandled()).isZero();

        requests.onError(Status.CANCELLED.asException());
        assertThat(handled("Bidi", "bidi_stream", "Canceled")).isEqualTo("1");
    }

    @Test
    void a_stream_whose_connection_is_lost_counts_as_cancelled() throws IOException {
        Server tcp = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addStreamTracerFactory(metrics.grpc())
                .addService(echo)
                .build()
                .start();
        NioSocketChannel socket = new NioSocketChannel();
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        ManagedChannel client = NettyChannelBuilder.forAddress(
                        tcp.getListenSockets().get(0))
                .eventLoopGroup(loop)
                .channelFactory(() -> socket)
                .usePlaintext()
                .build();
        try {
            ClientCalls.asyncBidiStreamingCall(client.newCall(EchoService.BIDI, CallOptions.DEFAULT), new Sink())
                    .onNext("a");
            Await.until(
                    "the stream is open",
                    () -> method("grpc_server_msg_sent_total", "Bidi", "bidi_stream")
                            .equals("1"));

            socket.shutdownOutput().syncUninterruptibly();

            Await.until("the stream has ended", () -> sumOfHandled() == 1);
            assertThat(handled("Bidi", "bidi_stream", "Canceled")).isEqualTo("1");
        } finally {
            client.shutdownNow();
            tcp.shutdownNow();
            loop.shutdownGracefully().syncUninterruptibly();
        }
    }

    @Test
    void calls_of_untracked_methods_are_not_counted() {
        ServerMetrics other = new ServerMetrics(MetricsDetail.BASIC);
        other.grpc().newServerStreamTracer("test.Echo/Unary", new Metadata()).streamClosed(Status.OK);

        assertThat(Scrape.of(other).families()).doesNotContainKey("grpc_server_handled_total");
    }

    @Test
    void requests_are_counted_by_type_and_client_version() {
        callWithVersion("3.6");
        callWithVersion("3.6");
        ClientCalls.blockingUnaryCall(channel, EchoService.UNARY, CallOptions.DEFAULT, "x");
        ClientCalls.blockingServerStreamingCall(channel, EchoService.DOWNLOAD, CallOptions.DEFAULT, "x")
                .forEachRemaining(response -> {});

        assertThat(requests("unary", "3.6")).isEqualTo("2");
        assertThat(requests("unary", "unknown")).isEqualTo("1");
        assertThat(requests("stream", "unknown")).isEqualTo("1");
    }

    @Test
    void too_many_or_implausible_versions_are_counted_as_unknown() {
        callWithVersion("9".repeat(33));
        callWithVersion("");
        for (int i = 0; i < ClientVersionCounter.MAX_VERSIONS + 5; i++) {
            callWithVersion("1." + i);
        }

        assertThat(requests("unary", "unknown")).isEqualTo("7");
        assertThat(Scrape.of(metrics)
                        .family("etcd_server_client_requests_total")
                        .samples())
                .hasSize(ClientVersionCounter.MAX_VERSIONS + 2);
    }

    private void callWithVersion(String version) {
        Metadata headers = new Metadata();
        headers.put(VERSION, version);
        ClientCalls.blockingUnaryCall(
                ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                EchoService.UNARY,
                CallOptions.DEFAULT,
                "x");
    }

    @Test
    void bytes_are_counted_without_framing() throws IOException {
        Server network = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor()
                .addStreamTracerFactory(metrics.grpc())
                .addService(echo)
                .build()
                .start();
        ManagedChannel wire = NettyChannelBuilder.forAddress("127.0.0.1", network.getPort())
                .usePlaintext()
                .build();
        try {
            ClientCalls.blockingUnaryCall(wire, EchoService.UNARY, CallOptions.DEFAULT, "x".repeat(1000));
            ClientCalls.blockingServerStreamingCall(wire, EchoService.DOWNLOAD, CallOptions.DEFAULT, "y".repeat(100))
                    .forEachRemaining(response -> {});
            assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                            wire, EchoService.UNARY, CallOptions.DEFAULT, "PERMISSION_DENIED"))
                    .isInstanceOf(StatusRuntimeException.class);
            Await.until(() -> sumOfHandled() >= 3);
        } finally {
            wire.shutdownNow();
            network.shutdownNow();
        }

        Exposition scrape = Scrape.of(metrics);
        assertThat(scrape.value("etcd_network_client_grpc_received_bytes_total"))
                .isEqualTo("1117");
        assertThat(scrape.value("etcd_network_client_grpc_sent_bytes_total")).isEqualTo("1300");
        assertThat(handled("Unary", "unary", "PermissionDenied")).isEqualTo("1");
    }

    private double sumOfHandled() {
        return Scrape.of(metrics).family("grpc_server_handled_total").samples().stream()
                .mapToDouble(sample -> Double.parseDouble(sample.value()))
                .sum();
    }

    private String handled(String method, String type, String code) {
        return Scrape.of(metrics)
                .value("grpc_server_handled_total{grpc_code=\"" + code + "\"," + labels(method, type) + "}");
    }

    private String method(String name, String method, String type) {
        return Scrape.of(metrics).value(name + "{" + labels(method, type) + "}");
    }

    private static String labels(String method, String type) {
        return "grpc_method=\"" + method + "\",grpc_service=\"test.Echo\",grpc_type=\"" + type + "\"";
    }

    private String requests(String type, String version) {
        return Scrape.of(metrics)
                .value("etcd_server_client_requests_total{client_api_version=\"" + version + "\",type=\"" + type
                        + "\"}");
    }

    private static final class Sink implements StreamObserver<String> {
        private final List<String> values = new ArrayList<>();

        @Override
        public void onNext(String value) {
            values.add(value);
        }

        @Override
        public void onError(Throwable t) {
            // The test reads the result of the call from the metrics.
        }

        @Override
        public void onCompleted() {
            // The test reads the result of the call from the metrics.
        }
    }
}
