package dev.pharos.server.process.telemetry;

import dev.pharos.kvstore.operations.ClusterLimits;
import dev.pharos.runtime.process.LogThrottle;
import dev.pharos.server.cluster.peer.connection.PeerListener;
import dev.pharos.server.cluster.peer.connection.PeerUrl;
import dev.pharos.server.cluster.peer.connection.StreamType;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.NetworkMetrics;
import dev.pharos.server.observation.metrics.NetworkMetrics.SnapshotTransfers;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Reports events of the connections to other members in the log and the metrics. Thread-safe. */
public final class PeerEventReporter implements PeerListener {
    private static final int GONE = 410;

    /** Suffixes of etcd's log message, by the text of the rejection. Scripts search for them. */
    private static final Map<String, String> REASON_SUFFIXES = Map.of(
            "cluster ID mismatch", " due to cluster ID mismatch",
            "incompatible version", " due to server version incompatibility");

    private static final Duration MAX_CLOCK_DIFFERENCE = Duration.ofSeconds(1);

    private final long self;
    private final NetworkMetrics metrics;
    private final ServerLog log;
    private final Runnable onRemoved;
    private final ClusterLimits limits;
    private final Map<Long, NetworkMetrics.Peer> peers = new ConcurrentHashMap<>();
    private final Map<Long, LogThrottle> handshakeLogs = new ConcurrentHashMap<>();

    /** @param onRemoved called, possibly many times, when a peer says that this member was removed */
    public PeerEventReporter(
            long self, NetworkMetrics metrics, ServerLog log, Runnable onRemoved, ClusterLimits limits) {
        this.limits = limits;
        this.self = self;
        this.metrics = metrics;
        this.log = log;
        this.onRemoved = onRemoved;
    }

    private NetworkMetrics.Peer peer(long member) {
        return peers.computeIfAbsent(member, metrics::peer);
    }

    @Override
    public void limitsAnnounced(long member, String announcement) {
        limits.onAnnounced(member, announcement);
    }

    @Override
    public void becameActive(long member) {
        metrics.connected(self, member);
        log.info("peer became active").with("peer-id", Long.toHexString(member)).write();
    }

    @Override
    public void becameInactive(long member, String reason) {
        metrics.disconnected(self, member);
        log.warn("peer became inactive (message send to peer failed)")
                .with("peer-id", Long.toHexString(member))
                .with("error", reason)
                .write();
    }

    @Override
    public void streamOpened(long member, StreamType kind) {
        log.info("established TCP streaming connection with remote peer")
                .with("stream-reader-type", kind.pathName())
                .with("local-member-id", Long.toHexString(self))
                .with("remote-peer-id", Long.toHexString(member))
                .write();
    }

    @Override
    public void streamLost(long member, StreamType kind, String reason) {
        log.warn("lost TCP streaming connection with remote peer")
                .with("stream-reader-type", kind.pathName())
                .with("local-member-id", Long.toHexString(self))
                .with("remote-peer-id", Long.toHexString(member))
                .with("error", reason)
                .write();
    }

    @Override
    public void rejected(long member, int status, String text) {
        log.warn("request sent was ignored by remote peer" + REASON_SUFFIXES.getOrDefault(text, ""))
                .with("local-member-id", Long.toHexString(self))
                .with("remote-peer-id", Long.toHexString(member))
                .with("status", status)
                .with("error", text)
                .write();
        if (status == GONE) {
            onRemoved.run();
        }
    }

    @Override
    public void handshakeFailed(long member, PeerUrl url, String reason) {
        if (handshakeLogs.computeIfAbsent(member, first -> new LogThrottle()).eventsToLog() > 0) {
            String message = reason.contains("Received fatal alert")
                    ? "a peer rejected the TLS handshake; see the peer's log, and check this member's --peer-cert-file"
                            + " against the peer's --peer-trusted-ca-file and --peer-cert-allowed flags"
                    : "the TLS handshake with a peer failed; check that it serves https at this URL, with a"
                            + " certificate for that host from a CA in this member's --peer-trusted-ca-file";
            log.warn(message)
                    .with("remote-peer-id", Long.toHexString(member))
                    .with("remote-peer-url", url.toString())
                    .with("error", reason)
                    .write();
        }
    }

    @Override
    public void invalidPeerUrl(long member, String reason) {
        log.warn("invalid peer URL")
                .with("remote-peer-id", Long.toHexString(member))
                .with("error", reason)
                .write();
    }

    @Override
    public void sent(long member, long bytes) {
        peer(member).sentBytes().add(bytes);
    }

    @Override
    public void sendFailed(long member, String reason) {
        peer(member).sentFailures().increment();
    }

    @Override
    public void received(long member, long bytes) {
        peer(member).receivedBytes().add(bytes);
    }

    @Override
    public void receiveFailed(String from, String reason) {
        metrics.receiveFailed(from);
    }

    @Override
    public void probed(long member, Duration roundTrip, Duration clockDifference) {
        peer(member).roundTrip().observeNanosAsSeconds(roundTrip.toNanos());
        if (clockDifference.abs().compareTo(MAX_CLOCK_DIFFERENCE) > 0) {
            log.warn("prober found high clock drift")
                    .with("remote-peer-id", Long.toHexString(member))
                    .with("clock-drift", clockDifference)
                    .write();
        }
    }

    @Override
    public void snapshotSending(long member) {
        metrics.snapshotsTo(member).inflight().add(1);
        log.info("sending database snapshot")
                .with("to", Long.toHexString(member))
                .write();
    }

    @Override
    public void snapshotSent(long member, long bytes, Duration took) {
        transferSucceeded(metrics.snapshotsTo(member), took);
        log.info("sent database snapshot")
                .with("to", Long.toHexString(member))
                .with("bytes", bytes)
                .with("took", took)
                .write();
    }

    @Override
    public void snapshotSendFailed(long member, String reason) {
        transferFailed(metrics.snapshotsTo(member));
        log.warn("failed to send database snapshot")
                .with("to", Long.toHexString(member))
                .with("error", reason)
                .write();
    }

    @Override
    public void snapshotReceiving(long member) {
        metrics.snapshotsFrom(member).inflight().add(1);
        log.info("receiving database snapshot")
                .with("remote-snapshot-sender-id", Long.toHexString(member))
                .write();
    }

    @Override
    public void snapshotReceived(long member, long bytes, Duration took) {
        transferSucceeded(metrics.snapshotsFrom(member), took);
        log.info("received and saved database snapshot")
                .with("remote-snapshot-sender-id", Long.toHexString(member))
                .with("incoming-snapshot-size-bytes", bytes)
                .with("download-took", took)
                .write();
    }

    @Override
    public void snapshotReceiveFailed(long member, String reason) {
        transferFailed(metrics.snapshotsFrom(member));
        log.warn("failed to receive database snapshot")
                .with("remote-snapshot-sender-id", Long.toHexString(member))
                .with("error", reason)
                .write();
    }

    private static void transferSucceeded(SnapshotTransfers transfers, Duration took) {
        transfers.inflight().add(-1);
        transfers.successes().increment();
        transfers.duration().observeNanosAsSeconds(took.toNanos());
    }

    private static void transferFailed(SnapshotTransfers transfers) {
        transfers.inflight().add(-1);
        transfers.failures().increment();
    }
}
