package dev.pharos.server.embedded;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Name and URLs of one member of a {@link LocalCluster}. */
public record LocalMemberAddress(String name, String clientUrl, String peerUrl) {
    /** Below the ephemeral ports of the operating system, so that a port stays free while a member is stopped. */
    private static final int MIN_PORT = 15_000;

    private static final int MAX_PORT = 32_000;

    private static final int MAX_RESERVATIONS = 200;

    /**
     * UDP sockets on the port numbers that were chosen last, the oldest first. They mark the ports as taken for other
     * JVMs that choose ports in the same way, before a server listens and while it is stopped.
     */
    @GuardedBy("LocalMemberAddress.class")
    private static final Deque<DatagramSocket> RESERVATIONS = new ArrayDeque<>();

    /** Chooses free ports for these members and reserves them. */
    static List<LocalMemberAddress> allocate(List<String> names, String... flags) {
        return names.stream()
                .map(name -> new LocalMemberAddress(name, url(reservePort()), url(reservePort())).securedBy(flags))
                .toList();
    }

    /** Chooses a free port on the loopback interface that stays free while the process that uses it is restarted. */
    public static int reservePort() {
        return ThreadLocalRandom.current()
                .ints(MAX_PORT - MIN_PORT, MIN_PORT, MAX_PORT)
                .filter(LocalMemberAddress::reserve)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no free port from " + MIN_PORT + " to " + MAX_PORT));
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

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    /** Changes the URLs to https where the flags provide a certificate. */
    private LocalMemberAddress securedBy(String... flags) {
        return new LocalMemberAddress(name, secured(clientUrl, "", flags), secured(peerUrl, "peer-", flags));
    }

    private static String secured(String url, String prefix, String... flags) {
        boolean hasCertificate =
                Stream.of(flags).anyMatch(flag -> flag.matches("--?" + prefix + "(cert-file(=.+)?|auto-tls(=true)?)"));
        return hasCertificate ? url.replace("http:", "https:") : url;
    }

    /** The flag {@code --initial-cluster} for these members. */
    static String initialCluster(List<LocalMemberAddress> founders) {
        return founders.stream()
                .map(founder -> founder.name() + "=" + founder.peerUrl())
                .collect(Collectors.joining(",", "--initial-cluster=", ""));
    }
}
