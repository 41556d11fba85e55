package dev.pharos.server.cluster.bootstrap;

import dev.pharos.kvstore.cluster.HostResolver;
import dev.pharos.kvstore.cluster.UrlListComparison;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.internal.SrvResolver;
import java.time.Duration;

/**
 * Where a member without a log can look up its cluster: other members, DNS records and host names.
 *
 * @param timeout for resolving host names
 */
public record BootstrapSources(
        PeerClient peerClient, SrvResolver srvResolver, HostResolver hosts, Duration timeout, ServerLog log) {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    public static BootstrapSources of(PeerClient peerClient, ServerLog log) {
        return new BootstrapSources(
                peerClient, SrvResolver.fromSystemProperty(), HostResolver.SYSTEM, DEFAULT_TIMEOUT, log);
    }

    /** Starts a comparison of peer URLs; its timeout begins now. */
    UrlListComparison newUrlComparison() {
        return new UrlListComparison(hosts, timeout);
    }
}
