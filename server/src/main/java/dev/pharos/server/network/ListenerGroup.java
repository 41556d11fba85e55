package dev.pharos.server.network;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The listeners of a server, from binding the addresses to closing the last connection. Each address serves gRPC,
 * HTTP/1.1 or both, because etcd's clients expect both on one port. The first bytes of a connection show its protocol:
 *
 * <pre>
 *   accepted --- complete HTTP/2 preface ---------> gRPC's handlers
 *       |
 *       +------- any byte that differs from it ---> the installed HTTP/1.1 handlers
 *       |
 *       +------- still unclear after a timeout ---> closed
 * </pre>
 *
 * <p>A connection belongs to one event loop. The group is started and stopped by one thread at a time.
 */
public final class ListenerGroup {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final ListenOptions options;
    private final List<BoundListener> listeners;

    private ListenerGroup(ListenOptions options, List<BoundListener> listeners) {
        this.options = options;
        this.listeners = listeners;
    }

    /**
     * Binds all addresses, or none.
     *
     * @throws ListenException if an address can't be bound
     */
    public static ListenerGroup start(ListenOptions options, ListenerProtocols protocols, EventLoops loops) {
        return start(options, address -> protocols, loops, ConnectionLimit.none());
    }

    /** Binds all addresses, with a limit of open connections that other listeners may share. */
    public static ListenerGroup start(
            ListenOptions options,
            Function<ListenAddress, ListenerProtocols> protocolsAt,
            EventLoops loops,
            ConnectionLimit limit) {
        List<BoundListener> opened = new ArrayList<>();
        try {
            for (ListenAddress address : options.addresses()) {
                removeOldSocket(address);
                ListenerProtocols protocols = protocolsAt.apply(address);
                opened.add(
                        protocols.grpc().isPresent()
                                ? GrpcListener.open(address, options, protocols, loops, limit)
                                : HttpListener.open(address, options, protocols, loops, limit));
            }
        } catch (RuntimeException failure) {
            opened.forEach(BoundListener::shutdown);
            opened.forEach(BoundListener::shutdownNow);
            throw failure;
        }
        return new ListenerGroup(options, List.copyOf(opened));
    }

    /** The port of the first address. */
    public int port() {
        return listeners.get(0).port();
    }

    /**
     * Stops listening, waits for open calls to finish, and closes the remaining connections after the timeout. Watches
     * never finish by themselves.
     */
    public void stop(Duration drain) throws InterruptedException {
        shutdown();
        awaitTermination(drain);
        shutdownNow();
    }

    /** Stops listening and asks the clients to finish. */
    public void shutdown() {
        listeners.forEach(BoundListener::shutdown);
    }

    /** Waits until all connections are closed. Returns false if that takes longer than {@code time}. */
    public boolean awaitTermination(Duration time) throws InterruptedException {
        long deadline = System.nanoTime() + time.toNanos();
        boolean empty = true;
        for (BoundListener boundListener : listeners) {
            empty &= boundListener.awaitTermination(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
        }
        return empty;
    }

    /** Closes the remaining connections. Call it after {@link #shutdown}. */
    public void shutdownNow() throws InterruptedException {
        if (!awaitTermination(Duration.ZERO)) {
            listeners.forEach(BoundListener::shutdownNow);
            awaitTermination(CLOSE_TIMEOUT);
        }
        options.addresses().forEach(ListenerGroup::removeOldSocket);
    }

    private static void removeOldSocket(ListenAddress address) {
        if (address instanceof ListenAddress.Unix unix) {
            try {
                Files.deleteIfExists(unix.path());
            } catch (IOException denied) {
                throw new UncheckedIOException("cannot remove the old socket " + unix.path(), denied);
            }
        }
    }

    /** A listener on one bound address. */
    interface BoundListener {
        /** The port, or -1 for a Unix socket. */
        int port();

        /** Accepts no new connections, and asks the existing ones to finish. */
        void shutdown();

        /** Waits until all connections are closed. Returns false if that takes longer than {@code time}. */
        boolean awaitTermination(Duration timeout) throws InterruptedException;

        /** Closes the remaining connections immediately. */
        void shutdownNow();
    }

    /** A listener for HTTP/1.1 only. */
    private record HttpListener(Channel server, HttpConnectionGroup connections) implements BoundListener {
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
            loops.options(address, options.sockets()).forEach(option -> bootstrap.option(option, true));
            ChannelFuture bound =
                    bootstrap.bind(EventLoops.socketAddress(address)).awaitUninterruptibly();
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
}
