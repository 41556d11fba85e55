package dev.pharos.server.config;

import dev.pharos.kvstore.cluster.ServerUrl;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The complete configuration of a server. Every value is the effective one, with defaults applied. */
public record ServerOptions(
        MemberOptions member,
        BootstrapOptions bootstrap,
        RaftTiming raft,
        ServiceOptions service,
        StorageOptions storage,
        SecurityOptions security,
        DiagnosticsOptions diagnostics,
        FeatureGates gates) {
    /**
     * The options that this release doesn't support, each as a flag with its value. If there are any, the server must
     * not start.
     */
    public List<String> unsupported() {
        String v2Discovery = bootstrap.discovery().v2DiscoveryUrl();
        return v2Discovery.isEmpty() ? List.of() : List.of("--discovery=" + v2Discovery);
    }

    /** The host names that this member advertises and those of {@code --host-whitelist}, in lower case. */
    public Set<String> ownHosts() {
        MemberUrls urls = member.urls();
        Stream<String> hosts = Stream.of(urls.advertiseClient(), urls.advertisePeer())
                .flatMap(List::stream)
                .filter(url -> !url.isUnix())
                .map(ServerUrl::host);
        return Stream.concat(hosts, service.http().hostWhitelist().stream())
                .map(host -> host.toLowerCase(Locale.ROOT))
                .collect(Collectors.toUnmodifiableSet());
    }
}
