package dev.pharos.server.network;

import java.time.Duration;

/** A listener on one bound address. */
interface BoundListener {
    /** The port, or -1 for a Unix socket. */
    int port();

    /** Accepts no new connections, and asks the existing ones to finish. */
    void shutdown();

    /** Waits until all connections are closed. Returns false if that takes longer than {@code time}. */
    boolean awaitTermination(Duration timeout) throws InterruptedException;

    /** Closes the remaining connections immediately. */
    void shutdownNow();
}
