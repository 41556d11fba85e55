package dev.pharos.server.several;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.several.ClusterProcessMember.Program;
import dev.pharos.testkit.etcd.EtcdProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A member of another cluster that tries to connect to one of ours is rejected, and logs the reason.
 */
@Timeout(180)
@Tag("long")
@Tag("etcd")
class ForeignMemberTest {
    private static final String REJECTED = "request sent was ignored by remote peer due to cluster ID mismatch";

    private ProcessCluster cluster;
    private ClusterProcessMember ours;

    @BeforeEach
    void found(@TempDir(factory = MemoryFolder.class) Path folder) {
        cluster = new ProcessCluster(folder);
        ours = cluster.make(Program.PHAROS);
        cluster.found(List.of(ours));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void assertRejected(Program program) {
        ClusterProcessMember stranger = cluster.make(program);
        stranger.launch(stranger.name() + "=" + stranger.peerUrl() + ",other=" + ours.peerUrl(), "new");
        stranger.process().awaitOutput(REJECTED);
        assertThat(stranger.process().isAlive())
                .as(stranger.process()::describe)
                .isTrue();

        assertThat(ours.members()).hasSize(1);
        assertThat(ours.put("key", program.name())).isPositive();
        assertThat(ours.status().getRaftTerm())
                .isEqualTo(ours.status().getHeader().getRaftTerm());
    }

    @Test
    void one_of_ours_is() {
        assertRejected(Program.PHAROS);
    }

    @Test
    void an_etcd_is() {
        EtcdProcess.requireInstalled();
        assertRejected(Program.ETCD);
    }
}
