package dev.pharos.server.cluster.bootstrap;

import com.google.common.base.Strings;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.kvstore.cluster.ServerUrl.Scheme;
import dev.pharos.kvstore.cluster.UrlListComparison.HostResolver;
import dev.pharos.server.config.ClusterDiscoveryOptions;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.internal.SrvRecord;
import dev.pharos.wire.internal.SrvResolver;
import dev.pharos.wire.internal.SrvResolver.SrvLookupException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the first members of a cluster through the DNS SRV records of a domain. The record that resolves to one of this
 * member's own peer URLs gets its name; the others are numbered, because their names don't matter. All members find the
 * same URLs, and so compute the same member IDs.
 */
final class SrvDiscovery {
    private static final String SERVICE_PREFIX = "etcd-server";

    private final SrvResolver srvResolver;
    private final HostResolver hosts;
    private final ServerLog log;

    SrvDiscovery(SrvResolver srvResolver, HostResolver hosts, ServerLog log) {
        this.srvResolver = srvResolver;
        this.hosts = hosts;
        this.log = log;
    }

    /** The members found through the records of one service, or why there are none. */
    private record SrvMembers(List<String> members, Optional<String> failure) {
        static SrvMembers failed(String failure) {
            return new SrvMembers(List.of(), Optional.of(failure));
        }
    }

    /**
     * Returns the first members as {@code name=url,name=url}.
     *
     * @param name the name of this member
     * @param advertised the peer URLs that this member advertises
     * @throws ClusterDiscoveryException if there are no members, or this member is not among them
     */
    String members(String name, List<ServerUrl> advertised, ClusterDiscoveryOptions options) {
        LocalPeer self = new LocalPeer(name, advertised);
        SrvMembers secure = discover(Scheme.HTTPS, "-ssl", self, options);
        SrvMembers plain = discover(Scheme.HTTP, "", self, options);
        String failures = Stream.of(secure, plain)
                .flatMap(srvMembers -> srvMembers.failure().stream())
                .collect(Collectors.joining("\n"));
        if (!failures.isEmpty()) {
            log.warn("failed to resolve during SRV discovery")
                    .with("error", failures)
                    .write();
        }
        List<String> all = Stream.of(secure, plain)
                .flatMap(srvMembers -> srvMembers.members().stream())
                .toList();
        if (all.isEmpty()) {
            throw ClusterDiscoveryException.forSrvRecords(failures);
        }
        all.forEach(member -> log.info("got bootstrap from DNS for etcd-server")
                .with("node", member)
                .write());
        if (all.stream().noneMatch(member -> member.startsWith(name + "="))) {
            throw ClusterDiscoveryException.forSrvRecords(
                    "cannot find local etcd member \"" + name + "\" in SRV records");
        }
        return String.join(",", all);
    }

    private record LocalPeer(String name, List<ServerUrl> advertised) {}

    private SrvMembers discover(Scheme scheme, String suffix, LocalPeer self, ClusterDiscoveryOptions options) {
        String service = SERVICE_PREFIX + suffix + (options.srvName().isEmpty() ? "" : "-" + options.srvName());
        SrvMembers srvMembers = query(scheme, service, self, options.srvDomain());
        log.info("get cluster for " + SERVICE_PREFIX + suffix + " SRV")
                .with("service-scheme", scheme.label())
                .with("service-name", service)
                .with("server-name", self.name())
                .with("discovery-srv", options.srvDomain())
                .with(
                        "advertise-peer-urls",
                        self.advertised().stream().map(ServerUrl::toString).toList())
                .with("found-cluster", srvMembers.members())
                .with("error", srvMembers.failure().orElse(""))
                .write();
        return srvMembers;
    }

    private SrvMembers query(Scheme scheme, String service, LocalPeer self, String domain) {
        Map<InetSocketAddress, ServerUrl> ownUrls = new HashMap<>();
        try {
            for (ServerUrl url : self.advertised()) {
                ownUrls.put(resolve(url.host(), url.port()), url);
            }
        } catch (UnknownHostException unknown) {
            return SrvMembers.failed(String.valueOf(unknown.getMessage()));
        }
        List<String> members = new ArrayList<>();
        String failure = null;
        int unnamed = 0;
        try {
            for (SrvRecord record : srvResolver.resolve("_" + service + "._tcp." + domain)) {
                String url = scheme.label() + "://" + record.hostAndPort();
                try {
                    ServerUrl own = ownUrls.get(resolve(record.host(), record.port()));
                    if (own == null) {
                        members.add(unnamed++ + "=" + url);
                    } else if (own.scheme() == scheme) {
                        members.add(self.name() + "=" + url);
                    } else {
                        failure = "bootstrap at " + url + " from DNS for " + service
                                + " has scheme mismatch with expected peer " + own;
                    }
                } catch (UnknownHostException unknown) {
                    // Records that can't be resolved are skipped as long as others can.
                    failure = unknown.getMessage();
                }
            }
        } catch (SrvLookupException lookup) {
            failure = lookup.getMessage();
        }
        return members.isEmpty()
                ? SrvMembers.failed(
                        "error querying DNS SRV records for _" + service + " " + Strings.nullToEmpty(failure))
                : new SrvMembers(members, Optional.empty());
    }

    private InetSocketAddress resolve(String host, int port) throws UnknownHostException {
        try {
            return new InetSocketAddress(hosts.resolve(host), port);
        } catch (UnknownHostException unknown) {
            UnknownHostException reworded = new UnknownHostException("lookup " + host + ": no such host");
            reworded.initCause(unknown);
            throw reworded;
        }
    }
}
