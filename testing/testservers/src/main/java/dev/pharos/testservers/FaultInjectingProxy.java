package dev.pharos.testservers;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy between clients and a server that injects network faults: it breaks connections, drops packets or delays
 * them. Uses one thread for each direction of a connection. Thread-safe.
 */
public final class FaultInjectingProxy implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 16;

    private final InetSocketAddress server;
    private final ServerSocket serverSocket;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private boolean isBlocked;

    /** Shared by all connections made since the last {@link #healNewConnections}. */
    private PacketLoss loss = new PacketLoss();

    private boolean olderConnectionsDrop;
    private volatile Supplier<Duration> delay = () -> Duration.ZERO;

    private FaultInjectingProxy(InetSocketAddress server, ServerSocket serverSocket) {
        this.server = server;
        this.serverSocket = serverSocket;
    }

    /** Starts a proxy for the server at this {@code host:port}, which need not be running yet. */
    public static FaultInjectingProxy forServer(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        int port = Integer.parseInt(endpoint.substring(colon + 1));
        try {
            ServerSocket serverSocket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
            FaultInjectingProxy proxy =
                    new FaultInjectingProxy(new InetSocketAddress(endpoint.substring(0, colon), port), serverSocket);
            start(proxy::acceptConnections);
            return proxy;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Returns the address for clients. */
    public String endpoint() {
        return "127.0.0.1:" + serverSocket.getLocalPort();
    }

    /** Breaks all connections. Clients can reconnect at once. */
    public void breakConnections() {
        sockets.forEach(FaultInjectingProxy::close);
    }

    /** Ends all connections with a reset. */
    public void resetConnections() throws IOException {
        for (Socket socket : sockets) {
            socket.setSoLinger(true, 0);
        }
        breakConnections();
    }

    /** Sends a FIN on all connections to the server. Closing a socket would send a reset if it had unread data. */
    public void shutDownConnections() throws IOException {
        for (Socket socket : sockets) {
            if (server.equals(socket.getRemoteSocketAddress())) {
                socket.shutdownOutput();
            }
        }
    }

    /** Breaks all connections and rejects new ones until {@link #heal}. */
    public synchronized void block() {
        isBlocked = true;
        breakConnections();
    }

    /** Drops everything that clients send from now on. */
    public synchronized void dropRequests() {
        loss.dropsRequests = true;
    }

    /** Drops everything that the server sends from now on. */
    public synchronized void dropResponses() {
        loss.dropsResponses = true;
    }

    /** Delivers the next request that contains this text, and drops everything that the server sends after it. */
    public synchronized void dropResponsesAfter(String text) {
        loss.triggerText = text;
    }

    /** Stops dropping packets on new connections. Existing ones keep dropping them. */
    public synchronized void healNewConnections() {
        olderConnectionsDrop |= loss.isAny();
        loss = new PacketLoss();
    }

    /** Delays each packet by the supplied time. Later packets on the connection wait, too. */
    public void delay(Supplier<Duration> each) {
        delay = each;
    }

    /** Ends all faults. Breaks connections on which packets may have been dropped. */
    public synchronized void heal() {
        healNewConnections();
        isBlocked = false;
        delay = () -> Duration.ZERO;
        if (olderConnectionsDrop) {
            olderConnectionsDrop = false;
            breakConnections();
        }
    }

    private void acceptConnections() throws IOException {
        while (!serverSocket.isClosed()) {
            connect(serverSocket.accept());
        }
    }

    private void connect(Socket client) {
        Socket upstream = new Socket();
        try {
            upstream.connect(server);
            // Otherwise small messages would wait 40 ms for delayed acknowledgements.
            upstream.setTcpNoDelay(true);
            client.setTcpNoDelay(true);
        } catch (IOException unreachable) {
            close(upstream);
            close(client);
            return;
        }
        sockets.add(client);
        sockets.add(upstream);
        if (isBlocked()) {
            close(client);
        }
        PacketLoss connectionLoss = currentLoss();
        start(() -> forward(client, upstream, connectionLoss::forwardsRequest));
        start(() -> forward(upstream, client, connectionLoss::forwardsResponse));
    }

    /** Checked after a connection has been added to the set, so that {@link #block} can't miss it. */
    private synchronized boolean isBlocked() {
        return isBlocked || serverSocket.isClosed();
    }

    private synchronized PacketLoss currentLoss() {
        return loss;
    }

    private void forward(Socket from, Socket to, PacketFilter filter) throws IOException {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] chunk = new byte[CHUNK_BYTES];
            for (int length = in.read(chunk); length >= 0; length = in.read(chunk)) {
                LockSupport.parkNanos(delay.get().toNanos());
                if (filter.accept(chunk, length)) {
                    out.write(chunk, 0, length);
                }
            }
        } finally {
            sockets.remove(from);
            sockets.remove(to);
        }
    }

    private interface PacketFilter {
        boolean accept(byte[] chunk, int length);
    }

    /** What is dropped on a group of connections. */
    private static final class PacketLoss {
        private volatile boolean dropsRequests;
        private volatile boolean dropsResponses;

        /** Responses are dropped after a request that contains this text. */
        private volatile @Nullable String triggerText;

        boolean isAny() {
            return dropsRequests || dropsResponses || triggerText != null;
        }

        boolean forwardsRequest(byte[] chunk, int length) {
            String trigger = triggerText;
            if (trigger != null && new String(chunk, 0, length, StandardCharsets.ISO_8859_1).contains(trigger)) {
                dropsResponses = true;
            }
            return !dropsRequests;
        }

        boolean forwardsResponse(byte[] chunk, int length) {
            return !dropsResponses;
        }
    }

    private interface IoTask {
        void run() throws IOException;
    }

    private static void start(IoTask task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException closed) {
                        // The proxy or one of its connections was closed.
                        return;
                    }
                },
                "fault-injecting-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private static void close(AutoCloseable open) {
        try {
            open.close();
        } catch (Exception failure) {
            throw new IllegalStateException(failure);
        }
    }

    @Override
    public void close() {
        close(serverSocket);
        breakConnections();
    }
}
