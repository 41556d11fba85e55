package dev.pharos.server.cluster.peer;

import dev.pharos.kvstore.cluster.ClusterMember;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The cluster as one of its members describes it. */
public record RemoteCluster(long clusterId, List<ClusterMember> members) {
    public RemoteCluster {
        members = List.copyOf(members);
    }

    public Optional<ClusterMember> member(long id) {
        return members.stream().filter(member -> member.id() == id).findAny();
    }

    /** The text that etcd prints in its error messages. */
    @Override
    public String toString() {
        return members.stream()
                .map(RemoteCluster::text)
                .collect(Collectors.joining(
                        " ", "{ClusterID:" + Long.toHexString(clusterId) + " Members:[", "] RemovedMemberIDs:[]}"));
    }

    private static String text(ClusterMember member) {
        return "&{ID:" + member.hexId()
                + " RaftAttributes:{PeerURLs:" + list(member.peerUrls()) + " IsLearner:" + member.isLearner()
                + "} Attributes:{Name:" + member.name() + " ClientURLs:" + list(member.clientUrls()) + "}}";
    }

    private static String list(List<String> texts) {
        return "[" + String.join(" ", texts) + "]";
    }
}
