package dev.pharos.server.network;

import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.InternalNettyServerBuilder;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A listener for gRPC, optionally with HTTP/1.1 on the same port. */
final class GrpcListener implements BoundListener {
    static final int BACKLOG = 4096;
    private static final int WINDOW_BYTES = 1 << 20;

    /**
     * gRPC's own error for compressed messages beyond the limit differs from that of Go servers. Therefore it accepts
     * somewhat longer messages, and {@link GrpcRequestValidator} refuses them with the expected error.
     */
    private static final int EXTRA_MESSAGE_BYTES = 16 << 20;

    private final Server server;
    private final Optional<HttpConnectionGroup> http;

    private GrpcListener(Server server, Optional<HttpConnectionGroup> http) {
        this.server = server;
        this.http = http;
    }

    static GrpcListener open(
            ListenAddress address,
            ListenOptions options,
            ListenerProtocols protocols,
            EventLoops loops,
            ConnectionLimit limit) {
        Optional<HttpConnectionGroup> http = protocols.http().map(HttpConnectionGroup::new);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        EventLoops.socketAddress(address),
                        credentials(http, options, protocols.grpc().orElseThrow()))
                .channelFactory(limit.channels(
                        loops.serverChannelType(address),
                        connection -> protocols.installTls(connection, options.protocolTimeout())))
                .bossEventLoopGroup(loops.group())
                .workerEventLoopGroup(loops.group())
                .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
                .directExecutor()
                // HTTP/1.1 connections never complete gRPC's handshake; ProtocolSniffer has its own timeout.
                .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS)
                .fallbackHandlerRegistry(
                        new UnknownMethodRegistry(protocols.grpc().orElseThrow()));
        protocols.grpc().orElseThrow().tracers().forEach(builder::addStreamTracerFactory);
        loops.options(address, options.reuse()).forEach(option -> builder.withOption(option, true));
        limit(builder, options);
        InternalNettyServerBuilder.setStatsEnabled(builder, false);
        InternalNettyServerBuilder.setTracingEnabled(builder, false);
        ResponseFlowControl flowControl =
                new ResponseFlowControl(protocols.grpc().orElseThrow().responseLimits());
        for (ServerServiceDefinition service : protocols.grpc().orElseThrow().services()) {
            builder.addService(flowControl.of(GrpcRequestValidator.of(
                    service, protocols.grpc().orElseThrow(), options.maxInboundMessageBytes())));
        }
        try {
            return new GrpcListener(builder.build().start(), http);
        } catch (IOException refused) {
            throw ListenException.bind(address, refused);
        }
    }

    private static ServerCredentials credentials(
            Optional<HttpConnectionGroup> http, ListenOptions options, GrpcServerConfig services) {
        return InternalNettyServerCredentials.create(new SharedPortNegotiator(http, options, services));
    }

    private static void limit(NettyServerBuilder builder, ListenOptions options) {
        KeepAlive keepAlive = options.keepAlive();
        long pingNanos = keepAlive.serverInterval().isZero()
                ? Long.MAX_VALUE
                : keepAlive.serverInterval().toNanos();
        builder.maxInboundMessageSize(Math.addExact(options.maxInboundMessageBytes(), EXTRA_MESSAGE_BYTES))
                .maxInboundMetadataSize(options.maxInboundMetadataBytes())
                .maxConcurrentCallsPerConnection(options.maxConcurrentStreams())
                .flowControlWindow(WINDOW_BYTES)
                // This limit also counts resets that the server sends because of the client.
                .maxRstFramesPerWindow(FloodGuard.MAX_RESETS, FloodGuard.WINDOW_SECONDS)
                .keepAliveTime(pingNanos, TimeUnit.NANOSECONDS)
                .keepAliveTimeout(keepAlive.serverTimeout().toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveTime(keepAlive.minClientInterval().toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(keepAlive.idlePings() == KeepAlive.IdlePings.PERMITTED);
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
}
