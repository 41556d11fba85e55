package dev.pharos.recovery.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.kv.Get;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.server.embedded.LocalServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class QuorumRecoveryTest {
    @TempDir
    private Path folder;

    private static String recover(BackedUpCluster site, Optional<BackupReader.Source> backup) throws Exception {
        StringBuilder report = new StringBuilder();
        new QuorumRecovery(
                        new QuorumRecovery.Options(backup, Optional.of(Duration.ZERO)),
                        site.work,
                        ProgressLine.disabled(),
                        report::append,
                        report::append)
                .recoverInPlace(
                        DataDir.at(site.cluster.member(0).dataDir(), Optional.empty()), Optional.of(question -> {}));
        return report.toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "a key", "a user"})
    void a_recovery_uses_the_backup_if_it_has_writes_that_the_survivor_lacks(String onlyInBackup) throws Exception {
        try (BackedUpCluster three = new BackedUpCluster(folder, 3)) {
            three.backUp();
            three.put("a", "1");
            three.backUp();
            if (!onlyInBackup.equals("a key")) {
                three.put("b", "1");
            }
            three.cluster.member(0).stop();
            if (!onlyInBackup.equals("nothing")) {
                three.client = three.connect(three.cluster.member(1).endpoint(), "", "");
                three.client.kv().get("a");
                if (onlyInBackup.equals("a key")) {
                    three.put("b", "1");
                } else {
                    three.addUser("shop", "secret");
                }
                three.backUp();
            }
            three.cluster.members().forEach(LocalServer::stop);

            assertThat(recover(three, Optional.of(three.source())))
                    .contains(
                            onlyInBackup.equals("nothing") ? "the member's data is used" : "the backup is used",
                            "after revision 3 may be missing");
            three.cluster.member(0).start();
            assertThat(three.connect(three.cluster.member(0).endpoint(), "", "")
                            .kv()
                            .get(Get.prefix(""))
                            .count())
                    .isEqualTo(2);
        }
    }

    @Test
    void the_backup_of_another_cluster_is_rejected() throws Exception {
        try (BackedUpCluster own = new BackedUpCluster(folder.resolve("own"), 1);
                BackedUpCluster other = new BackedUpCluster(folder.resolve("other"), 1)) {
            other.backUp();
            own.cluster.member(0).stop();

            assertThatThrownBy(() -> recover(own, Optional.of(other.source())))
                    .hasMessageContaining("backup of this cluster");
        }
    }
}
