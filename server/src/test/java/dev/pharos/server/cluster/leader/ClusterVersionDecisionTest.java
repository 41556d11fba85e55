package dev.pharos.server.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.DowngradeTarget;
import dev.pharos.server.cluster.leader.PeerVersionCollector.ServerVersions;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterVersionDecisionTest {
    private static ClusterVersionDecision decision(String version, String target, String lowest, String highest) {
        return new ClusterVersionDecision(
                state(version, target), ServerVersions.of(lowest).combine(ServerVersions.of(highest)));
    }

    private static ClusterState state(String version, String target) {
        return new ClusterState(Map.of(), Set.of(), version, new DowngradeTarget(target));
    }

    @Test
    void the_cluster_version_is_that_of_the_lowest_member() {
        assertThat(decision("", "", "3.5.0", "3.6.0").nextVersion()).contains("3.5.0");
        assertThat(decision("3.4.0", "", "3.5.0", "3.6.0").nextVersion()).contains("3.5.0");
        assertThat(decision("3.5.0", "", "3.5.0", "3.6.0").nextVersion()).isEmpty();
        assertThat(decision("3.6.0", "", "3.5.0", "3.6.0").nextVersion()).isEmpty();
    }

    @Test
    void without_all_versions_only_the_initial_version_is_set() {
        ServerVersions some = new ServerVersions("3.6.0", "3.6.0", false);
        assertThat(new ClusterVersionDecision(state("", ""), some).nextVersion())
                .contains("3.0.0");
        assertThat(new ClusterVersionDecision(state("3.5.0", ""), some).nextVersion())
                .isEmpty();
        assertThat(new ClusterVersionDecision(state("3.6.0", "3.5.0"), some).nextVersion())
                .isEmpty();
        assertThat(new ClusterVersionDecision(state("3.6.0", "3.5.0"), some).downgradeObstacle())
                .isEmpty();
        assertThat(new ClusterVersionDecision(state("3.6.0", "3.6.0"), some).isDowngradeFinished())
                .isFalse();
    }

    @Test
    void a_downgrade_sets_the_target_version() {
        assertThat(decision("3.6.0", "3.5.0", "3.6.0", "3.6.0").nextVersion()).contains("3.5.0");
        assertThat(decision("3.5.0", "3.5.0", "3.6.0", "3.6.0").nextVersion()).isEmpty();
        assertThat(decision("3.5.0", "3.5.0", "3.6.0", "3.6.0").downgradeObstacle())
                .isEmpty();
        assertThat(decision("3.5.0", "", "3.6.0", "3.6.0").nextVersion()).contains("3.6.0");
    }

    @Test
    void a_downgrade_is_limited_to_one_minor_version() {
        ClusterVersionDecision tooFar = decision("3.6.0", "3.4.0", "3.6.0", "3.6.0");
        assertThat(tooFar.nextVersion()).isEmpty();
        assertThat(tooFar.downgradeObstacle()).contains("Cannot downgrade from cluster-version to downgrade-target");
        ClusterVersionDecision mixed = decision("3.6.0", "3.5.0", "3.4.0", "3.6.0");
        assertThat(mixed.nextVersion()).isEmpty();
        assertThat(mixed.downgradeObstacle())
                .contains("Cannot downgrade from minimal-server-version to downgrade-target");
    }

    @Test
    void a_downgrade_is_finished_when_all_members_run_the_target_version() {
        assertThat(decision("3.5.0", "3.5.0", "3.5.0", "3.6.0").isDowngradeFinished())
                .isFalse();
        assertThat(decision("3.5.0", "3.5.0", "3.5.0", "3.5.0").isDowngradeFinished())
                .isTrue();
        assertThat(decision("3.5.0", "", "3.5.0", "3.5.0").isDowngradeFinished())
                .isFalse();
    }
}
