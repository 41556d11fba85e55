package dev.pharos.server.process;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.operations.PeerReachability;
import dev.pharos.server.cluster.bootstrap.Bootstrap;
import dev.pharos.server.cluster.peer.PeerNetwork;
import dev.pharos.server.observation.metrics.NetworkMetrics;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Keeps the peer network's member list in step with the cluster's. Until this member has applied its own membership,
 * the peers that it was started with stay connected too, because it gets the log from them. Updated by the starting
 * thread, then by the apply thread; {@link #isReachableFor} may be called on any thread.
 */
public final class PeerMembershipSync implements PeerReachability {
    private final Bootstrap bootstrap;
    private final PeerNetwork network;
    private final NetworkMetrics metrics;
    private final Runnable onRemoved;
    private final Set<Long> counted = new HashSet<>();

    /** @param onRemoved called when this member was removed from the cluster */
    public PeerMembershipSync(Bootstrap bootstrap, PeerNetwork network, NetworkMetrics metrics, Runnable onRemoved) {
        this.bootstrap = bootstrap;
        this.network = network;
        this.metrics = metrics;
        this.onRemoved = onRemoved;
    }

    public void follow(ClusterState cluster) {
        long self = bootstrap.identity().memberId();
        Map<Long, List<String>> addresses = new HashMap<>();
        if (cluster.member(self).isEmpty()) {
            bootstrap.peers().forEach(member -> addresses.put(member.id(), member.peerUrls()));
        }
        for (ClusterMember member : cluster.members().values()) {
            addresses.put(member.id(), member.peerUrls());
        }
        updateMetrics(self, addresses.keySet());
        addresses.remove(self);
        network.setMembers(addresses, cluster.removed());
        if (cluster.removed().contains(self)) {
            onRemoved.run();
        }
    }

    private void updateMetrics(long self, Set<Long> members) {
        members.stream().filter(counted::add).forEach(added -> metrics.memberAdded(self, added));
        counted.removeIf(member -> {
            boolean isRemoved = !members.contains(member);
            if (isRemoved) {
                metrics.memberRemoved(self, member);
            }
            return isRemoved;
        });
    }

    @Override
    public boolean isReachableFor(long member, Duration duration) {
        OptionalLong activeSince = network.activeSince(member);
        return activeSince.isPresent() && System.nanoTime() - activeSince.getAsLong() >= duration.toNanos();
    }
}
