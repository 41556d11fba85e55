package dev.pharos.server.config.resources;

import dev.pharos.runtime.process.LogThrottle;
import dev.pharos.server.network.ConnectionLimit;
import dev.pharos.server.network.ConnectionLimit.WhenFull;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.ConnectionMetrics;
import dev.pharos.server.observation.metrics.ConnectionMetrics.ConnectionCounts;
import dev.pharos.wire.internal.FairBudget;

/**
 * The connection limits for clients, peers and monitoring. Rejected connections are counted and logged at a limited
 * rate.
 */
public final class ConnectionLimits {
    private final ConnectionMetrics metrics;
    private final ServerLog log;
    private final ComponentOptions options;
    private final FairBudget clientMemory;
    private final ConnectionLimit clients;
    private final ConnectionLimit peers;
    private final ConnectionLimit monitoring;

    public ConnectionLimits(ComponentOptions options, ConnectionMetrics metrics, ServerLog log) {
        FileBudget files = options.files();
        int perAddress = options.options().service().limits().maxConnectionsPerAddress();
        this.metrics = metrics;
        this.log = log;
        this.options = options;
        this.clientMemory = options.memory().connections();
        this.clients = createLimit("clients", options.maxClientConnections(), perAddress, WhenFull.REJECT)
                .chargedTo(clientMemory, options.bytesPerConnection());
        this.peers = createLimit("peers", files.peers(), Integer.MAX_VALUE, WhenFull.EVICT_SILENT);
        this.monitoring = createLimit("monitoring", files.monitoring(), Integer.MAX_VALUE, WhenFull.EVICT_SILENT);
        log.info("allocated the open file limit")
                .with("limit", files.limit())
                .with("files-of-store", files.store())
                .with("connections-of-clients", options.maxClientConnections())
                .with("connections-of-peers", files.peers())
                .write();
    }

    private ConnectionLimit createLimit(String source, int max, int maxPerAddress, WhenFull whenFull) {
        ConnectionCounts counts = metrics.from(source);
        counts.limit().set(max);
        LogThrottle throttle = new LogThrottle();
        ConnectionLimit limit = new ConnectionLimit(max, maxPerAddress, whenFull, () -> {
            counts.rejected().increment();
            long rejected = throttle.eventsToLog();
            if (rejected > 0) {
                log.warn("rejecting connections: the total or per-address connection limit is reached")
                        .with("from", source)
                        .with("open", counts.open().value())
                        .with("limit", max)
                        .with("limit-per-address", Math.min(max, maxPerAddress))
                        .with("rejected", rejected)
                        .write();
            }
        });
        counts.open().setSource(limit::openConnections);
        return limit;
    }

    /**
     * While direct memory is short, closes the newest connections of the tenants that have the most. Call it
     * periodically.
     */
    public void protectDirectMemory() {
        long guaranteedBytes = options.memory().guaranteedConnections() * options.bytesPerConnection();
        long usedBytes = clientMemory.usedBytes();
        if (usedBytes > guaranteedBytes && options.memory().isShortOfDirectMemory()) {
            clientMemory.evictDownTo(Math.max(guaranteedBytes, usedBytes / 8 * 7));
        }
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
