package dev.pharos.agent.etcd;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.wire.internal.EventLoopShutdown;
import dev.pharos.wire.internal.SrvRecord;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Forwards TCP connections to the members without looking into them, like {@code etcd gateway}. TLS and client
 * certificates therefore work from end to end. Its event loop owns all fields.
 */
public final class TcpGateway implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(TcpGateway.class.getName());
    private static final int CONNECT_MILLIS = 2000;

    private final Duration retryDelay;
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("gateway", true), NioIoHandler.newFactory());

    /** A lookup of a host name blocks, which must not stall the open connections. */
    private final ExecutorService resolver =
            Executors.newFixedThreadPool(2, new DefaultThreadFactory("resolver", true));

    private final Map<SrvRecord, Long> failedNanos = new HashMap<>();
    private int turn;

    /**
     * Starts to listen.
     *
     * @param members those with the lowest priority get the connections, by their weights or else in turn
     * @param retryDelay for how long a member that failed is only tried after all others
     */
    public TcpGateway(InetSocketAddress address, List<SrvRecord> members, Duration retryDelay) throws IOException {
        this.retryDelay = retryDelay;
        ServerBootstrap server = new ServerBootstrap()
                .group(loop)
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel client) {
                        connect(client, new ArrayList<>(members));
                    }
                });
        ChannelFuture bound =
                server.channel(NioServerSocketChannel.class).bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
    }

    private void connect(Channel client, List<SrvRecord> untried) {
        if (untried.isEmpty()) {
            detach(client.close());
            return;
        }
        SrvRecord member = choose(untried);
        untried.remove(member);
        Bootstrap outgoing = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .handler(new Pipe(client));
        detach(CompletableFuture.supplyAsync(() -> new InetSocketAddress(member.host(), member.port()), resolver)
                .thenAccept(address -> outgoing.connect(address)
                        .addListener((ChannelFutureListener) result -> onConnected(client, member, result, untried))));
    }

    private void onConnected(Channel client, SrvRecord member, ChannelFuture result, List<SrvRecord> untried) {
        if (result.isSuccess()) {
            failedNanos.remove(member);
            client.pipeline().addLast(new Pipe(result.channel()));
            client.config().setAutoRead(true);
            if (!client.isOpen()) {
                detach(result.channel().close());
            }
            return;
        }
        if (!hasFailed(member)) {
            failedNanos.put(member, System.nanoTime());
            LOG.log(
                    Level.WARNING,
                    "cannot connect to the member at {0}: {1}",
                    member.hostAndPort(),
                    result.cause().getMessage());
        }
        connect(client, untried);
    }

    private boolean hasFailed(SrvRecord member) {
        Long since = failedNanos.get(member);
        return since != null && System.nanoTime() - since < retryDelay.toNanos();
    }

    private SrvRecord choose(List<SrvRecord> untried) {
        List<SrvRecord> working =
                untried.stream().filter(member -> !hasFailed(member)).toList();
        List<SrvRecord> candidates = working.isEmpty() ? untried : working;
        int priority = candidates.stream().mapToInt(SrvRecord::priority).min().orElseThrow();
        List<SrvRecord> best = candidates.stream()
                .filter(member -> member.priority() == priority)
                .toList();
        int weights = best.stream().mapToInt(SrvRecord::weight).sum();
        int point = weights == 0 ? 0 : ThreadLocalRandom.current().nextInt(weights);
        for (SrvRecord member : best) {
            point -= member.weight();
            if (point < 0) {
                return member;
            }
        }
        return best.get(Math.floorMod(turn++, best.size()));
    }

    @Override
    public void close() {
        resolver.shutdownNow();
        EventLoopShutdown.complete(loop);
    }

    /** Copies what one side sends to the other one, and reads only as fast as that one takes it. */
    private static final class Pipe extends ChannelInboundHandlerAdapter {
        private final Channel other;

        Pipe(Channel other) {
            this.other = other;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            other.writeAndFlush(bytes).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            other.config().setAutoRead(ctx.channel().isWritable());
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                DuplexChannel peer = (DuplexChannel) other;
                peer.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(flushed -> {
                    detach(peer.shutdownOutput());
                    if (peer.isInputShutdown()) {
                        channelInactive(ctx);
                    }
                });
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            other.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            detach(ctx.close());
        }
    }
}
