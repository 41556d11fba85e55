package dev.pharos.testkit.port;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds loopback ports for processes that a test starts later. They are below those that the system gives to outgoing
 * connections. A UDP socket on the same port keeps other test JVMs away, as {@code LocalCluster} does it. Thread-safe.
 */
public final class FreePort {
    private static final int LOWEST = 15_000;
    private static final int HIGHEST = 32_000;
    private static final int MAX_RESERVATIONS = 200;
    private static final Deque<DatagramSocket> RESERVATIONS = new ArrayDeque<>();

    private FreePort() {}

    /** Returns a TCP port that nothing uses. */
    public static int next() {
        return ThreadLocalRandom.current()
                .ints(HIGHEST - LOWEST, LOWEST, HIGHEST)
                .filter(FreePort::reserve)
                .findFirst()
                .orElseThrow();
    }

    /** Returns a port that is free for TCP and UDP. It isn't reserved, so use it at once. */
    public static synchronized int nextWithUdp() {
        int port = next();
        RESERVATIONS.removeLast().close();
        return port;
    }

    private static synchronized boolean reserve(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(address);
            RESERVATIONS.add(new DatagramSocket(address));
        } catch (IOException inUse) {
            return false;
        }
        if (RESERVATIONS.size() > MAX_RESERVATIONS) {
            RESERVATIONS.remove().close();
        }
        return true;
    }
}
