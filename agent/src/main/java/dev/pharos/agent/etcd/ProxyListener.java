package dev.pharos.agent.etcd;

import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.runtime.budget.ConnectionCloser;
import dev.pharos.runtime.budget.FairReadHandler;
import dev.pharos.runtime.budget.RequestFrameMeter;
import dev.pharos.runtime.http.HttpConnections;
import dev.pharos.runtime.http.HttpService;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.InternalWriteBufferingAndExceptionHandlerUtils;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A port for gRPC that also serves pages for monitoring, as that of etcd's proxy does. */
public final class ProxyListener {
    private static final int BACKLOG = 4096;

    /**
     * The address and its limits.
     *
     * @param maxCalls the maximum number of concurrent calls per connection
     */
    public record Options(
            InetSocketAddress address, Optional<ProxyTls> tls, Pings pings, int maxRequestBytes, int maxCalls) {}

    /**
     * HTTP/2 pings.
     *
     * @param minClientInterval how often clients may send them
     * @param interval after how much silence the listener sends one; zero for never
     */
    public record Pings(Duration minClientInterval, Duration interval, Duration timeout) {}

    private ProxyListener() {}

    /** Starts to listen. The event loop runs all connections and calls. */
    static Server open(
            Options options, AgentMemoryPlan memory, EventLoop loop, HandlerRegistry methods, HttpService.Handler pages)
            throws IOException {
        Pings pings = options.pings();
        CallLimits limits = new CallLimits(memory, options.maxRequestBytes(), loop);
        Negotiator negotiator = new Negotiator(options.tls(), HttpConnections.forPages(), pages, limits);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        options.address(), InternalNettyServerCredentials.create(negotiator))
                .channelType(NioServerSocketChannel.class)
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .executor(loop)
                .addStreamTracerFactory(RequestFrameMeter.TRACERS)
                .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
                .fallbackHandlerRegistry(methods)
                .intercept(limits)
                .maxInboundMessageSize(options.maxRequestBytes())
                .maxConcurrentCallsPerConnection(options.maxCalls())
                .permitKeepAliveTime(pings.minClientInterval().toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(nanosOrNever(pings.interval()), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(nanosOrNever(pings.timeout()), TimeUnit.NANOSECONDS);
        try {
            return builder.build().start();
        } catch (IOException unusable) {
            throw unusable.getCause() instanceof IOException reason ? reason : unusable;
        }
    }

    private static long nanosOrNever(Duration time) {
        return time.isZero() ? Long.MAX_VALUE : time.toNanos();
    }

    private record Negotiator(
            Optional<ProxyTls> tls, HttpConnections pageConnections, HttpService.Handler pages, CallLimits limits)
            implements InternalProtocolNegotiator.ProtocolNegotiator {
        @Override
        public AsciiString scheme() {
            return AsciiString.of(tls.isPresent() ? "https" : "http");
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
            return new ProtocolDetector(this, grpc);
        }

        @Override
        public void close() {}
    }

    /** Installs the handlers for a connection's protocol. gRPC closes connections that stay silent. */
    private static final class ProtocolDetector extends ByteToMessageDecoder {
        /** HTTP/2 begins with "PRI", which is not an HTTP/1.1 method. */
        private static final int PRI = ('P' << 16) | ('R' << 8) | 'I';

        private final Negotiator negotiator;
        private final GrpcHttp2ConnectionHandler grpc;

        ProtocolDetector(Negotiator negotiator, GrpcHttp2ConnectionHandler grpc) {
            this.negotiator = negotiator;
            this.grpc = grpc;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            negotiator.tls().ifPresent(tls -> tls.install(ctx.channel()));
            negotiator.limits().admit(ctx.channel(), grpc);
        }

        /** Holds back the start of gRPC's negotiation until the protocol is known. */
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
            if (!(event instanceof ProtocolNegotiationEvent)) {
                super.userEventTriggered(ctx, event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < 3 || !ctx.channel().isActive()) {
                return;
            }
            if (in.getMedium(in.readerIndex()) == PRI) {
                ChannelHandler http2 =
                        InternalProtocolNegotiators.serverPlaintext().newHandler(grpc);
                ctx.pipeline().addAfter(ctx.name(), null, new FairReadHandler(http2, System::nanoTime));
                ConnectionCloser.ignoreCloseWhenClosed(ctx.channel());
                ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.getDefault());
            } else {
                InternalWriteBufferingAndExceptionHandlerUtils.writeBufferingAndRemove(ctx.channel());
                HttpService.serve(ctx.pipeline(), negotiator.pageConnections(), negotiator.pages());
            }
            ctx.pipeline().remove(this);
        }
    }
}
