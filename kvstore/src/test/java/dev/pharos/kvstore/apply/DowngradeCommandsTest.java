package dev.pharos.kvstore.apply;

import static dev.pharos.kvstore.apply.Commands.downgrade;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.cluster.DowngradeTarget;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.membershippb.ClusterVersionSetRequest;
import org.junit.jupiter.api.Test;

class DowngradeCommandsTest extends MachineFixture {
    private DowngradeTarget present() {
        return machine.parts().cluster().state().downgrade();
    }

    @Test
    void a_downgrade_is_started_and_cancelled_by_log_entries() {
        assertThat(present()).isEqualTo(DowngradeTarget.NONE);
        machine.applyOne(downgrade("3.5.0"));
        assertThat(present()).isEqualTo(DowngradeTarget.ofVersion("3.5.0"));
        machine.applyOne(downgrade(""));
        assertThat(present()).isEqualTo(DowngradeTarget.NONE);
    }

    @Test
    void a_downgrade_survives_crashes_restarts_and_membership_changes() {
        machine.applyOne(downgrade("3.5.0"));
        machine.applyOne(InternalRaftRequest.newBuilder()
                .setClusterVersionSet(ClusterVersionSetRequest.newBuilder().setVer("3.5.0")));
        machine.crash();
        assertThat(present()).isEqualTo(DowngradeTarget.ofVersion("3.5.0"));
        machine.restart();
        assertThat(present()).isEqualTo(DowngradeTarget.ofVersion("3.5.0"));
        assertThat(machine.parts().cluster().state().version()).isEqualTo("3.5.0");
        machine.applyOne(downgrade(""));
        machine.restart();
        assertThat(present()).isEqualTo(DowngradeTarget.NONE);
    }

    @Test
    void a_downgrade_without_a_valid_version_has_no_effect() {
        machine.applyOne(downgrade("earlier"));
        assertThat(present()).isEqualTo(DowngradeTarget.NONE);
    }
}
