package dev.pharos.test;

import java.nio.file.Path;

/** One member of a {@link LocalCluster}. It keeps its data directory and its addresses when it is restarted. */
public final class LocalServer {
    private final Isolated server;

    LocalServer(Object server) {
        this.server = Isolated.of(server);
    }

    /**
     * Starts the member and blocks until it serves requests, which requires a quorum. This method does nothing if the
     * member is already running.
     *
     * @param flags more command-line flags for this start
     */
    public void start(String... flags) throws InterruptedException {
        server.call("start", (Object) flags);
    }

    /** Stops the member. Does nothing if it isn't running. */
    public void stop() {
        server.run("stop");
    }

    public boolean isRunning() {
        return (Boolean) server.get("isRunning");
    }

    public Path dataDir() {
        return (Path) server.get("dataDir");
    }

    /** Returns the client URL, as {@code http://host:port}. */
    public String clientUrl() {
        return (String) server.get("clientUrl");
    }

    /** Returns the client address, as {@code host:port}. */
    public String endpoint() {
        return (String) server.get("endpoint");
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LocalServer that && server.equals(that.server);
    }

    @Override
    public int hashCode() {
        return server.hashCode();
    }

    @Override
    public String toString() {
        return "LocalServer[" + clientUrl() + "]";
    }
}
