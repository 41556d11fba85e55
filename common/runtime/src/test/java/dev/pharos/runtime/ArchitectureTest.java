package dev.pharos.runtime;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.runtime")
            .allow("budget")
            .allow("http")
            .allow("text")
            .allow("process", "budget", "text");

    @Test
    void the_module_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
