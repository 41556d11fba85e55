package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pharos.client.Client;
import dev.pharos.client.Requests;
import dev.pharos.client.TlsOptions;
import dev.pharos.client.TlsOptions.Verification;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.tls.TestCertificate;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("long")
final class SendTracerTest {
    /** Together, the requests exceed the buffers of the sockets. */
    private static final int REQUESTS = 12_000;

    /** A batch of these fills several TLS records, but not the outbound buffer of Netty. */
    private static final String VALUE = "v".repeat(500);

    private final EventLoopGroup serverLoop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Set<String> arrived = ConcurrentHashMap.newKeySet();
    private TestCertificate certificate;
    private Server server;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException, InterruptedException {
        certificate = TestCertificate.create(directory, "server", "RSA", "dns:example.org");
        server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        TlsServerCredentials.create(
                                certificate.file().toFile(), certificate.key().toFile()))
                .channelType(NioServerSocketChannel.class)
                .bossEventLoopGroup(serverLoop)
                .workerEventLoopGroup(serverLoop)
                .directExecutor()
                .flowControlWindow(64 << 20)
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> responses) {
                        arrived.add(request.getKey().toStringUtf8());
                    }
                })
                .build()
                .start();
    }

    @AfterEach
    void stop() throws InterruptedException {
        server.shutdownNow().awaitTermination();
        serverLoop.shutdownGracefully(0, 0, TimeUnit.SECONDS).await();
    }

    /** The client must keep its connection while the server is paused, so nothing else may probe the server. */
    private Client connect() {
        TlsOptions tls = new TlsOptions(
                Optional.of(certificate.file()),
                Optional.empty(),
                Optional.empty(),
                Verification.CHECKED,
                Optional.of("example.org"));
        return Client.builder()
                .endpoints(List.of("127.0.0.1:" + server.getPort()))
                .tls(tls)
                .followMembers(false)
                .connectTimeout(Requests.TIMEOUT)
                .build();
    }

    /** After a health check, the client knows the server's flow control window. */
    private static ManagedChannel open(ClusterChannel cluster) {
        GrpcConnection connection =
                cluster.findMember(LeaderRequirement.NOT_REQUIRED).join();
        connection.checkHealth().join();
        return connection.channel();
    }

    /** If the connection broke at this moment, the client would send all other requests again. */
    @Test
    void requests_that_have_arrived_count_as_sent_although_later_ones_are_stuck_in_a_tls_connection() throws Exception {
        try (Client client = connect();
                Pause clientPause = new Pause()) {
            ClusterChannel cluster = client.rpc().channel();
            ManagedChannel channel = open(cluster);
            List<Request> requests;
            try (Pause serverPause = new Pause()) {
                serverPause.begin(serverLoop);
                requests = cluster.eventLoop().submit(() -> sendAll(channel)).get();
                clientPause.begin(cluster.eventLoop());
            }
            awaitDrained();
            Status broken = Status.UNAVAILABLE.withCause(new IOException("Connection reset"));
            assertThat(requests.stream()
                            .filter(request -> !request.tracer.mayHaveArrived(broken))
                            .map(Request::key))
                    .noneMatch(arrived::contains);
        }
    }

    /** gRPC does the same after a keepalive ping has timed out. */
    @Test
    void requests_may_still_arrive_after_grpc_has_given_up_their_connection() throws Exception {
        try (Client client = connect()) {
            ClusterChannel cluster = client.rpc().channel();
            ManagedChannel channel = open(cluster);
            List<String> unsent;
            try (Pause serverPause = new Pause()) {
                serverPause.begin(serverLoop);
                List<Request> requests =
                        cluster.eventLoop().submit(() -> sendAll(channel)).get();
                cluster.eventLoop().submit(channel::shutdownNow).get();
                unsent = requests.stream()
                        .filter(Request::endsAsUnsent)
                        .map(Request::key)
                        .toList();
            }
            awaitDrained();
            assertThat(unsent).noneMatch(arrived::contains);
        }
    }

    private record Request(String key, SendTracer tracer, Future<?> response) {
        boolean endsAsUnsent() {
            return !tracer.mayHaveArrived(Status.fromThrowable(catchThrowable(response::get)));
        }
    }

    /** On the event loop, the requests are written in batches, as they are under load. */
    private static List<Request> sendAll(Channel channel) {
        return IntStream.range(0, REQUESTS)
                .mapToObj(number -> send(channel, "key" + number))
                .toList();
    }

    private static Request send(Channel channel, String key) {
        SendTracer tracer = new SendTracer();
        CallOptions options = CallOptions.DEFAULT.withStreamTracerFactory(tracer);
        return new Request(
                key,
                tracer,
                ClientCalls.futureUnaryCall(channel.newCall(KVGrpc.getPutMethod(), options), Requests.put(key, VALUE)));
    }

    /** Waits until the server's event loop has polled its socket without finding another request. */
    private void awaitDrained() throws Exception {
        Await.until(() -> !arrived.isEmpty());
        int before;
        do {
            before = arrived.size();
            serverLoop.schedule(() -> {}, 50, TimeUnit.MILLISECONDS).get();
        } while (arrived.size() > before);
    }

    /** Blocks an event loop until it is closed. */
    private static final class Pause implements AutoCloseable {
        private final CompletableFuture<Boolean> end = new CompletableFuture<>();

        void begin(Executor loop) {
            CompletableFuture<Boolean> begun = new CompletableFuture<>();
            loop.execute(() -> {
                begun.complete(true);
                end.join();
            });
            begun.join();
        }

        @Override
        public void close() {
            end.complete(true);
        }
    }
}
