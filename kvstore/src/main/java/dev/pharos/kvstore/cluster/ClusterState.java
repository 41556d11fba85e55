package dev.pharos.kvstore.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The membership and version of the cluster after some log entry. Immutable.
 *
 * @param members by id
 * @param removed ids of former members, which can't be used again
 * @param version the cluster version, {@code X.Y.Z}; empty until it is decided
 */
public record ClusterState(
        Map<Long, ClusterMember> members, Set<Long> removed, String version, DowngradeTarget downgrade) {
    public static final ClusterState EMPTY = new ClusterState(Map.of(), Set.of(), "");

    /** Creates the state of a cluster that isn't being downgraded. */
    public ClusterState(Map<Long, ClusterMember> members, Set<Long> removed, String version) {
        this(members, removed, version, DowngradeTarget.NONE);
    }

    public ClusterState {
        members = Map.copyOf(members);
        removed = Set.copyOf(removed);
    }

    /** Returns the members by id, the order of responses. */
    public List<ClusterMember> sorted() {
        return members.values().stream()
                .sorted((one, other) -> Long.compareUnsigned(one.id(), other.id()))
                .toList();
    }

    public Optional<ClusterMember> member(long id) {
        return Optional.ofNullable(members.get(id));
    }

    /** Returns whether another member than {@code own} has one of the peer URLs. */
    public boolean isPeerUrlTaken(List<String> peerUrls, long own) {
        return members.values().stream()
                .filter(member -> member.id() != own)
                .anyMatch(member -> member.peerUrls().stream().anyMatch(peerUrls::contains));
    }

    /** Returns a number that changes when a member is added or removed. */
    public long membershipChecksum() {
        long sum = 0;
        for (long id : members.keySet()) {
            sum += id;
        }
        return sum;
    }

    public long learners() {
        return members.values().stream().filter(ClusterMember::isLearner).count();
    }
}
