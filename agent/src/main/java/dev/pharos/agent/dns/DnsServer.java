package dev.pharos.agent.dns;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.agent.dns.DnsResponder.Transport;
import dev.pharos.runtime.budget.ConnectionCloser;
import dev.pharos.wire.internal.EventLoopShutdown;
import dev.pharos.wire.internal.Tenant;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.LengthFieldPrepender;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Serves DNS at one address, over UDP and TCP, on one thread. Thread-safe. */
public final class DnsServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(DnsServer.class.getName());
    private static final int MAX_TCP_CONNECTIONS = 256;
    private static final int TCP_IDLE_SECONDS = 10;
    private static final int LENGTH_BYTES = 2;
    private static final int MAX_UNREAD_BYTES = 128 * 1024;
    private static final int DATAGRAMS_PER_READ = 64;
    private static final int UDP_BUFFER_BYTES = 1 << 20;

    private final DnsResponder responder;
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("dns", true), NioIoHandler.newFactory());

    /** Oldest first. Owned by the event loop. */
    private final Set<Channel> connections = new LinkedHashSet<>();

    /**
     * Starts to listen.
     *
     * @throws IOException if the address can't be used
     */
    public DnsServer(InetSocketAddress address, DnsResponder responder) throws IOException {
        this.responder = responder;
        for (ChannelFuture binding : List.of(udp().bind(address), tcp().bind(address))) {
            if (!binding.awaitUninterruptibly().isSuccess()) {
                close();
                throw new IOException(String.valueOf(binding.cause().getMessage()), binding.cause());
            }
        }
    }

    private Bootstrap udp() {
        return new Bootstrap()
                .group(loop)
                .channel(NioDatagramChannel.class)
                .option(ChannelOption.SO_RCVBUF, UDP_BUFFER_BYTES)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(DnsResponder.MAX_UDP_BYTES)
                                .maxMessagesPerRead(DATAGRAMS_PER_READ))
                .handler(new UdpHandler());
    }

    private ServerBootstrap tcp() {
        return new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, new WriteBufferWaterMark(0, MAX_UNREAD_BYTES))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        admit(connection);
                        // The timeout is behind the decoder, so only whole queries keep a connection open.
                        connection
                                .pipeline()
                                .addLast(new LengthFieldBasedFrameDecoder(
                                        DnsResponder.MAX_UDP_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES))
                                .addLast(ConnectionCloser.closingOnFailure(new LengthFieldPrepender(LENGTH_BYTES)))
                                .addLast(new ReadTimeoutHandler(TCP_IDLE_SECONDS), new TcpHandler());
                    }
                });
    }

    /** At the limit, closes the oldest connection of the busiest address, so that it cannot lock out other clients. */
    private void admit(Channel connection) {
        if (connections.size() >= MAX_TCP_CONNECTIONS) {
            Map<Tenant, List<Channel>> byAddress =
                    connections.stream().collect(Collectors.groupingBy(each -> Tenant.of(each.remoteAddress())));
            Channel oldest = Collections.max(byAddress.values(), Comparator.comparingInt(List::size))
                    .get(0);
            connections.remove(oldest);
            detach(oldest.close());
        }
        connections.add(connection);
        connection.closeFuture().addListener(closed -> connections.remove(connection));
    }

    private final class UdpHandler extends SimpleChannelInboundHandler<DatagramPacket> {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, DatagramPacket packet) {
            InetSocketAddress sender = packet.sender();
            if (ctx.channel().isWritable()) {
                detach(responder
                        .respond(ByteBufUtil.getBytes(packet.content()), Transport.UDP)
                        .thenAccept(response -> response.ifPresent(bytes ->
                                detach(ctx.writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(bytes), sender))))));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
            LOG.log(System.Logger.Level.WARNING, "cannot respond to a DNS query", failure);
        }
    }

    private final class TcpHandler extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext ctx, ByteBuf question) {
            if (!ctx.channel().isWritable()) {
                detach(ctx.close());
                return;
            }
            detach(responder
                    .respond(ByteBufUtil.getBytes(question), Transport.TCP)
                    .thenAccept(response -> response.ifPresentOrElse(
                            bytes -> detach(ctx.writeAndFlush(Unpooled.wrappedBuffer(bytes))),
                            () -> detach(ctx.close()))));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
            LOG.log(System.Logger.Level.DEBUG, "closing a DNS connection after an error", failure);
            detach(ctx.close());
        }
    }

    @Override
    public void close() {
        EventLoopShutdown.complete(loop);
    }
}
