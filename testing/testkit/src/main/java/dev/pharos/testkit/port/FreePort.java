package dev.pharos.testkit.port;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Finds loopback ports for processes that a test starts later. They are below those that the system gives to outgoing
 * connections. A UDP socket on the same port keeps other test JVMs away, as {@code LocalCluster} does it. Thread-safe.
 */
public final class FreePort {
    private static final int LOWEST_WITH_UDP = 11_000;
    private static final int LOWEST = 15_000;
    private static final int HIGHEST = 32_000;
    private static final int MAX_RESERVATIONS = 200;
    private static final Deque<DatagramSocket> RESERVATIONS = new ArrayDeque<>();

    private FreePort() {}

    /** Returns a TCP port that nothing uses. */
    public static int next() {
        return consecutive(1);
    }

    /** Returns the first of several consecutive TCP ports that nothing uses. */
    public static int consecutive(int count) {
        return ThreadLocalRandom.current()
                .ints(HIGHEST - LOWEST, LOWEST, HIGHEST - count)
                .filter(first -> IntStream.range(first, first + count).allMatch(port -> reserve(port, port)))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a port that is free for TCP and UDP. It is even, and a UDP socket on the next port reserves it. */
    public static int nextWithUdp() {
        return ThreadLocalRandom.current()
                .ints(LOWEST - LOWEST_WITH_UDP, LOWEST_WITH_UDP / 2, LOWEST / 2)
                .map(half -> 2 * half)
                .filter(port -> reserve(port, port + 1))
                .findFirst()
                .orElseThrow();
    }

    private static synchronized boolean reserve(int port, int reservingPort) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket socket = new ServerSocket()) {
            RESERVATIONS.add(new DatagramSocket(reservingPort, loopback));
            socket.bind(new InetSocketAddress(loopback, port));
            if (reservingPort != port) {
                new DatagramSocket(port, loopback).close();
            }
        } catch (IOException inUse) {
            return false;
        }
        while (RESERVATIONS.size() > MAX_RESERVATIONS) {
            RESERVATIONS.remove().close();
        }
        return true;
    }
}
