package dev.pharos.recipes.faults;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** SemaphoreWorkload, read-write locks, barriers, latches, caches and persistent keys under fault injection. */
@Timeout(300)
@Tag("long")
final class FaultInjectionTest {
    @ParameterizedTest
    @ValueSource(longs = 1)
    void all_guarantees_hold_under_faults(long seed, @TempDir Path folder) throws InterruptedException {
        try (FaultInjectionRun turmoil = new FaultInjectionRun(folder, seed)) {
            turmoil.run(1);
        }
    }
}
