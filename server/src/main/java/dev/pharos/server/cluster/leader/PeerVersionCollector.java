package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.cluster.peer.PeerClient;
import java.util.concurrent.CompletableFuture;

/** Asks the other members for their server versions. Thread-safe. */
public final class PeerVersionCollector {
    private final MemberContext member;
    private final PeerClient peerClient;

    public PeerVersionCollector(MemberContext member, PeerClient peerClient) {
        this.member = member;
        this.peerClient = peerClient;
    }

    /**
     * The server versions of the members.
     *
     * @param lowest the lowest version among the members that responded and this member
     * @param highest the highest version among them
     * @param complete whether all members responded
     */
    record ServerVersions(String lowest, String highest, boolean complete) {
        private static final ServerVersions OWN = of(EtcdVersions.CLUSTER);
        private static final ServerVersions UNKNOWN =
                new ServerVersions(EtcdVersions.CLUSTER, EtcdVersions.CLUSTER, false);

        static ServerVersions of(String version) {
            return new ServerVersions(version, version, true);
        }

        ServerVersions combine(ServerVersions other) {
            return new ServerVersions(
                    EtcdVersions.isBelow(lowest, other.lowest) ? lowest : other.lowest,
                    EtcdVersions.isBelow(highest, other.highest) ? other.highest : highest,
                    complete && other.complete);
        }
    }

    boolean hasPeers() {
        return member.applied().cluster().state().members().keySet().stream().anyMatch(id -> id != member.memberId());
    }

    CompletableFuture<ServerVersions> collect() {
        CompletableFuture<ServerVersions> all = CompletableFuture.completedFuture(ServerVersions.OWN);
        for (ClusterMember other : member.applied().cluster().state().sorted()) {
            if (other.id() != member.memberId()) {
                all = all.thenCombine(versionOf(other), ServerVersions::combine);
            }
        }
        return all;
    }

    private CompletableFuture<ServerVersions> versionOf(ClusterMember other) {
        return peerClient
                .version(other)
                .thenApply(release -> ServerVersions.of(EtcdVersions.clusterVersionOf(release)))
                .exceptionally(noResponse -> ServerVersions.UNKNOWN);
    }
}
