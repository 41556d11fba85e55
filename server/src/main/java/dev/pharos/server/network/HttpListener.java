package dev.pharos.server.network;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.net.InetSocketAddress;
import java.time.Duration;

/** A listener for HTTP/1.1 only. */
final class HttpListener implements BoundListener {
    private final Channel server;
    private final HttpConnectionGroup connections;

    private HttpListener(Channel server, HttpConnectionGroup connections) {
        this.server = server;
        this.connections = connections;
    }

    static HttpListener open(
            ListenAddress address,
            ListenOptions options,
            ListenerProtocols protocols,
            EventLoops loops,
            ConnectionLimit limit) {
        HttpConnectionGroup connections =
                new HttpConnectionGroup(protocols.http().orElseThrow());
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(loops.group())
                .channelFactory(limit.channels(
                        loops.serverChannelType(address),
                        connection -> protocols.installTls(connection, options.protocolTimeout())))
                .option(ChannelOption.SO_BACKLOG, GrpcListener.BACKLOG)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        connections.add(channel);
                    }
                });
        loops.options(address, options.reuse()).forEach(option -> bootstrap.option(option, true));
        ChannelFuture bound = bootstrap.bind(EventLoops.socketAddress(address)).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw ListenException.bind(address, bound.cause());
        }
        return new HttpListener(bound.channel(), connections);
    }

    @Override
    public int port() {
        return server.localAddress() instanceof InetSocketAddress tcp ? tcp.getPort() : -1;
    }

    @Override
    public void shutdown() {
        server.close().awaitUninterruptibly();
        connections.closeGracefully();
    }

    @Override
    public boolean awaitTermination(Duration time) throws InterruptedException {
        return connections.awaitTermination(time);
    }

    @Override
    public void shutdownNow() {
        connections.closeImmediately();
    }
}
