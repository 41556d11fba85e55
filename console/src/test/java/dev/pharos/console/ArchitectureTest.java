package dev.pharos.console;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES =
            PackageMap.of("dev.pharos.console").allow(PackageMap.ENTRANCE);

    @Test
    void the_console_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
