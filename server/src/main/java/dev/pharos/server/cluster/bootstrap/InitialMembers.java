package dev.pharos.server.cluster.bootstrap;

import dev.pharos.kvstore.cluster.ClusterIds;
import dev.pharos.kvstore.cluster.InitialCluster;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.server.cluster.bootstrap.Bootstrap.BootstrapSources;
import dev.pharos.server.config.ClusterDiscoveryOptions;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerOptions.BootstrapOptions;
import dev.pharos.server.config.ServerStartException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The first members of a new cluster, from the options, from DNS SRV records or from a discovery service.
 *
 * @param token distinguishes clusters that have the same members
 */
record InitialMembers(InitialCluster cluster, String token) {
    static InitialMembers of(ServerOptions options, BootstrapSources sources) throws InterruptedException {
        BootstrapOptions bootstrap = options.bootstrap();
        ClusterDiscoveryOptions discovery = bootstrap.discovery();
        if (!discovery.endpoints().isEmpty()) {
            return new InitialMembers(parse(discover(discovery, options)), discovery.token());
        }
        String members = discovery.srvDomain().isEmpty()
                ? bootstrap.initialCluster()
                : new SrvDiscovery(sources.srvResolver(), sources.hosts(), sources.log())
                        .members(
                                options.member().name(), options.member().urls().advertisePeer(), discovery);
        return new InitialMembers(parse(members), bootstrap.token());
    }

    private static InitialCluster parse(String text) {
        try {
            return InitialCluster.parse(text);
        } catch (IllegalArgumentException malformed) {
            throw new ServerStartException("error setting up initial cluster: " + malformed.getMessage(), malformed);
        }
    }

    private static String discover(ClusterDiscoveryOptions discovery, ServerOptions options)
            throws InterruptedException {
        List<String> urls = options.member().urls().advertisePeer().stream()
                .map(ServerUrl::toString)
                .toList();
        String name = options.member().name();
        String self = urls.stream().map(url -> name + "=" + url).collect(Collectors.joining(","));
        try (TokenDiscovery registry = new TokenDiscovery(discovery)) {
            return registry.join(ClusterIds.forInitialMember(urls, discovery.token()), self);
        }
    }
}
