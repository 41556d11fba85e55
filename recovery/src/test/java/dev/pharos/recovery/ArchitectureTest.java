package dev.pharos.recovery;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.recovery")
            .allow("archive")
            .allow("datadir")
            .allow("backup", "archive", "datadir")
            .allow("undo", "backup");

    @Test
    void the_module_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
