package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.testkit.selection.Campaigns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Ends working servers in every way that a process can end, repeatedly. */
@Tag("long")
@Tag("core")
@Tag("campaign")
class KillTest {
    private static final int CYCLES = Campaigns.length(3, 40);
    private static final int CYCLES_OF_A_FOLDER = 10;
    private static final long SEED = Campaigns.seed(7);

    /** Kept after a failure, for diagnosis. */
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    @Timeout(300)
    void nothing_that_was_acknowledged_is_lost_and_nothing_is_invented() throws IOException {
        CampaignStatistics statistics = new CampaignStatistics();
        int done = 0;
        for (int era = 0; done < CYCLES; era++) {
            int cycles = Math.min(CYCLES_OF_A_FOLDER, CYCLES - done);
            Path place = Files.createDirectory(folder.resolve("era-" + era));
            try (ServerRestartRun life = new ServerRestartRun(
                    ServerSettings.in(place), SEED + era, statistics, ServerTermination.sudden(SEED + era))) {
                life.run(cycles);
                life.finish();
            }
            done += cycles;
            DurableDirectories.remove(place);
            report(era, statistics);
        }
        assertThat(statistics.of("cycles")).isEqualTo(CYCLES);
        assertThat(statistics.of("violations")).isZero();
    }

    private static void report(int era, CampaignStatistics statistics) {
        if (CYCLES > CYCLES_OF_A_FOLDER) {
            System.out.println("after data folder " + (era + 1) + "\n" + statistics);
        }
    }
}
