package dev.pharos.client.internal.channel;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.metrics.ClientMeter;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.internal.tls.ClientTls;
import dev.pharos.wire.internal.tls.ReloadingFiles;
import io.grpc.Attributes;
import io.grpc.ClientTransportFilter;
import io.grpc.netty.NegotiationType;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;

/**
 * Creates the gRPC channel of an endpoint from the connection options. A new channel doesn't connect yet. Thread-safe.
 */
final class ConnectionFactory {
    private final ConnectionOptions options;
    private final ClientMetrics metrics;
    private final EventLoopGroup eventLoops;

    @GuardedBy("this")
    private @Nullable ReloadingSslContext tls;

    /** @throws IllegalArgumentException if the TLS files can't be used */
    ConnectionFactory(ConnectionOptions options, EventLoopGroup eventLoops, ClientMetrics metrics) {
        this.options = options;
        this.metrics = metrics;
        this.eventLoops = eventLoops;
        this.tls = options.tls().map(ReloadingSslContext::new).orElse(null);
    }

    GrpcConnection create(Endpoint endpoint, GrpcConnection.Verifier verifier) {
        Duration timeout = options.connectTimeout();
        int timeoutMillis = (int) Math.min(Math.max(1, timeout.toMillis()), Integer.MAX_VALUE);
        NettyChannelBuilder builder = channelBuilder(endpoint)
                .channelFactory(() -> newSocket(endpoint))
                .eventLoopGroup(eventLoops)
                .directExecutor()
                .withOption(ChannelOption.ALLOCATOR, HeapAllocator.INSTANCE)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, timeoutMillis)
                .maxInboundMessageSize(options.messageLimits().maxReceiveBytes())
                .intercept(new TransportFailureInterceptor())
                .disableRetry();
        // Old versions of gRPC have no transport filters. They can still be used without metrics.
        if (metrics != ClientMetrics.NONE) {
            builder.addTransportFilter(new ClientTransportFilter() {
                @Override
                public Attributes transportReady(Attributes connection) {
                    metrics.add(ClientMeter.CONNECTIONS, 1);
                    return connection;
                }
            });
        }
        Duration keepAliveTime = options.keepAlive().time();
        if (!keepAliveTime.isZero()) {
            builder.keepAliveTime(keepAliveTime.toNanos(), TimeUnit.NANOSECONDS)
                    .keepAliveTimeout(options.keepAlive().timeout().toNanos(), TimeUnit.NANOSECONDS);
        }
        if (usesTls(endpoint)) {
            builder.negotiationType(NegotiationType.TLS).sslContext(tls());
            options.tls().flatMap(ClientTls::serverName).ifPresent(builder::overrideAuthority);
        } else {
            builder.negotiationType(NegotiationType.PLAINTEXT);
        }
        return new GrpcConnection(endpoint, builder.build(), timeout.toNanos(), verifier);
    }

    ClientMetrics metrics() {
        return metrics;
    }

    /** A numeric address bypasses gRPC's name resolvers, of which the application may have installed others. */
    private static NettyChannelBuilder channelBuilder(Endpoint endpoint) {
        Optional<Path> path = endpoint.path();
        if (path.isPresent()) {
            return NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(path.get()))
                    .overrideAuthority("localhost");
        }
        NettyChannelBuilder builder = isSingleAddress(endpoint)
                ? NettyChannelBuilder.forAddress(new InetSocketAddress(endpoint.host(), endpoint.port()))
                : NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                        .defaultLoadBalancingPolicy(HappyEyeballsLoadBalancer.register());
        return builder.overrideAuthority(endpoint.address());
    }

    private Channel newSocket(Endpoint endpoint) {
        Channel socket = endpoint.path().isPresent() ? new NioDomainSocketChannel() : new NioSocketChannel();
        if (usesTls(endpoint)) {
            socket.pipeline().addFirst(new RecordSizeLimit());
        }
        return socket;
    }

    /**
     * Whether the endpoint is a numeric address or a socket path, and not a name that may stand for several servers.
     */
    static boolean isSingleAddress(Endpoint endpoint) {
        String host = endpoint.host();
        return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
    }

    boolean usesTls(Endpoint endpoint) {
        return switch (endpoint.scheme()) {
            case NONE -> options.tls().isPresent();
            case HTTPS, UNIXS -> true;
            case HTTP, UNIX -> false;
        };
    }

    private synchronized ReloadingSslContext tls() {
        if (tls == null) {
            tls = new ReloadingSslContext(new ClientTls(Optional.empty(), Optional.empty(), Optional.empty()));
        }
        return tls;
    }

    /** Describes why changed TLS files couldn't be loaded; empty if there is no problem. */
    synchronized String tlsReloadFailure() {
        return tls == null ? "" : tls.reloadFailure();
    }

    /**
     * An {@link SslContext} that uses the newest certificate files for each new connection. If they can't be used, for
     * example because only one of them has been written yet, it keeps the previous content and logs a warning.
     *
     * <p>Each new connection checks the files' timestamps on the network thread. This takes microseconds on a local
     * disk; don't put the files on a network file system. Thread-safe.
     */
    static final class ReloadingSslContext extends SslContext {
        private static final String RELOAD_FAILED =
                "cannot reload the changed TLS files; the previous content remains in use: ";

        private final ReloadingFiles<SslContext> context;

        /** @throws IllegalArgumentException if the files can't be used */
        ReloadingSslContext(ClientTls tls) {
            this.context = new ReloadingFiles<>(
                    tls.files(),
                    tls::loadForGrpc,
                    reason -> System.getLogger(ReloadingSslContext.class.getName())
                            .log(Level.WARNING, RELOAD_FAILED + reason));
        }

        /** Describes why the changed files couldn't be loaded; empty if there is no problem. */
        String reloadFailure() {
            String reason = context.failure();
            return reason.isEmpty() ? "" : RELOAD_FAILED + reason;
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator buffers) {
            return context.refresh().newEngine(buffers);
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator buffers, String host, int port) {
            return context.refresh().newEngine(buffers, host, port);
        }

        @Override
        public boolean isClient() {
            return true;
        }

        /** These properties don't depend on the files. */
        @Override
        public List<String> cipherSuites() {
            return context.latest().cipherSuites();
        }

        // Netty's abstract method has a deprecated return type.
        @SuppressWarnings("deprecation")
        @Override
        public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
            return context.latest().applicationProtocolNegotiator();
        }

        @Override
        public SSLSessionContext sessionContext() {
            return context.latest().sessionContext();
        }
    }

    /**
     * Makes each TLS record complete the writes that it contains, as {@link SendTracer} requires. By default, Netty
     * passes the TLS engine more bytes than the JDK puts into a TLS 1.3 record, and then completes the writes only with
     * a later record. A request could thus arrive and still count as unsent.
     */
    private static final class RecordSizeLimit extends ChannelOutboundHandlerAdapter {
        /** The JDK's limit is 16,367 bytes. */
        private static final int RECORD_BYTES = 16_000;

        /** gRPC adds the TLS handler later, and offers no way to configure it. Its first write is the handshake. */
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) throws Exception {
            SslHandler tls = ctx.pipeline().get(SslHandler.class);
            if (tls != null) {
                tls.setWrapDataSize(RECORD_BYTES);
                ctx.pipeline().remove(this);
            }
            super.write(ctx, message, promise);
        }
    }

    /**
     * Gives Netty ordinary heap buffers. The first allocation from one of its pools starts parts of the JDK Flight
     * Recorder and reserves a chunk of direct memory, which is a large part of the cost of a short-lived client.
     */
    private static final class HeapAllocator extends AbstractByteBufAllocator {
        static final HeapAllocator INSTANCE = new HeapAllocator();

        @Override
        public ByteBuf ioBuffer(int initialCapacity) {
            return heapBuffer(initialCapacity);
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity);
        }

        /** Only native TLS engines insist on direct buffers. */
        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            return UnpooledByteBufAllocator.DEFAULT.directBuffer(initialCapacity, maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }
    }
}
