package dev.pharos.benchmarks.cluster;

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
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** TCP proxies that delay all bytes by the same time, without limiting the bandwidth. Owned by the main thread. */
// The ignored futures belong to scheduled writes.
@SuppressWarnings("FutureReturnValueIgnored")
public final class DelayedNetwork implements AutoCloseable {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final Duration oneWay;
    private final Map<Integer, Integer> proxyPorts = new HashMap<>();

    public DelayedNetwork(Duration oneWay) {
        this.oneWay = oneWay;
    }

    /** Returns the local port that leads to a server's port. Without a delay, that is the same one. */
    public int portTo(int serverPort) {
        return oneWay.isZero() ? serverPort : proxyPorts.computeIfAbsent(serverPort, this::listen);
    }

    private int listen(int serverPort) {
        Channel listener = new ServerBootstrap()
                .group(loop)
                .channel(EpollServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel client) {
                        connect(client, serverPort);
                    }
                })
                .bind("127.0.0.1", 0)
                .syncUninterruptibly()
                .channel();
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    private void connect(Channel client, int serverPort) {
        ChannelFuture server = new Bootstrap()
                .group(loop)
                .channel(EpollSocketChannel.class)
                .handler(new Forwarder(client))
                .connect("127.0.0.1", serverPort);
        client.pipeline().addLast(new Forwarder(server.channel()));
        server.addListener(connected -> {
            if (connected.isSuccess()) {
                client.config().setAutoRead(true);
            } else {
                client.close();
            }
        });
    }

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
            loop.schedule(() -> other.close(), oneWay.toNanos(), TimeUnit.NANOSECONDS);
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
