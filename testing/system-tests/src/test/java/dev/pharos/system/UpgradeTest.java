package dev.pharos.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.system.Cluster.Member;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a cluster one member at a time and rolls it back, while clients of both versions contend for the same lock
 * and increment the same counter. {@code -Dpharos.previous} names a source tree of the previous version that has been
 * built with its launcher.
 */
@Tag("nightly")
@Tag("system")
@Timeout(1800)
class UpgradeTest {
    private final Path previous = Path.of(System.getProperty("pharos.previous", "none"));

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void clients_of_both_versions_exclude_each_other_during_an_upgrade_and_a_rollback() throws Exception {
        Prerequisites.require(Files.isDirectory(previous.resolve("target/distribution")), "-Dpharos.previous");
        try (Cluster cluster = new Cluster(directory, Cluster.Options.plain(previous, directory, ""));
                Contenders contenders = new Contenders(directory, cluster.environment(), Duration.ofMillis(10))) {
            cluster.awaitServing();
            for (String name : List.of("a", "b")) {
                contenders.startFrom(previous, "old-" + name);
                contenders.start("new-" + name);
            }
            contenders.awaitProgress();

            replaceMembers(cluster, contenders, Node.CURRENT);
            replaceMembers(cluster, contenders, previous);

            contenders.finishAndJudge();
            assertThat(cluster.run("etcdctl endpoint hashkv").lines().map(line -> line.split(", ", -1)[1]))
                    .as("the hashes of the members' data")
                    .hasSize(3)
                    .satisfies(hashes -> assertThat(hashes.stream().distinct()).hasSize(1));
        }
    }

    /** Every mixed cluster runs with a leader of each version. */
    private static void replaceMembers(Cluster cluster, Contenders contenders, Path tree)
            throws IOException, InterruptedException {
        for (Member member : cluster.members()) {
            member.node().stop();
            contenders.awaitProgress();
            member.node().restartFrom(tree);
            cluster.awaitServing();
            for (Member leader : cluster.members()) {
                makeLeader(cluster, leader);
                contenders.awaitProgress();
            }
        }
    }

    private static void makeLeader(Cluster cluster, Member member) throws IOException, InterruptedException {
        String row = cluster.run("etcdctl member list")
                .lines()
                .filter(line -> line.contains(member.clientUrl()))
                .findFirst()
                .orElseThrow();
        cluster.run("etcdctl move-leader " + row.substring(0, row.indexOf(',')));
    }
}
