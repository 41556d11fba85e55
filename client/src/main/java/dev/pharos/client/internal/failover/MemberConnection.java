package dev.pharos.client.internal.failover;

import dev.pharos.client.model.Endpoint;
import java.util.concurrent.CompletableFuture;

/** The connection to one endpoint of the cluster, as failover needs it. Thread-safe. */
public interface MemberConnection {
    Endpoint endpoint();

    /** Whether there is a connection. That doesn't mean that the member serves. */
    boolean isConnected();

    /** Identifies the current connection by object identity. */
    Object connectionId();

    /**
     * When the member last responded to a request that requires a leader, by {@link System#nanoTime}. A member that
     * serves other calls is slow, not unresponsive.
     */
    long lastServedAt();

    /** Connects if necessary, and reports this and all later successes and failures to the listener. */
    void connect(ConnectListener listener);

    /**
     * Sends a linearizable read, which requires a leader and a quorum. The future completes with false if there is no
     * response in time, and never fails.
     */
    CompletableFuture<Boolean> checkHealth();

    /**
     * Retries at once instead of waiting for the backoff, if necessary on a new connection. Calls on the old connection
     * continue.
     */
    void retryNow();

    /** Accepts no new calls; calls in progress continue. */
    void shutdown();

    /** Closes the connection; calls in progress fail. */
    void close();

    /** Receives the results of connecting, on any thread. */
    interface ConnectListener {
        /** If true, the listener gets no more calls. */
        boolean isCancelled();

        void onConnected();

        void onFailed();
    }
}
