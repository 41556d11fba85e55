package dev.pharos.server.several;

import static dev.pharos.server.several.RejectedCalls.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.several.ClusterProcessMember.Program;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.DowngradeInfo;
import dev.pharos.wire.proto.etcdserverpb.DowngradeRequest;
import dev.pharos.wire.proto.etcdserverpb.DowngradeRequest.DowngradeAction;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Downgrades a cluster of Pharos and etcd 3.6 ({@code -Dpharos.etcd=PROGRAM}) to the previous release and back. */
@Timeout(240)
@Tag("long")
@Tag("etcd")
class MixedDowngradeTest {
    private static final int MORE_THAN_ETCD_KEEPS = 6_000;

    private static final DowngradeInfo DOWN = DowngradeInfo.newBuilder()
            .setEnabled(true)
            .setTargetVersion("3.5.0")
            .build();

    private ProcessCluster cluster;

    @BeforeEach
    void open(@TempDir(factory = MemoryFolder.class) Path folder) {
        EtcdProcess.requireInstalled();
        Prerequisites.appliesOnlyIf(EtcdProcess.version().startsWith("3.6."), "The downgrade starts from etcd 3.6.");
        cluster = new ProcessCluster(folder);
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private ClusterProcessMember member(Program program, String... flags) {
        String[] more = new String[flags.length + 1];
        more[0] = "--strict-reconfig-check=false";
        System.arraycopy(flags, 0, more, 1, flags.length);
        return cluster.make(program, more);
    }

    private static String downgrade(ClusterProcessMember by, DowngradeAction action, String version) {
        return by.connection()
                .maintenance()
                .downgrade(DowngradeRequest.newBuilder()
                        .setAction(action)
                        .setVersion(version)
                        .build())
                .getVersion();
    }

    private void awaitVersion(String version, DowngradeInfo info) {
        for (ClusterProcessMember member : cluster.members()) {
            Await.until(
                    member + " speaks " + version,
                    () -> PeerPage.version(member.peerUrl()).equals(version));
            Await.until(
                    member + " stores " + version,
                    () -> member.status().getStorageVersion().equals(version));
            assertThat(member.status().getDowngradeInfo()).as(member.name()).isEqualTo(info);
        }
    }

    @Test
    void a_downgrade_works_with_any_leader_and_through_any_member() {
        ClusterProcessMember etcd = member(Program.ETCD);
        ClusterProcessMember ours = member(Program.PHAROS);
        cluster.found(List.of(etcd, ours));
        DowngradeInfo none = DowngradeInfo.getDefaultInstance();
        for (ClusterProcessMember leader : List.of(etcd, ours)) {
            ClusterProcessMember other = leader == etcd ? ours : etcd;
            cluster.moveLeader(leader);
            awaitVersion("3.6.0", none);
            assertThat(downgrade(other, DowngradeAction.VALIDATE, "3.5")).isEqualTo("3.6");
            assertThat(downgrade(other, DowngradeAction.ENABLE, "3.5.0")).isEqualTo("3.6");
            awaitVersion("3.5.0", DOWN);
            for (ClusterProcessMember asked : cluster.members()) {
                assertRejected(
                        EtcdError.DOWNGRADE_IN_PROGRESS, () -> downgrade(asked, DowngradeAction.VALIDATE, "3.4"));
                assertThat(PeerPage.isDowngradeEnabled(asked.peerUrl())).isEqualTo("true");
            }
            assertThat(downgrade(leader, DowngradeAction.CANCEL, "")).isNotEmpty();
            awaitVersion("3.6.0", none);
        }
        cluster.assertEqual();
    }

    @Test
    void ours_learns_of_it_by_a_snapshot_of_an_etcd() {
        ClusterProcessMember etcd = member(Program.ETCD, "--snapshot-count=100");
        ClusterProcessMember ours = member(Program.PHAROS);
        cluster.found(List.of(etcd, member(Program.ETCD, "--snapshot-count=100"), ours));
        awaitVersion("3.6.0", DowngradeInfo.getDefaultInstance());
        ours.process().kill9();
        String unusedVersion = Await.answer("it is ordered", () -> downgrade(etcd, DowngradeAction.ENABLE, "3.5"));
        long unused = PutBurst.through(etcd, MORE_THAN_ETCD_KEEPS, 100);
        ours.restart();
        ours.process().awaitOutput("applied snapshot");
        awaitVersion("3.5.0", DOWN);
        cluster.assertEqual();
    }
}
