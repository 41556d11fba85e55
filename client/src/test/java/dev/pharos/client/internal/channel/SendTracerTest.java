package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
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
    private static final int REQUESTS = 4_000;

    private static final String VALUE = "v".repeat(2_000);

    /** In about every second round, the buffers become full in the middle of a batch. */
    private static final int ROUNDS = 8;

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

    /** If the connection broke at this moment, the client would send all other requests again. */
    @Test
    void requests_that_have_arrived_count_as_sent_although_later_ones_are_stuck_in_a_tls_connection() throws Exception {
        TlsOptions tls = new TlsOptions(
                Optional.of(certificate.file()),
                Optional.empty(),
                Optional.empty(),
                Verification.CHECKED,
                Optional.of("example.org"));
        for (int round = 0; round < ROUNDS; round++) {
            try (Client client = Client.builder()
                    .endpoints(List.of("127.0.0.1:" + server.getPort()))
                    .tls(tls)
                    .build()) {
                assertThat(arrivedButUnsent(client.rpc().channel(), round)).isEmpty();
            }
        }
    }

    private List<String> arrivedButUnsent(ClusterChannel cluster, int round) throws Exception {
        Channel channel =
                cluster.findMember(LeaderRequirement.NOT_REQUIRED).get().channel();
        Map<String, SendTracer> tracers = new HashMap<>();
        try (Pause clientPause = new Pause()) {
            try (Pause serverPause = new Pause()) {
                serverPause.begin(serverLoop);
                // On the event loop, the requests are written in batches, as they are under load.
                cluster.eventLoop()
                        .submit(() -> {
                            for (int i = 0; i < REQUESTS; i++) {
                                String key = round + "/" + i;
                                tracers.put(key, send(channel, key));
                            }
                        })
                        .get();
                clientPause.begin(cluster.eventLoop());
            }
            Await.until(() -> arrived.contains(round + "/0"));
            awaitDrained();
            return tracers.keySet().stream()
                    .filter(key -> arrived.contains(key) && !tracers.get(key).mayHaveArrived(Status.UNAVAILABLE))
                    .toList();
        }
    }

    private static SendTracer send(Channel channel, String key) {
        SendTracer tracer = new SendTracer();
        var unused = ClientCalls.futureUnaryCall(
                channel.newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT.withStreamTracerFactory(tracer)),
                Requests.put(key, VALUE));
        return tracer;
    }

    /** Waits until the server's event loop has polled its socket without finding another request. */
    private void awaitDrained() throws Exception {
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
