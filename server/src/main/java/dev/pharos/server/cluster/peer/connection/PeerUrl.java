package dev.pharos.server.cluster.peer.connection;

import java.net.URI;
import java.net.URISyntaxException;

/** A peer URL, with {@code http} or {@code https}. */
public record PeerUrl(String host, int port, boolean isSecure) {
    private static final int MAX_PORT = 65_535;

    /**
     * Parses a peer URL.
     *
     * @throws IllegalArgumentException if this member can't connect to it
     */
    public static PeerUrl parse(String text) {
        URI uri;
        try {
            uri = new URI(text);
        } catch (URISyntaxException malformed) {
            throw new IllegalArgumentException("the peer URL " + text + " is malformed", malformed);
        }
        boolean isSecure = "https".equals(uri.getScheme());
        if (!isSecure && !"http".equals(uri.getScheme())) {
            throw new IllegalArgumentException("the peer URL " + text
                    + " is not supported: use http:// or https://; members cannot connect over Unix sockets");
        }
        if (uri.getHost() == null || uri.getPort() < 1 || uri.getPort() > MAX_PORT) {
            throw new IllegalArgumentException("the peer URL " + text + " must include a host and a port");
        }
        return new PeerUrl(bare(uri.getHost()), uri.getPort(), isSecure);
    }

    private static String bare(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    /** The value of the {@code Host} header. */
    String authority() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    @Override
    public String toString() {
        return (isSecure ? "https://" : "http://") + authority();
    }
}
