package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.DowngradeTarget;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.server.cluster.leader.PeerVersionCollector.ServerVersions;
import java.util.Optional;

/**
 * Decides which cluster version the leader sets: the lowest version of any member. If a member is unreachable, the
 * version stays as it is, or becomes the lowest supported one if there is none yet. It only decreases during a
 * downgrade, and then by one minor version, whatever the members' versions are.
 *
 * @param found the server versions of the members
 */
record ClusterVersionDecision(ClusterState cluster, ServerVersions found) {
    /** The version to set; empty if it doesn't change. */
    Optional<String> nextVersion() {
        String version = cluster.version();
        if (version.isEmpty()) {
            return Optional.of(found.complete() ? found.lowest() : EtcdVersions.LOWEST_CLUSTER);
        }
        if (!found.complete()) {
            return Optional.empty();
        }
        if (cluster.downgrade().isActive()) {
            return isAtTarget() || downgradeObstacle().isPresent()
                    ? Optional.empty()
                    : Optional.of(
                            EtcdVersions.clusterVersionOf(cluster.downgrade().target()));
        }
        return Optional.of(found.lowest()).filter(lowest -> EtcdVersions.isBelow(version, lowest));
    }

    /** Why the requested downgrade can't continue; empty if it can. */
    Optional<String> downgradeObstacle() {
        String target = cluster.downgrade().target();
        if (!cluster.downgrade().isActive() || cluster.version().isEmpty() || !found.complete() || isAtTarget()) {
            return Optional.empty();
        }
        if (!EtcdVersions.isOneBelow(target, cluster.version())) {
            return Optional.of("Cannot downgrade from cluster-version to downgrade-target");
        }
        return EtcdVersions.isOneBelow(target, found.lowest())
                ? Optional.empty()
                : Optional.of("Cannot downgrade from minimal-server-version to downgrade-target");
    }

    /** Whether all members run the target version of the downgrade. */
    boolean isDowngradeFinished() {
        DowngradeTarget downgrade = cluster.downgrade();
        return downgrade.isActive()
                && found.complete()
                && isMinorOf(found.lowest(), downgrade)
                && isMinorOf(found.highest(), downgrade);
    }

    /** Whether the cluster version is already the target version. */
    private boolean isAtTarget() {
        return isMinorOf(cluster.version(), cluster.downgrade());
    }

    private static boolean isMinorOf(String version, DowngradeTarget downgrade) {
        return EtcdVersions.minor(version).equals(EtcdVersions.minor(downgrade.target()));
    }
}
