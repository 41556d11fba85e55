package dev.pharos.test;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/**
 * A cluster of real Pharos servers that run inside this JVM and listen on free ports of the loopback interface. The
 * servers share no libraries with the application.
 *
 * <pre>{@code
 * try (LocalCluster cluster = LocalCluster.start(directory);
 *         Client client = Client.connect(cluster.clientUrl())) {
 *     ...
 * }
 * }</pre>
 *
 * <p>If the flags include {@code --cert-file} or {@code --auto-tls}, the client URLs use https. Only one thread at a
 * time may start or stop members. All other methods are thread-safe.
 */
public final class LocalCluster implements AutoCloseable {
    private static final String SERVER_CLASS = "dev.pharos.server.embedded.LocalCluster";

    private final Isolated cluster;

    private LocalCluster(Object... arguments) throws InterruptedException {
        cluster = Isolated.of(
                Objects.requireNonNull(Isolated.ofClass(SERVER_CLASS).call("start", arguments)));
    }

    /**
     * Starts a single-member cluster and blocks until it serves requests.
     *
     * @param dataDir the data directory. If it already contains data, the server uses that data.
     * @param flags more command-line flags of the server
     */
    public static LocalCluster start(Path dataDir, String... flags) throws InterruptedException {
        return new LocalCluster(dataDir, flags);
    }

    /**
     * Starts a cluster and blocks until all members serve requests.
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
            throw new IllegalArgumentException("the number of members must be at least 1, but is " + members);
        }
    }

    /** Returns the member with the given zero-based index. */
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

    /** Returns the running members other than the leader. Like {@link #leader}, this method waits for a leader. */
    public List<LocalServer> followers() {
        return servers("followers");
    }

    private List<LocalServer> servers(String method) {
        return ((List<?>) cluster.get(method)).stream().map(LocalServer::new).toList();
    }

    /** Returns the client URL of the first member, as {@code http://host:port}. */
    public String clientUrl() {
        return member(0).clientUrl();
    }

    /** Returns the client address of the first member, as {@code host:port}. */
    public String endpoint() {
        return member(0).endpoint();
    }

    /** Returns the client URLs of all members. Use these URLs for a client that must survive the loss of a member. */
    public List<String> clientUrls() {
        return members().stream().map(LocalServer::clientUrl).toList();
    }

    /**
     * Revokes all leases and deletes all keys. This method requires a cluster without TLS and without authentication.
     */
    public void clear() {
        cluster.run("clear");
    }

    /**
     * Stops all members.
     *
     * @throws IllegalStateException if a member had failed on its own
     */
    @Override
    public void close() {
        cluster.run("close");
    }
}
