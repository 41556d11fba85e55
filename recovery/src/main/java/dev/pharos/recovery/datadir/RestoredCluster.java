package dev.pharos.recovery.datadir;

import dev.pharos.kvstore.cluster.ClusterIds;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.InitialCluster;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.kvstore.cluster.UrlListComparison;
import dev.pharos.kvstore.cluster.UrlListComparison.HostResolver;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.storage.LogIdentity;
import dev.pharos.recovery.datadir.SnapshotRestore.RestoreOptions;
import dev.pharos.runtime.process.ExitException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The new cluster that a restored data directory belongs to.
 *
 * @param identity the ids of the cluster and of the restored member
 * @param members all members, ordered by id
 */
record RestoredCluster(LogIdentity identity, List<ClusterMember> members) {
    /** How long to wait for host names that can't be resolved; the same as in a server. */
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(30);

    RestoredCluster {
        members = List.copyOf(members);
    }

    /** @throws ExitException if the flags are invalid or contradict each other */
    static RestoredCluster of(RestoreOptions options) {
        InitialCluster cluster = cluster(options);
        Map<Long, ClusterMember> byId = new TreeMap<>(Long::compareUnsigned);
        long self = 0;
        for (Map.Entry<String, List<ServerUrl>> each : cluster.members().entrySet()) {
            List<String> urls =
                    each.getValue().stream().map(ServerUrl::toString).toList();
            long id = ClusterIds.forInitialMember(urls, options.token());
            byId.put(id, ClusterMember.voter(id, urls).withAttributes(each.getKey(), List.of()));
            self = each.getKey().equals(options.name()) ? id : self;
        }
        return new RestoredCluster(
                new LogIdentity(self, ClusterIds.forCluster(byId.keySet())), new ArrayList<>(byId.values()));
    }

    private static InitialCluster cluster(RestoreOptions options) {
        try {
            List<ServerUrl> advertised = ServerUrl.parseList(options.advertisedUrls());
            InitialCluster cluster = InitialCluster.parse(options.initialCluster());
            UrlListComparison comparison = new UrlListComparison(HostResolver.SYSTEM, LOOKUP_TIMEOUT);
            cluster.findMismatch(options.name(), advertised, comparison::difference)
                    .ifPresent(text -> {
                        throw ExitException.error(text);
                    });
            requireDistinctUrls(cluster);
            return cluster;
        } catch (IllegalArgumentException malformed) {
            throw ExitException.error(String.valueOf(malformed.getMessage()));
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw ExitException.error("interrupted while looking up addresses");
        }
    }

    private static void requireDistinctUrls(InitialCluster cluster) {
        List<ServerUrl> all =
                cluster.members().values().stream().flatMap(Collection::stream).toList();
        Set<ServerUrl> distinct = new HashSet<>(all);
        if (distinct.size() < all.size()) {
            List<String> texts = new ArrayList<>();
            cluster.members().forEach((name, urls) -> urls.forEach(url -> texts.add(name + "=" + url)));
            throw ExitException.error("initial cluster " + String.join(",", texts) + " has duplicate url");
        }
    }

    Membership membership() {
        return Membership.ofVoters(members.stream().mapToLong(ClusterMember::id).toArray());
    }
}
