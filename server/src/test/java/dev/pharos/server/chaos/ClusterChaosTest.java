package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.testkit.selection.Campaigns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Injects two faults at a time into a cluster of processes and removes them again, while clients use all members. */
@Tag("long")
@Tag("campaign")
class ClusterChaosTest {
    private static final int SECONDS = Campaigns.length(30, 20 * 60);
    private static final long SEED = Campaigns.seed(1);
    private static final int MAX_ROUNDS = 8;

    /** Kept after a failure, for diagnosis. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    @Timeout(600)
    void a_cluster_keeps_its_promises_whatever_goes_wrong() throws IOException {
        CampaignStatistics statistics = new CampaignStatistics();
        long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
        try {
            for (long seed = SEED; seed == SEED || System.nanoTime() < until; seed++) {
                Path place = Files.createDirectory(folder.resolve("cluster-" + seed));
                try (ClusterFaultRun era = new ClusterFaultRun(place, seed, statistics)) {
                    era.run(Campaigns.isRunning() && seed % 4 == 0 ? 5 : 3, MAX_ROUNDS, until);
                }
                DurableDirectories.remove(place);
            }
        } finally {
            System.out.println("cluster under fire, from seed " + SEED + "\n" + statistics);
        }
        assertThat(statistics.of("rounds")).isPositive();
        assertThat(statistics.of("violations")).isZero();
    }
}
