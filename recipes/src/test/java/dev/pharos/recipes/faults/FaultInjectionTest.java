package dev.pharos.recipes.faults;

import dev.pharos.testkit.selection.Campaigns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Locks, semaphores, barriers, latches, caches and persistent keys under fault injection. */
@Timeout(300)
@Tag("long")
@Tag("campaign")
final class FaultInjectionTest {
    @Test
    void all_guarantees_hold_under_faults(@TempDir Path folder) throws InterruptedException, IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(Campaigns.length(0, 600));
        long seed = Campaigns.seed(1);
        do {
            System.out.println("injecting faults with -Dpharos.seed=" + seed);
            try (FaultInjectionRun run =
                    new FaultInjectionRun(Files.createDirectory(folder.resolve("" + seed)), seed)) {
                run.run(Campaigns.isRunning() ? 3 : 1);
            }
            seed++;
        } while (System.nanoTime() - deadline < 0);
    }
}
