package dev.pharos.server.config;

import dev.pharos.kvstore.cluster.InitialCluster;

/**
 * How a member without data founds or joins a cluster.
 *
 * @param initialCluster the first members as {@code name=url,...}; empty when discovery finds them.
 *     {@link InitialCluster#parse} reads it; it need not be valid when the member already has data
 * @param autoJoin whether a member without data adds itself to the cluster if that is running
 */
public record BootstrapOptions(
        String initialCluster,
        ClusterState state,
        String token,
        boolean autoJoin,
        boolean strictReconfigCheck,
        int maxLearners,
        ClusterDiscoveryOptions discovery) {
    /** Whether the member founds a new cluster or joins an existing one. */
    public enum ClusterState {
        NEW,
        EXISTING
    }
}
