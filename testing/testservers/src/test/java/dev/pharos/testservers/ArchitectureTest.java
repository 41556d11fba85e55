package dev.pharos.testservers;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES =
            PackageMap.of("dev.pharos.testservers").allow(PackageMap.ENTRANCE);

    @Test
    void the_test_servers_follow_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
