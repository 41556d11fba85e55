package dev.pharos.server.network;

import dev.pharos.runtime.budget.ConnectionCloser;
import dev.pharos.runtime.budget.FairReadHandler;
import dev.pharos.runtime.budget.RequestFrameMeter;
import dev.pharos.runtime.budget.UnreadBytesLimit;
import dev.pharos.server.config.ServerOptions.ServiceOptions.KeepAliveOptions;
import dev.pharos.server.network.ListenerGroup.BoundListener;
import dev.pharos.server.network.limits.ConnectionActivity;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.internal.GrpcRejection;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerBuilder;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A listener for gRPC, optionally with HTTP/1.1 on the same port. */
record GrpcListener(Server server, Optional<HttpConnectionGroup> http) implements BoundListener {
    static final int BACKLOG = 4096;
    private static final int WINDOW_BYTES = 1 << 20;

    /** The size limit for the headers of a call, including tokens. */
    private static final int MAX_METADATA_BYTES = 16 * 1024;

    /**
     * gRPC's own error for compressed messages beyond the limit differs from that of Go servers. Therefore it accepts
     * somewhat longer messages, and {@link LimitedCall} rejects them with the expected error.
     */
    private static final int EXTRA_MESSAGE_BYTES = 16 << 20;

    static GrpcListener open(
            ListenAddress address,
            ListenOptions options,
            ListenerProtocols protocols,
            EventLoops loops,
            ConnectionLimit limit) {
        GrpcServerConfig grpc = protocols.grpc().orElseThrow();
        Optional<HttpConnectionGroup> http = protocols.http().map(HttpConnectionGroup::new);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        EventLoops.socketAddress(address),
                        InternalNettyServerCredentials.create(new SharedPortNegotiator(http, options, grpc)))
                .channelFactory(limit.channels(
                        loops.serverChannelType(address),
                        connection -> protocols.installTls(connection, options.protocolTimeout())))
                .bossEventLoopGroup(loops.group())
                .workerEventLoopGroup(loops.group())
                .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
                .directExecutor()
                .addStreamTracerFactory(RequestFrameMeter.TRACERS)
                // HTTP/1.1 connections never complete gRPC's handshake; ProtocolSniffer has its own timeout.
                .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
                .fallbackHandlerRegistry(new UnknownMethodRegistry(grpc));
        grpc.tracers().forEach(builder::addStreamTracerFactory);
        loops.options(address, options.sockets()).forEach(option -> builder.withOption(option, true));
        limit(builder, options);
        InternalNettyServerBuilder.setStatsEnabled(builder, false);
        InternalNettyServerBuilder.setTracingEnabled(builder, false);

        for (ServerServiceDefinition service : grpc.services()) {
            builder.addService(LimitedCall.limit(service, grpc, options.maxInboundMessageBytes(), false));
        }
        try {
            return new GrpcListener(builder.build().start(), http);
        } catch (IOException failure) {
            throw ListenException.bind(address, failure);
        }
    }

    private static void limit(NettyServerBuilder builder, ListenOptions options) {
        KeepAliveOptions keepAlive = options.keepAlive();
        long pingNanos = keepAlive.interval().isZero()
                ? Long.MAX_VALUE
                : keepAlive.interval().toNanos();
        builder.maxInboundMessageSize(Math.addExact(options.maxInboundMessageBytes(), EXTRA_MESSAGE_BYTES))
                .maxInboundMetadataSize(MAX_METADATA_BYTES)
                .maxConcurrentCallsPerConnection(options.maxConcurrentStreams())
                .flowControlWindow(WINDOW_BYTES)
                .keepAliveTime(pingNanos, TimeUnit.NANOSECONDS)
                .keepAliveTimeout(keepAlive.timeout().toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveTime(keepAlive.minTime().toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(false);
    }

    @Override
    public int port() {
        return server.getPort();
    }

    @Override
    public void shutdown() {
        server.shutdown();
        http.ifPresent(HttpConnectionGroup::closeGracefully);
    }

    @Override
    public boolean awaitTermination(Duration time) throws InterruptedException {
        return server.awaitTermination(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void shutdownNow() {
        server.shutdownNow();
        http.ifPresent(HttpConnectionGroup::closeImmediately);
    }

    /** Rejects calls of unknown services and methods with the error messages of Go's gRPC server. Thread-safe. */
    private static final class UnknownMethodRegistry extends HandlerRegistry {

        private final Set<String> services;

        UnknownMethodRegistry(GrpcServerConfig grpc) {
            services = grpc.services().stream()
                    .map(service -> service.getServiceDescriptor().getName())
                    .collect(Collectors.toUnmodifiableSet());
        }

        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String fullName, @Nullable String authority) {
            Status rejection = ErrorExplanation.shorten(rejectionOf(fullName));
            var method = MethodDescriptor.newBuilder(LimitedCall.UNPARSED, LimitedCall.UNPARSED)
                    .setType(MethodDescriptor.MethodType.UNKNOWN)
                    .setFullMethodName(fullName)
                    .build();
            return ServerMethodDefinition.create(method, (call, headers) -> {
                call.close(rejection, new Metadata());
                return new ServerCall.Listener<>() {};
            });
        }

        private Status rejectionOf(String fullName) {
            int slash = fullName.lastIndexOf('/');
            if (slash < 0) {
                return Status.UNIMPLEMENTED.withDescription("malformed method name: \"/" + fullName + "\"");
            }
            String service = fullName.substring(0, slash);
            return services.contains(service)
                    ? GrpcRejection.unknownMethod(fullName.substring(slash + 1), service)
                    : GrpcRejection.unknownService(service);
        }
    }

    /**
     * Puts a {@link ProtocolSniffer} in front of gRPC's own protocol negotiation. If the connection uses gRPC, it
     * gets the handlers that limit messages and open calls and share the event loop fairly.
     */
    private static final class SharedPortNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
        private final InternalProtocolNegotiator.ProtocolNegotiator plaintext =
                InternalProtocolNegotiators.serverPlaintext();
        private final Optional<HttpConnectionGroup> http;
        private final ListenOptions options;
        private final ResponseLimits limits;

        SharedPortNegotiator(Optional<HttpConnectionGroup> http, ListenOptions options, GrpcServerConfig services) {
            this.http = http;
            this.options = options;
            this.limits = services.responseLimits();
        }

        @Override
        public AsciiString scheme() {
            return plaintext.scheme();
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
            return new ProtocolSniffer(connection -> newGrpcHandler(connection, grpc), http, options.protocolTimeout());
        }

        private ChannelHandler newGrpcHandler(Channel connection, GrpcHttp2ConnectionHandler grpc) {
            UnreadBytesLimit.install(
                    connection,
                    options.budget().memory(),
                    ConnectionActivity.of(connection)::tenant,
                    options.budget().onRejection());
            ConnectionCloser.ignoreCloseWhenClosed(connection);
            grpc.decoder().frameListener(new GrpcRequestFilter(connection, grpc, options, limits.rejectionMemory()));
            return new FairReadHandler(plaintext.newHandler(grpc), System::nanoTime);
        }

        @Override
        public void close() {
            plaintext.close();
        }
    }
}
