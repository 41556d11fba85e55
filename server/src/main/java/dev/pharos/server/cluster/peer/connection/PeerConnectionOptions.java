package dev.pharos.server.cluster.peer.connection;

import dev.pharos.server.network.limits.ReceiveLimits;
import java.time.Duration;

/**
 * Timeouts and limits of the connections to other members.
 *
 * @param readTimeout closes a stream on which nothing has arrived for this long
 * @param writeTimeout closes a stream that has been blocked for this long; checked with each heartbeat
 * @param limits for received messages
 */
public record PeerConnectionOptions(
        Duration readTimeout,
        Duration writeTimeout,
        Duration dialTimeout,
        Duration probeInterval,
        ReceiveLimits limits) {
    /** Creates options that probe each member every four seconds. */
    public PeerConnectionOptions(
            Duration readTimeout, Duration writeTimeout, Duration dialTimeout, ReceiveLimits limits) {
        this(readTimeout, writeTimeout, dialTimeout, Duration.ofSeconds(4), limits);
    }

    /** The interval of keep-alive frames on a stream. */
    public Duration heartbeatInterval() {
        return readTimeout.dividedBy(3);
    }
}
