package dev.pharos.server.cluster.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.server.config.MemberUrls;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.config.resources.ResourceCloser;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Proves that the advertised peer URLs lead to this process, before the member has an ID or serves anything. It listens
 * at the peer addresses for a moment, and sends a random token to each advertised URL.
 *
 * <p>An answer at a URL, or the lack of one, would prove nothing: the URL may be that of another member, which may be
 * running or stopped.
 */
final class PeerUrlProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int ACCEPT_MILLIS = 20;

    private PeerUrlProbe() {}

    /**
     * Says which advertised URL doesn't lead here, and why; empty if all do. Blocks for some seconds at most per URL.
     *
     * @throws ServerStartException if this process can't listen at its peer addresses
     */
    static Optional<String> findProblem(MemberUrls urls) {
        try (ResourceCloser resources = new ResourceCloser()) {
            List<ServerSocket> listeners = new ArrayList<>();
            for (ServerUrl url : urls.listenPeer()) {
                if (!url.isUnix()) {
                    listeners.add(listen(url, resources));
                }
            }
            return urls.advertisePeer().stream()
                    .flatMap(url -> probe(url, listeners).stream())
                    .findFirst();
        }
    }

    private static ServerSocket listen(ServerUrl url, ResourceCloser resources) {
        try {
            ServerSocket listener = resources.register(new ServerSocket());
            listener.setSoTimeout(ACCEPT_MILLIS);
            listener.bind(
                    url.host().isEmpty()
                            ? new InetSocketAddress(url.port())
                            : new InetSocketAddress(url.host(), url.port()));
            return listener;
        } catch (IOException failure) {
            throw new ServerStartException(
                    "cannot listen at " + url + ": " + failure.getMessage() + "; check --listen-peer-urls", failure);
        }
    }

    private static Optional<String> probe(ServerUrl url, List<ServerSocket> listeners) {
        // A request that passes HTTP proxies, and that doesn't harm a member which gets it by mistake.
        String token = "GET /version?probe=" + UUID.randomUUID();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(url.host(), url.port()), (int) TIMEOUT.toMillis());
            socket.getOutputStream()
                    .write((token + " HTTP/1.1\r\nHost: " + url.address() + "\r\n\r\n").getBytes(UTF_8));
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            do {
                if (listeners.stream().anyMatch(listener -> receives(listener, token.getBytes(UTF_8)))) {
                    return Optional.empty();
                }
            } while (!listeners.isEmpty() && System.nanoTime() - deadline < 0);
            return Optional.of("another program listens at " + url);
        } catch (IOException failure) {
            return Optional.of("cannot connect to " + url + " (" + failure + ")");
        }
    }

    /** Members that look for this one's former self connect, too. They try again later. */
    private static boolean receives(ServerSocket listener, byte[] token) {
        try (Socket accepted = listener.accept()) {
            accepted.setSoTimeout((int) TIMEOUT.toMillis());
            return Arrays.equals(accepted.getInputStream().readNBytes(token.length), token);
        } catch (IOException nothing) {
            return false;
        }
    }
}
