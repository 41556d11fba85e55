package dev.pharos.server.diagnostics;

import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.network.http.RequestHandler;

/** A member's view of the health and the load of its cluster. Available whether or not the console is enabled. */
public record Diagnostics(ClusterMonitor monitor, ClusterUsage usage, DataComparison data, ServiceJournalSync events)
        implements AutoCloseable {
    /** Wraps the handler of the peer API so that it also serves this member's report, usage and service events. */
    public RequestHandler withReports(RequestHandler peerApi) {
        return exchange -> {
            String path = exchange.head().path();
            if (path.startsWith(PeerClient.SERVICE_EVENTS_PATH)) {
                return events.handle(exchange);
            }
            RequestHandler others = path.startsWith(PeerClient.USAGE_PATH) ? usage : peerApi;
            return (path.equals(PeerClient.REPORT_PATH) ? monitor.reporter() : others).handle(exchange);
        };
    }

    @Override
    public void close() {
        events.close();
        usage.close();
        monitor.close();
    }
}
