package dev.pharos.server.hostile;

import dev.pharos.server.chaos.Ports;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Opens connections to a server for an attack of a limited time, which begins when all connections are open. Closing
 * the target closes the connections. Thread-safe.
 */
public final class AttackTarget implements AutoCloseable {
    /** Each of the well-behaved client's five requests must succeed twice while all attackers are connected. */
    static final int MIN_ANSWERS = 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long REST_NANOS = 100_000_000;

    /** If no data was sent for this time, the server no longer reads. */
    private static final long STUCK_NANOS = 1_500_000_000;

    private final Ports ports;
    private final int clientPort;
    private final Duration time;
    private final AtomicInteger connecting = new AtomicInteger();
    private final AtomicInteger speaking = new AtomicInteger();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile long sentNanos = System.nanoTime();
    private volatile boolean isOver;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(null, task, "attacker", 128 << 10);
        thread.setDaemon(true);
        return thread;
    });

    /** @param clientPort that of the server, or of a proxy in front of it */
    AttackTarget(Ports ports, int clientPort, Duration time) {
        this.clientPort = clientPort;
        this.ports = ports;
        this.time = time;
    }

    /** What one connection does. An exception ends it, because the server may close or refuse any connection. */
    @FunctionalInterface
    public interface Conversation {
        void hold(Socket socket) throws IOException;
    }

    /**
     * Opens connections to the client port and runs a conversation on each. The sockets stay open until the target is
     * closed.
     */
    public void clients(int connections, Conversation conversation) {
        open(connections, clientPort, conversation);
    }

    /** Like {@link #clients}, but clients reconnect when the server disconnects them. */
    void insistingClients(int connections, Conversation conversation) {
        clients(connections, socket -> {
            Socket present = socket;
            while (!isOver) {
                try {
                    conversation.hold(present);
                } catch (IOException disconnected) {
                    present.close();
                    open.remove(present);
                    present = connected(clientPort);
                }
            }
        });
    }

    /** Like {@link #clients}, on the peer port. */
    public void peers(int connections, Conversation conversation) {
        open(connections, ports.peer(), conversation);
    }

    private void open(int connections, int port, Conversation conversation) {
        connecting.addAndGet(connections);
        speaking.addAndGet(connections);
        for (int i = 0; i < connections; i++) {
            threads.execute(() -> hold(port, conversation));
        }
    }

    private void hold(int port, Conversation conversation) {
        try {
            conversation.hold(connect(port));
        } catch (IOException rejected) {
            // The server may refuse an attacker. The well-behaved client shows whether it serves others.
            return;
        } finally {
            speaking.decrementAndGet();
        }
    }

    private Socket connect(int port) throws IOException {
        try {
            return connected(port);
        } finally {
            connecting.decrementAndGet();
        }
    }

    private Socket connected(int port) throws IOException {
        Socket socket = new NotingSocket();
        open.add(socket);
        if (port == clientPort && port != ports.client()) {
            // The agent has shares for addresses, and none for users.
            socket.bind(new InetSocketAddress("127.0.0.2", 0));
        }
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
    }

    /** Returns whether the time is over. Endless conversations must check this regularly. */
    public boolean isOver() {
        return isOver;
    }

    /** Pauses for a moment. */
    void rest() {
        LockSupport.parkNanos(REST_NANOS);
    }

    /**
     * Waits until the time is over, and all connections have finished or can't send any more. The attack outlasts the
     * client's current request, so that a starved request fails instead of succeeding after the attack.
     */
    int awaitEnd(HonestClient client) throws InterruptedException {
        awaitUntil("connect", () -> connecting.get() == 0);
        int before = client.answers();
        LockSupport.parkNanos(time.toNanos());
        client.awaitCurrentRequest();
        client.awaitAnswers(before + MIN_ANSWERS);
        int answers = client.answers() - before;
        isOver = true;
        awaitUntil("end", () -> speaking.get() == 0 || System.nanoTime() - sentNanos > STUCK_NANOS);
        return answers;
    }

    private static void awaitUntil(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("the connections of an attack do not " + what);
            }
            LockSupport.parkNanos(REST_NANOS);
        }
    }

    /** Records when data was last sent. */
    private final class NotingSocket extends Socket {
        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    out.write(bytes, from, length);
                    sentNanos = System.nanoTime();
                }
            };
        }
    }

    @Override
    public void close() {
        isOver = true;
        threads.shutdown();
        awaitUntil("close", () -> {
            open.forEach(AttackTarget::close);
            return threads.isTerminated();
        });
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
