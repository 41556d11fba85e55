package dev.pharos.samples;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.samples")
            .allow(PackageMap.ENTRANCE)
            .allow("shop")
            .allow("demo", "shop", PackageMap.ENTRANCE);

    @Test
    void the_samples_follow_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
