package dev.pharos.server.config;

import java.time.Duration;

/** Options for serving clients. */
public record ServiceOptions(
        RequestLimits limits,
        KeepAliveOptions keepAlive,
        HttpOptions http,
        SocketOptions sockets,
        Duration watchProgressInterval) {
    /** Limits for the requests of a client. */
    public record RequestLimits(
            int maxTxnOps, int maxRequestBytes, long maxConcurrentStreams, int maxConnectionsPerAddress) {}

    /**
     * Keepalive pings on client connections.
     *
     * @param minTime shortest time allowed between a client's pings
     * @param interval time between the server's pings; zero turns them off
     */
    public record KeepAliveOptions(Duration minTime, Duration interval, Duration timeout) {}

    /** Options of listening sockets. */
    public record SocketOptions(boolean reusePort, boolean reuseAddress) {}
}
