package dev.pharos.test;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * Real Pharos servers inside this JVM, on loopback and free ports. They share no library with the application.
 *
 * <pre>{@code
 * try (LocalCluster cluster = LocalCluster.start(directory);
 *         Client client = Client.connect(cluster.clientUrl())) {
 *     ...
 * }
 * }</pre>
 *
 * <p>With {@code --cert-file} or {@code --auto-tls} among the flags, the client URLs use https. Start and stop members
 * on one thread at a time; the other methods are thread-safe.
 */
public final class LocalCluster implements AutoCloseable {
    private static final String SERVER_CLASS = "dev.pharos.server.embedded.LocalCluster";

    private final Isolated cluster;

    private LocalCluster(Object... arguments) throws InterruptedException {
        cluster = Isolated.of(
                Objects.requireNonNull(Isolated.ofClass(SERVER_CLASS).call("start", arguments)));
    }

    /**
     * Starts a single-member cluster and returns when it serves.
     *
     * @param dataDir the data directory; existing data is used
     * @param flags more command-line flags of the server
     */
    public static LocalCluster start(Path dataDir, String... flags) throws InterruptedException {
        return new LocalCluster(dataDir, flags);
    }

    /**
     * Starts a cluster and returns when all members serve.
     *
     * @param dataDir the parent of the members' data directories; must be empty
     * @param flags more command-line flags, for all members
     */
    public static LocalCluster start(Path dataDir, int members, String... flags) throws InterruptedException {
        requireMembers(members);
        return new LocalCluster(dataDir, members, flags);
    }

    static void requireMembers(int members) {
        if (members < 1) {
            throw new IllegalArgumentException("a cluster has at least one member, not " + members);
        }
    }

    /** Returns a member by its number, from 0. */
    public LocalServer member(int number) {
        return members().get(number);
    }

    public List<LocalServer> members() {
        return servers("members");
    }

    /**
     * Returns the leader, once all running members agree on it. Blocks for up to a minute.
     *
     * @throws IllegalStateException if they don't agree in time
     */
    public LocalServer leader() {
        return new LocalServer(cluster.get("leader"));
    }

    /** The running members that don't lead. */
    public List<LocalServer> followers() {
        return servers("followers");
    }

    private List<LocalServer> servers(String method) {
        return ((List<?>) cluster.get(method)).stream().map(LocalServer::new).toList();
    }

    /** The client URL of the first member, as {@code http://host:port}. */
    public String clientUrl() {
        return member(0).clientUrl();
    }

    /** The client address of the first member, as {@code host:port}. */
    public String endpoint() {
        return member(0).endpoint();
    }

    /** The client URLs of all members, for a client that must survive the loss of one. */
    public List<String> clientUrls() {
        return members().stream().map(LocalServer::clientUrl).toList();
    }

    /** Revokes all leases and deletes all keys. It needs a cluster without TLS and authentication. */
    public void clear() {
        cluster.run("clear");
    }

    /**
     * Stops all members.
     *
     * @throws IllegalStateException if one of them had failed by itself
     */
    @Override
    public void close() {
        cluster.run("close");
    }
}
