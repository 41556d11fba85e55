package dev.pharos.benchmarks.load;

import dev.pharos.wire.internal.EventLoopShutdown;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * gRPC connections to one server. One event loop handles all of them and runs the callbacks, because a second thread
 * would take processor time from the server. Thread-safe.
 */
public final class Connections implements AutoCloseable {
    private static final int CONNECT_SECONDS = 20;
    private static final int WINDOW_BYTES = 1 << 20;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** Opens the connections and waits until all are ready. */
    public Connections(Endpoint endpoint, int count) throws InterruptedException {
        this(endpoint, count, InsecureChannelCredentials.create(), new Metadata());
    }

    /** Opens connections that may use TLS, and that add these headers to each call. */
    Connections(Endpoint endpoint, int count, ChannelCredentials tls, Metadata headers) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            channels.add(NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port(), tls)
                    .intercept(
                            headers.keys().isEmpty()
                                    ? List.of()
                                    : List.of(MetadataUtils.newAttachHeadersInterceptor(headers)))
                    .eventLoopGroup(loop)
                    .channelType(EpollSocketChannel.class)
                    .directExecutor()
                    .disableRetry()
                    .flowControlWindow(WINDOW_BYTES)
                    .maxInboundMessageSize(Integer.MAX_VALUE)
                    .build());
        }
        channels.forEach(channel -> channel.getState(true));
        try {
            awaitReady();
        } catch (LoadException | InterruptedException failure) {
            close();
            throw failure;
        }
    }

    /** Otherwise, requests that wait for their connection would count as slow. */
    private void awaitReady() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CONNECT_SECONDS);
        for (ManagedChannel channel : channels) {
            while (channel.getState(true) != ConnectivityState.READY) {
                if (System.nanoTime() - deadline > 0) {
                    throw new LoadException("no connection within " + CONNECT_SECONDS + " s", null);
                }
                Thread.sleep(1);
            }
        }
    }

    /** Logs in, and returns the headers with the token. */
    Metadata logIn(String user, String password) {
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                AuthGrpc.newBlockingStub(channels.get(0))
                        .withDeadlineAfter(CONNECT_SECONDS, TimeUnit.SECONDS)
                        .authenticate(request)
                        .getToken());
        return headers;
    }

    public int count() {
        return channels.size();
    }

    /** Creates a call on the connection with this number, modulo the number of connections. */
    public ClientCall<byte[], byte[]> call(int number, MethodDescriptor<byte[], byte[]> method) {
        return channels.get(Math.floorMod(number, channels.size())).newCall(method, CallOptions.DEFAULT);
    }

    /** Makes one call on the first connection and waits for the response. */
    public byte[] ask(MethodDescriptor<byte[], byte[]> method, byte[] request, long timeoutSeconds)
            throws InterruptedException {
        return ask(method, request, Duration.ofSeconds(timeoutSeconds));
    }

    /** Makes one call on the first connection and waits for the response. */
    public byte[] ask(MethodDescriptor<byte[], byte[]> method, byte[] request, Duration timeout)
            throws InterruptedException {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        ClientCall<byte[], byte[]> call = call(0, method);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] message) {
                        answer.complete(message);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        answer.completeExceptionally(status.asRuntimeException());
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
        try {
            return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException failure) {
            call.cancel("given up", failure);
            throw new LoadException(method.getFullMethodName() + " was not answered", failure);
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        EventLoopShutdown.complete(loop);
    }
}
