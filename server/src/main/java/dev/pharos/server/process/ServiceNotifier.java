package dev.pharos.server.process;

import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.internal.EventLoopShutdown;
import dev.pharos.wire.internal.platform.Systemd;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Notifies systemd of the state of this service, by the {@code sd_notify} protocol: datagrams to the socket that
 * {@code NOTIFY_SOCKET} names. Without that variable nothing is sent. A failure is only logged, because the server
 * itself still works.
 */
public final class ServiceNotifier {
    private static final long TIMEOUT_MILLIS = 2000;

    private final String socket;
    private final ServerLog log;

    public ServiceNotifier(Map<String, String> environment, ServerLog log) {
        this.socket = environment.getOrDefault("NOTIFY_SOCKET", "");
        this.log = log;
    }

    /** Reports that the service is ready. Call it once, when the server can serve clients. */
    public void ready() {
        log.info("notifying init daemon").write();
        if (send("READY=1")) {
            log.info("successfully notified init daemon").write();
        }
    }

    /** Reports that the service is stopping. */
    public void stopping() {
        send("STOPPING=1");
    }

    private boolean send(String state) {
        if (socket.isEmpty()) {
            return true;
        }
        try {
            deliver(state);
            return true;
        } catch (IOException e) {
            log.warn("failed to notify the init daemon")
                    .with("socket", socket)
                    .with("state", state)
                    .with(e)
                    .write();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private void deliver(String state) throws IOException, InterruptedException {
        if (!socket.startsWith("/") && !socket.startsWith("@")) {
            throw new IOException("NOTIFY_SOCKET is not the address of a Unix domain socket");
        }
        if (!Epoll.isAvailable()) {
            // Java has no datagram sockets in the Unix domain.
            Systemd.notifyAndWait(state, socket);
            return;
        }
        // Names in the abstract namespace start with a null byte, which the variable writes as @.
        String path = socket.startsWith("@") ? "\0" + socket.substring(1) : socket;
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try {
            Channel channel = await(new Bootstrap()
                    .group(group)
                    .channel(EpollDomainDatagramChannel.class)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(new DomainSocketAddress(path)));
            await(channel.writeAndFlush(Unpooled.copiedBuffer(state, StandardCharsets.UTF_8)));
            await(channel.close());
        } finally {
            EventLoopShutdown.begin(group);
        }
    }

    private static Channel await(ChannelFuture future) throws IOException, InterruptedException {
        if (!future.await(TIMEOUT_MILLIS)) {
            throw new IOException("timed out");
        }
        if (!future.isSuccess()) {
            throw new IOException(String.valueOf(future.cause().getMessage()), future.cause());
        }
        return future.channel();
    }
}
