package dev.pharos.server.resources;

import dev.pharos.server.listen.ConnectionLimit;
import dev.pharos.server.listen.ConnectionLimit.WhenFull;
import dev.pharos.server.logging.LogThrottle;
import dev.pharos.server.logging.ServerLog;
import dev.pharos.server.metrics.ConnectionMetrics;
import dev.pharos.server.metrics.ConnectionMetrics.ConnectionCounts;

/**
 * The connection limits for clients, peers and monitoring. Refused connections are counted, and logged now and then.
 */
public final class ConnectionLimits {
    private final ConnectionMetrics metrics;
    private final ServerLog log;
    private final ConnectionLimit clients;
    private final ConnectionLimit peers;
    private final ConnectionLimit monitoring;

    public ConnectionLimits(FileBudget files, ConnectionMetrics metrics, ServerLog log) {
        this.metrics = metrics;
        this.log = log;
        this.clients = createLimit("clients", files.clients(), WhenFull.REFUSE);
        this.peers = createLimit("peers", files.peers(), WhenFull.EVICT_SILENT);
        this.monitoring = createLimit("monitoring", files.monitoring(), WhenFull.EVICT_SILENT);
        log.info("dividing the limit of open files")
                .with("limit", files.limit())
                .with("files-of-store", files.store())
                .with("connections-of-clients", files.clients())
                .with("connections-of-peers", files.peers())
                .write();
    }

    private ConnectionLimit createLimit(String source, int max, WhenFull whenFull) {
        ConnectionCounts counts = metrics.from(source);
        counts.limit().set(max);
        LogThrottle throttle = new LogThrottle();
        ConnectionLimit limit = new ConnectionLimit(max, whenFull, () -> {
            counts.refused().increment();
            long refused = throttle.eventsToLog();
            if (refused > 0) {
                log.warn("refusing connections: their share of the limit of open files is used up")
                        .with("from", source)
                        .with("open", max)
                        .with("refused", refused)
                        .write();
            }
        });
        counts.open().setSource(limit::openConnections);
        return limit;
    }

    public ConnectionLimit clients() {
        return clients;
    }

    public ConnectionLimit peers() {
        return peers;
    }

    public ConnectionLimit monitoring() {
        return monitoring;
    }
}
