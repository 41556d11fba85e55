package dev.pharos.server.cluster.peer.connection;

import dev.pharos.server.network.limits.ReceiveLimits;
import java.time.Duration;

/**
 * Timeouts and limits of the connections to other members.
 *
 * @param readTimeout closes a stream on which nothing has arrived for this long
 * @param writeTimeout closes a stream that has been blocked for this long; checked with each heartbeat
 * @param redialPause the pause between attempts to open a stream
 * @param snapshotTimeout how long the receiver may take to respond after a complete snapshot
 * @param snapshotBytesPerSecond limits the rate of a snapshot, so that it doesn't delay messages
 * @param limits for received messages
 */
public record PeerConnectionOptions(
        Duration readTimeout,
        Duration writeTimeout,
        Duration dialTimeout,
        Duration redialPause,
        Duration probeInterval,
        Duration snapshotTimeout,
        long snapshotBytesPerSecond,
        ReceiveLimits limits) {
    public static PeerConnectionOptions defaults() {
        return new PeerConnectionOptions(
                Duration.ofSeconds(5),
                Duration.ofSeconds(5),
                Duration.ofSeconds(2),
                Duration.ofMillis(100),
                Duration.ofSeconds(4),
                Duration.ofMinutes(2),
                256L << 20,
                ReceiveLimits.of(32 << 20, 128 << 20));
    }

    public PeerConnectionOptions withReadTimeout(Duration timeout) {
        return new PeerConnectionOptions(
                timeout,
                writeTimeout,
                dialTimeout,
                redialPause,
                probeInterval,
                snapshotTimeout,
                snapshotBytesPerSecond,
                limits);
    }

    public PeerConnectionOptions withWriteTimeout(Duration timeout) {
        return new PeerConnectionOptions(
                readTimeout,
                timeout,
                dialTimeout,
                redialPause,
                probeInterval,
                snapshotTimeout,
                snapshotBytesPerSecond,
                limits);
    }

    public PeerConnectionOptions withDialTimeout(Duration timeout) {
        return new PeerConnectionOptions(
                readTimeout,
                writeTimeout,
                timeout,
                redialPause,
                probeInterval,
                snapshotTimeout,
                snapshotBytesPerSecond,
                limits);
    }

    public PeerConnectionOptions withProbeInterval(Duration interval) {
        return new PeerConnectionOptions(
                readTimeout,
                writeTimeout,
                dialTimeout,
                redialPause,
                interval,
                snapshotTimeout,
                snapshotBytesPerSecond,
                limits);
    }

    public PeerConnectionOptions withLimits(ReceiveLimits other) {
        return new PeerConnectionOptions(
                readTimeout,
                writeTimeout,
                dialTimeout,
                redialPause,
                probeInterval,
                snapshotTimeout,
                snapshotBytesPerSecond,
                other);
    }

    /** The interval of keep-alive frames on a stream. */
    public Duration heartbeatInterval() {
        return readTimeout.dividedBy(3);
    }
}
