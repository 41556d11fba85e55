package dev.pharos.benchmarks.sites;

import dev.pharos.wire.internal.EventLoopShutdown;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A TCP proxy that delays all bytes by the same time, like a long line, without limiting the bandwidth. */
final class DelayProxy implements AutoCloseable {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final Duration oneWay;
    private final int port;

    DelayProxy(int serverPort, Duration oneWay) throws InterruptedException {
        this.oneWay = oneWay;
        Channel listener = new ServerBootstrap()
                .group(loop)
                .channel(EpollServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel client) {
                        ChannelFuture server = new Bootstrap()
                                .group(loop)
                                .channel(EpollSocketChannel.class)
                                .handler(new Forwarder(client))
                                .connect("127.0.0.1", serverPort);
                        client.pipeline().addLast(new Forwarder(server.channel()));
                        server.addListener(connected -> client.config().setAutoRead(true));
                    }
                })
                .bind("127.0.0.1", 0)
                .sync()
                .channel();
        this.port = ((InetSocketAddress) listener.localAddress()).getPort();
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    // The ignored futures belong to scheduled writes.
    @SuppressWarnings("FutureReturnValueIgnored")
    private final class Forwarder extends ChannelInboundHandlerAdapter {
        private final Channel other;

        Forwarder(Channel other) {
            this.other = other;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            loop.schedule(() -> other.writeAndFlush(bytes), oneWay.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            other.close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable reset) {
            context.close();
        }
    }

    @Override
    public void close() {
        EventLoopShutdown.complete(loop);
    }
}
