package dev.pharos.agent;

import static dev.pharos.agent.RawClient.bytes;
import static dev.pharos.agent.RawClient.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.pharos.agent.RawClient.WatchStream;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.internal.RetryPolicy;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.v3lockpb.LockGrpc;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import dev.pharos.wire.proto.v3lockpb.LockResponse;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that the agent passes on, and the commands that replace etcd's proxies. */
@Timeout(240)
final class ProxyForwardingTest {
    @TempDir
    Path folder;

    @Test
    void a_call_that_the_agent_does_not_know_passes_with_its_headers_and_trailers() throws Exception {
        MethodDescriptor<PutRequest, PutRequest> echo = MethodDescriptor.<PutRequest, PutRequest>newBuilder()
                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                .setFullMethodName("etcdserverpb.Future/Echo")
                .setRequestMarshaller(KVGrpc.getPutMethod().getRequestMarshaller())
                .setResponseMarshaller(KVGrpc.getPutMethod().getRequestMarshaller())
                .build();
        Metadata.Key<String> header = Metadata.Key.of("x-trace", Metadata.ASCII_STRING_MARSHALLER);
        Server future = NettyServerBuilder.forAddress(TestAgent.loopback(0))
                .addService(ServerServiceDefinition.builder("etcdserverpb.Future")
                        .addMethod(echo, (call, headers) -> echoTwice(call, headers.get(header)))
                        .build())
                .build()
                .start();
        try (TestProxy proxy = TestProxy.start("127.0.0.1:" + future.getPort());
                RawClient local = RawClient.connect(proxy.endpoint())) {
            var stream = new RawClient.RawStream<>(local.with("x-trace", "42").channel(), echo);
            for (String key : List.of("a", "b".repeat(1 << 20))) {
                PutRequest message = PutRequest.newBuilder().setKey(bytes(key)).build();
                stream.send(message);
                assertThat(stream.next().equals(message)).isTrue();
            }
            StatusRuntimeException end = catchThrowableOfType(StatusRuntimeException.class, stream::next);
            assertThat(end).hasMessage("ABORTED: enough");
            assertThat(ErrorExplanation.find(end.getStatus(), end.getTrailers()))
                    .isEqualTo("trace 42");
        } finally {
            future.shutdownNow();
        }
    }

    private static ServerCall.Listener<PutRequest> echoTwice(ServerCall<PutRequest, PutRequest> call, String trace) {
        call.sendHeaders(new Metadata());
        call.request(2);
        return new ServerCall.Listener<>() {
            private int echoes;

            @Override
            public void onMessage(PutRequest message) {
                call.sendMessage(message);
                if (++echoes == 2) {
                    Status status = Status.ABORTED.withDescription("enough");
                    call.close(
                            status,
                            ErrorExplanation.attach(status, "trace " + trace).getTrailers());
                }
            }
        };
    }

    /** gRPC closes a connection on which oversized trailers arrive, and all local clients share that of the agent. */
    @Test
    void errors_that_quote_a_long_request_do_not_break_the_streams_of_other_clients() throws Exception {
        String longName = "%".repeat(7_000);
        ServerReflectionRequest list =
                ServerReflectionRequest.newBuilder().setListServices("*").build();
        try (LocalCluster cluster = LocalCluster.start(folder);
                TestProxy proxy = TestProxy.start(cluster.endpoint());
                RawClient hostile = RawClient.connect(proxy.endpoint());
                RawClient other = RawClient.connect(proxy.endpoint())) {
            var stream =
                    new RawClient.RawStream<>(other.channel(), ServerReflectionGrpc.getServerReflectionInfoMethod());
            stream.send(list);
            var services = stream.next();

            assertThat(failureOfLongCheck(hostile, "grpc.health.v1.Health/Check"))
                    .isEqualTo(Status.Code.NOT_FOUND);
            assertThat(List.of("etcdserverpb.KV/" + longName, longName + "/Put", longName))
                    .extracting(method -> failureOfLongCheck(hostile, method))
                    .containsOnly(Status.Code.UNIMPLEMENTED);

            stream.send(list);
            assertThat(stream.next()).isEqualTo(services);
        }
    }

    @Test
    void the_http_connections_of_the_endpoint_have_a_common_limit() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                TestProxy proxy = TestProxy.start(cluster.endpoint());
                ResourceStack sockets = new ResourceStack()) {
            Socket oldest = sockets.push(startRequest(proxy));
            for (int i = 0; i < 300; i++) {
                sockets.push(startRequest(proxy));
            }

            // Without the limit, the connection would stay open for 30 seconds.
            oldest.setSoTimeout(20_000);
            assertThat(oldest.getInputStream().read()).isNegative();
        }
    }

    @Test
    void abandoned_health_checks_do_not_block_the_pages_while_the_cluster_is_silent() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                TestProxy proxy = TestProxy.start("127.0.0.1:" + silent.getLocalPort())) {
            // Together, these requests take more memory than the pages have.
            byte[] headers = ("a:b\r\n".repeat(1000) + "\r\n").getBytes(StandardCharsets.US_ASCII);
            for (int i = 0; i < 100; i++) {
                try (Socket socket = startRequest(proxy)) {
                    socket.getOutputStream().write(headers);
                }
            }

            int port = URI.create("http://" + proxy.endpoint()).getPort();
            assertThat(TestProxy.get(port, "/metrics").statusCode()).isEqualTo(200);
        }
    }

    private static Socket startRequest(TestProxy proxy) throws IOException {
        URI address = URI.create("http://" + proxy.endpoint());
        Socket socket = new Socket(address.getHost(), address.getPort());
        socket.getOutputStream().write("GET /health HTTP/1.1\r\n".getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static Status.Code failureOfLongCheck(RawClient client, String methodName) {
        var method = HealthGrpc.getCheckMethod().toBuilder()
                .setFullMethodName(methodName)
                .build();
        HealthCheckRequest check = HealthCheckRequest.newBuilder()
                .setService("\u20ac".repeat(100_000))
                .build();
        Throwable failure = catchThrowable(
                () -> ClientCalls.blockingUnaryCall(client.channel(), method, CallOptions.DEFAULT, check));
        return Status.fromThrowable(failure).getCode();
    }

    /** A member that throttled the agent's connection would need more than two minutes for these requests. */
    @Test
    @Timeout(60)
    void long_invalid_requests_of_one_client_do_not_stall_the_others() throws Exception {
        RequestOp put = RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(bytes("k".repeat(7_000))))
                .build();
        TxnRequest txn = TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(200, put))
                .build();
        try (LocalCluster cluster = LocalCluster.start(folder);
                TestProxy proxy = TestProxy.start(cluster.endpoint());
                RawClient mistaken = RawClient.connect(proxy.endpoint());
                RawClient other = RawClient.connect(proxy.endpoint())) {
            for (int i = 0; i < 100; i++) {
                assertThatThrownBy(() -> mistaken.kv().txn(txn)).hasMessageContaining("too many operations");
                other.put("a", "1");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"watch", "get"})
    void an_abandoned_request_is_charged_while_it_waits_for_the_cluster(String kind) throws Exception {
        String key = "k".repeat(1_400_000);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (LocalCluster cluster = LocalCluster.start(folder);
                FaultInjectingProxy network = FaultInjectingProxy.forServer(cluster.endpoint());
                TestProxy proxy = TestProxy.start(network.endpoint(), "--follow", "k");
                RawClient local = RawClient.connect(proxy.endpoint())) {
            Runnable request = kind.equals("get")
                    ? () -> local.get(key)
                    : () -> local.watch(WatchCreateRequest.newBuilder().setKey(bytes(key)))
                            .cancel();
            proxy.awaitMetric("live_views", 1);
            // Requests that were answered leave no charge behind.
            for (int i = 0; i < 30; i++) {
                request.run();
            }
            network.dropResponses();

            Stream<Throwable> failures = Stream.generate(() -> catchThrowable(() -> Context.current()
                    .withDeadlineAfter(100, TimeUnit.MILLISECONDS, timer)
                    .run(request)));
            assertThat(failures.limit(60)
                            .map(String::valueOf)
                            .filter(failure ->
                                    failure.contains("too many requests") || failure.contains("ENHANCE_YOUR_CALM"))
                            .findFirst())
                    .isPresent();
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void the_padding_of_a_renewal_is_not_kept() throws Exception {
        UnknownFieldSet padding = UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(99, ByteString.copyFrom(new byte[3 << 20]))
                .build();
        try (LocalCluster cluster = LocalCluster.start(folder);
                TestProxy proxy = TestProxy.start(cluster.endpoint(), "--max-send-bytes", "4000000");
                RawClient local = RawClient.connect(proxy.endpoint())) {
            var renewals = local.keepAliveStream();
            renewals.send(LeaseKeepAliveRequest.newBuilder()
                    .setID(local.grant())
                    .setUnknownFields(padding)
                    .build());

            // The member would reject the padded request as too large.
            assertThat(renewals.next().getTTL()).isPositive();
        }
    }

    @Test
    void a_write_whose_response_is_lost_is_not_repeated() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                FaultInjectingProxy network = FaultInjectingProxy.forServer(cluster.endpoint());
                TestProxy proxy = TestProxy.start(network.endpoint());
                RawClient direct = RawClient.connect(cluster.endpoint());
                RawClient local = RawClient.connect(proxy.endpoint())) {
            long before = local.put("a", "1");
            network.dropResponses();
            CompletableFuture<Throwable> write =
                    CompletableFuture.supplyAsync(() -> catchThrowable(() -> local.put("a", "2")));
            TestAgent.await(() -> assertThat(direct.get("a")).isEqualTo("2"));
            network.breakConnections();
            network.heal();

            Status status = Status.fromThrowable(write.get());
            assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(RetryPolicy.ONCE.retries(status)).isFalse();
            assertThat(direct.put("b", "1")).isEqualTo(before + 2);
        }
    }

    @Test
    void reads_watches_and_renewals_leave_a_member_that_hangs() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                FaultInjectingProxy first = FaultInjectingProxy.forServer(cluster.endpoint());
                FaultInjectingProxy second = FaultInjectingProxy.forServer(cluster.endpoint());
                TestProxy proxy =
                        TestProxy.start(first.endpoint() + "," + second.endpoint(), "--dial-keepalive-time=0s");
                RawClient direct = RawClient.connect(cluster.endpoint());
                RawClient local = RawClient.connect(proxy.endpoint())) {
            WatchStream watch = local.watch(prefix("a"));
            var renewals = local.keepAliveStream();
            LeaseKeepAliveRequest renewal =
                    LeaseKeepAliveRequest.newBuilder().setID(direct.grant()).build();
            for (FaultInjectingProxy hanging : List.of(first, second)) {
                hanging.block();
                String value = hanging.endpoint();
                direct.put("a", value);

                TestAgent.await(() -> assertThat(local.get("a")).isEqualTo(value));
                assertThat(watch.events(1)).containsExactly("a=" + value);
                renewals.send(renewal);
                assertThat(renewals.next().getTTL()).isPositive();
                hanging.breakConnections();
                hanging.heal();
            }
        }
    }

    @Test
    void renewals_of_many_clients_share_a_stream_and_each_gets_its_own_answers() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                TestProxy proxy = TestProxy.start(cluster.endpoint());
                RawClient local = RawClient.connect(proxy.endpoint())) {
            var streams = Stream.generate(local::grant)
                    .limit(50)
                    .collect(Collectors.toMap(lease -> lease, lease -> local.keepAliveStream()));
            streams.forEach((lease, stream) ->
                    stream.send(LeaseKeepAliveRequest.newBuilder().setID(lease).build()));

            streams.forEach((lease, stream) -> assertThat(stream.next().getID()).isEqualTo(lease));
            assertThat(proxy.metric("cluster_keep_alive_streams")).isEqualTo(1);
            streams.values().forEach(RawClient.RawStream::cancel);
            proxy.awaitMetric("cluster_keep_alive_streams", 0);
        }
    }

    @Test
    void a_namespace_hides_all_other_keys() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                TestProxy proxy = TestProxy.start(cluster.endpoint(), "--namespace=team/", "--follow=a");
                RawClient direct = RawClient.connect(cluster.endpoint());
                RawClient local = RawClient.connect(proxy.endpoint())) {
            ByteString all = bytes("\0");
            WatchStream watch = local.watch(WatchCreateRequest.newBuilder().setRangeEnd(all));
            long lease = direct.grant();
            direct.kv()
                    .put(PutRequest.newBuilder()
                            .setKey(bytes("z"))
                            .setLease(lease)
                            .build());
            local.putAll(List.of("a", "b"), "1");
            LockResponse lock = LockGrpc.newBlockingStub(local.channel())
                    .lock(LockRequest.newBuilder()
                            .setName(bytes("lock"))
                            .setLease(lease)
                            .build());
            String lockKey = lock.getKey().toStringUtf8();

            assertThat(lockKey).startsWith("lock/");
            assertThat(watch.events(3)).containsExactly("a=1", "b=1", lockKey + "=");
            assertThat(local.get("a")).isEqualTo("1").isEqualTo(direct.get("team/a"));
            assertThat(LeaseGrpc.newBlockingStub(local.channel())
                            .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                                    .setID(lease)
                                    .setKeys(true)
                                    .build())
                            .getKeysList())
                    .containsExactly(lock.getKey());
            assertThatThrownBy(() -> local.put("", "1")).hasMessageContaining("key is not provided");
            assertThat(local.kv()
                            .deleteRange(DeleteRangeRequest.newBuilder()
                                    .setKey(all)
                                    .setRangeEnd(all)
                                    .build())
                            .getDeleted())
                    .isEqualTo(3);
        }
    }

    private static AgentLifecycle start(String commandLine) throws IOException {
        return AgentCommand.parse(List.of(commandLine.split(" ", -1)))
                .<AgentCommand>getCommand()
                .start();
    }

    private static List<String> clientUrls(RawClient client) {
        return ClusterGrpc.newBlockingStub(client.channel())
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .flatMap(member -> member.getClientURLsList().stream())
                .toList();
    }

    @Test
    void the_command_line_of_etcds_proxy_works_and_proxies_list_each_other() throws Exception {
        String flags =
                " --resolver-prefix=proxies --resolver-ttl=60 --insecure-discovery=false --discovery-srv= --debug=false"
                        + " --endpoints-auto-sync-interval=0 --dial-keepalive-time=0 --dial-keepalive-timeout=20s"
                        + " --permit-without-stream=false --namespace= --enable-pprof --cert= --key="
                        + " --max-send-bytes=1572864 --max-recv-bytes=2147483647 --listen-cipher-suites="
                        + " --grpc-keepalive-min-time=5s --grpc-keepalive-interval=2h"
                        + " --grpc-keepalive-timeout=20s --tls-min-version=TLS1.2 --tls-max-version="
                        + " --experimental-serializable-ordering --experimental-leasing-prefix= --metrics-addr="
                        + " --max-concurrent-streams=4294967295 --data-dir=" + folder.resolve("proxy");
        String one = "127.0.0.1:" + FreePort.next();
        String two = "127.0.0.1:" + FreePort.next();
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("data"));
                AgentLifecycle running = new AgentLifecycle();
                RawClient local = RawClient.connect(one)) {
            String command = "grpc-proxy start --endpoints=" + cluster.endpoint() + flags + " --listen-addr=";
            running.own(start(command + one));
            AgentLifecycle second = running.own(start(command + two));
            TestAgent.await(() -> assertThat(clientUrls(local)).containsExactlyInAnyOrder(one, two));

            second.close();

            TestAgent.await(() -> assertThat(clientUrls(local)).containsExactly(one));
        }
    }

    @Test
    void the_gateway_skips_members_that_are_down_and_closes_with_its_member() throws Exception {
        String address = "127.0.0.1:" + FreePort.next();
        try (LocalCluster cluster = LocalCluster.start(folder);
                AgentLifecycle running = new AgentLifecycle();
                RawClient local = RawClient.connect(address)) {
            running.own(start("gateway start --listen-addr=" + address + " --retry-delay=1m0s --endpoints=127.0.0.1:1,"
                    + cluster.clientUrl()));
            String large = "x".repeat(1 << 20);
            local.put("a", large);
            assertThat(local.get("a").equals(large)).isTrue();
            assertThat(TestProxy.get(URI.create("http://" + address).getPort(), "/version")
                            .body())
                    .contains("etcdserver");
            WatchStream watch = local.watch(prefix("a"));

            cluster.member(0).stop();

            assertThatThrownBy(watch::next).hasMessageStartingWith("UNAVAILABLE");
        }
    }

    @Test
    void an_agent_that_would_forward_to_itself_does_not_start() {
        int port = FreePort.next();

        assertThatThrownBy(() -> start("grpc-proxy start --listen-addr=" + port + " --endpoints=localhost:" + port))
                .hasMessageStartingWith("the agent would forward to itself");
    }

    @Test
    void a_renewal_that_the_cluster_holds_up_does_not_hold_up_other_clients() throws Exception {
        CountDownLatch isBlocked = new CountDownLatch(1);
        Server member = NettyServerBuilder.forAddress(TestAgent.loopback(0))
                .addService(ServerServiceDefinition.builder(LeaseGrpc.SERVICE_NAME)
                        .addMethod(
                                LeaseGrpc.getLeaseKeepAliveMethod(),
                                (call, headers) -> renewUntilLeaseOne(call, isBlocked))
                        .build())
                .build()
                .start();
        try (TestProxy proxy = TestProxy.start("127.0.0.1:" + member.getPort());
                RawClient local = RawClient.connect(proxy.endpoint())) {
            var healthy = local.keepAliveStream();
            healthy.send(LeaseKeepAliveRequest.newBuilder().setID(2).build());
            healthy.next();
            local.keepAliveStream()
                    .send(LeaseKeepAliveRequest.newBuilder().setID(1).build());
            isBlocked.await();

            healthy.send(LeaseKeepAliveRequest.newBuilder().setID(3).build());

            assertThat(healthy.next().getID()).isEqualTo(3);
            proxy.awaitMetric("cluster_keep_alive_streams", 2);
        } finally {
            member.shutdownNow();
        }
    }

    private static ServerCall.Listener<LeaseKeepAliveRequest> renewUntilLeaseOne(
            ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call, CountDownLatch isBlocked) {
        call.sendHeaders(new Metadata());
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(LeaseKeepAliveRequest renewal) {
                if (renewal.getID() == 1) {
                    isBlocked.countDown();
                } else {
                    call.sendMessage(LeaseKeepAliveResponse.newBuilder()
                            .setID(renewal.getID())
                            .build());
                    call.request(1);
                }
            }
        };
    }

    @Test
    void a_watch_that_the_cluster_cancels_gets_the_reason() throws Exception {
        WatchResponse rejection = WatchResponse.newBuilder()
                .setCreated(true)
                .setCanceled(true)
                .setWatchId(-1)
                .setCancelReason("too many watchers")
                .build();
        Server member = NettyServerBuilder.forAddress(TestAgent.loopback(0))
                .addService(answering(
                        KVGrpc.getTxnMethod(),
                        TxnResponse.newBuilder()
                                .setHeader(ResponseHeader.newBuilder().setRevision(5))
                                .build()))
                .addService(answering(WatchGrpc.getWatchMethod(), rejection))
                .build()
                .start();
        try (TestProxy proxy = TestProxy.start("127.0.0.1:" + member.getPort(), "--follow=a");
                RawClient local = RawClient.connect(proxy.endpoint())) {
            WatchResponse end = local.watch(prefix("ab").setWatchId(7)).next();

            assertThat(end.getWatchId()).isEqualTo(7);
            assertThat(end.getCancelReason()).isEqualTo("too many watchers");
        } finally {
            member.shutdownNow();
        }
    }

    private static <Q, A> ServerServiceDefinition answering(MethodDescriptor<Q, A> method, A response) {
        return ServerServiceDefinition.builder(method.getServiceName())
                .addMethod(method, (call, headers) -> {
                    call.sendHeaders(new Metadata());
                    call.sendMessage(response);
                    call.close(Status.OK, new Metadata());
                    return new ServerCall.Listener<>() {};
                })
                .build();
    }

    @Test
    void with_a_slow_cluster_no_renewal_is_sent_more_than_twice() throws Exception {
        ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
        AtomicLong received = new AtomicLong();
        Server member = NettyServerBuilder.forAddress(TestAgent.loopback(0))
                .addService(ServerServiceDefinition.builder(LeaseGrpc.SERVICE_NAME)
                        .addMethod(
                                LeaseGrpc.getLeaseKeepAliveMethod(),
                                (call, headers) -> renewSlowly(call, clock, received))
                        .build())
                .build()
                .start();
        try (TestProxy proxy = TestProxy.start("127.0.0.1:" + member.getPort());
                RawClient local = RawClient.connect(proxy.endpoint())) {
            var streams = Stream.generate(local::keepAliveStream).limit(20).toList();
            streams.forEach(stream ->
                    stream.send(LeaseKeepAliveRequest.newBuilder().setID(1).build()));

            streams.forEach(RawClient.RawStream::next);

            assertThat(received).hasValueLessThanOrEqualTo(2L * streams.size());
            proxy.awaitMetric("cluster_keep_alive_streams", 1);
        } finally {
            member.shutdownNow();
            clock.shutdownNow();
        }
    }

    private static ServerCall.Listener<LeaseKeepAliveRequest> renewSlowly(
            ServerCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call,
            ScheduledExecutorService clock,
            AtomicLong received) {
        call.sendHeaders(new Metadata());
        call.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(LeaseKeepAliveRequest renewal) {
                received.incrementAndGet();
                Future<?> unused = clock.schedule(
                        () -> call.sendMessage(LeaseKeepAliveResponse.getDefaultInstance()), 1, TimeUnit.SECONDS);
            }
        };
    }
}
