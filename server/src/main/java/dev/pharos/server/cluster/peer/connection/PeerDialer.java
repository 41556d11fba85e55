package dev.pharos.server.cluster.peer.connection;

import dev.pharos.runtime.budget.ConnectionCloser;
import dev.pharos.server.network.EventLoops;
import dev.pharos.server.network.tls.TlsContext;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Opens HTTP connections to other members. Thread-safe. */
public final class PeerDialer implements AutoCloseable {
    private static final int MAX_CHUNK_BYTES = 64 * 1024;
    private static final int MAX_QUEUED_LOOKUPS = 64;

    private final EventLoops eventLoops;
    private final Duration dialTimeout;
    private final TlsContext tls;
    private final ExecutorService lookups = PeerThreads.newPool("peer-names", 1, MAX_QUEUED_LOOKUPS);
    private final AddressResolverGroup<InetSocketAddress> resolver = new AddressResolverGroup<>() {
        @Override
        protected AddressResolver<InetSocketAddress> newResolver(EventExecutor loop) {
            return new BackgroundHostResolver(loop).asAddressResolver();
        }
    };

    public PeerDialer(EventLoops eventLoops, Duration dialTimeout, TlsContext tls) {
        this.tls = tls;
        this.eventLoops = eventLoops;
        this.dialTimeout = dialTimeout;
    }

    public EventLoop nextLoop() {
        return eventLoops.group().next();
    }

    /**
     * Connects and adds the handler at the end of the pipeline.
     *
     * @param timeout closes the connection if nothing arrives for this long; zero for no timeout
     */
    ChannelFuture connect(PeerUrl url, EventLoop loop, Duration timeout, ChannelHandler handler) {
        return new Bootstrap()
                .group(loop)
                .channel(eventLoops.clientChannelType())
                .resolver(resolver)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) dialTimeout.toMillis())
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (url.isSecure()) {
                            channel.pipeline().addLast(tls.newClientHandler(channel, url.host(), url.port()));
                        }
                        channel.pipeline()
                                .addLast(new ReadTimeoutHandler(timeout.toNanos(), TimeUnit.NANOSECONDS))
                                .addLast(ConnectionCloser.closingOnFailure(new HttpRequestEncoder()))
                                .addLast(
                                        new HttpResponseDecoder(
                                                new HttpDecoderConfig().setMaxChunkSize(MAX_CHUNK_BYTES)),
                                        handler);
                    }
                })
                .connect(InetSocketAddress.createUnresolved(url.host(), url.port()));
    }

    @Override
    public void close() {
        lookups.shutdownNow();
        resolver.close();
    }

    /** Resolves host names on another thread, because a DNS lookup would block the event loop. Thread-safe. */
    private final class BackgroundHostResolver extends InetNameResolver {
        BackgroundHostResolver(EventExecutor loop) {
            super(loop);
        }

        @Override
        protected void doResolve(String name, Promise<InetAddress> promise) {
            byte[] literal = NetUtil.createByteArrayFromIpAddressString(name);
            if (literal == null) {
                lookUp(promise, () -> promise.trySuccess(InetAddress.getByName(name)));
                return;
            }
            try {
                promise.setSuccess(InetAddress.getByAddress(name, literal));
            } catch (UnknownHostException impossible) {
                promise.setFailure(impossible);
            }
        }

        @Override
        protected void doResolveAll(String name, Promise<List<InetAddress>> promise) {
            lookUp(promise, () -> promise.trySuccess(List.of(InetAddress.getAllByName(name))));
        }

        private void lookUp(Promise<?> promise, Lookup lookup) {
            try {
                lookups.execute(() -> {
                    try {
                        lookup.run();
                    } catch (UnknownHostException unknown) {
                        promise.tryFailure(unknown);
                    }
                });
            } catch (RejectedExecutionException rejected) {
                promise.tryFailure(rejected);
            }
        }
    }

    /** A blocking DNS lookup. */
    @FunctionalInterface
    private interface Lookup {
        void run() throws UnknownHostException;
    }
}
