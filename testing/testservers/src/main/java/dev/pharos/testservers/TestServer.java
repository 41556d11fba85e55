package dev.pharos.testservers;

import dev.pharos.testkit.proxy.ServerProxy;

/** A server with a single member. Used by the thread that runs the tests. */
public final class TestServer {
    private final ServerKind kind;
    private final String endpoint;
    private final String memberEndpoint;
    private final Starter start;
    private final Runnable stop;

    TestServer(ServerKind kind, String endpoint, Starter start, Runnable stop) {
        this(kind, endpoint, endpoint, start, stop);
    }

    private TestServer(ServerKind kind, String endpoint, String memberEndpoint, Starter start, Runnable stop) {
        this.memberEndpoint = memberEndpoint;
        this.kind = kind;
        this.endpoint = endpoint;
        this.start = start;
        this.stop = stop;
    }

    /** Starts a stopped server again. */
    interface Starter {
        void run() throws InterruptedException;
    }

    public ServerKind kind() {
        return kind;
    }

    /** Returns {@code host:port}, which stays the same after a restart. */
    public String endpoint() {
        return endpoint;
    }

    /** Returns the address of the server itself, as for its metrics, also if {@link #endpoint} is a proxy. */
    public String memberEndpoint() {
        return memberEndpoint;
    }

    TestServer behind(ServerProxy proxy) {
        return new TestServer(kind, proxy.endpoint(), memberEndpoint, start, stop);
    }

    /** Starts the server with its existing data and returns when it serves. Does nothing if it is running. */
    public void start() throws InterruptedException {
        start.run();
    }

    /**
     * Stops the server and returns when it has ended. Does nothing if it isn't running. Start it again before the next
     * test.
     */
    public void stop() {
        stop.run();
    }
}
