package dev.pharos.server;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.server")
            .layers(
                    "observation.log",
                    "observation.usage",
                    "config",
                    "observation.metrics.*",
                    "network.*",
                    "observation.health",
                    "config.resources",
                    "security",
                    "cluster.*",
                    "api.*",
                    "process.*",
                    PackageMap.ENTRANCE,
                    "embedded",
                    "process.training");

    @Test
    void the_server_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).fairShares().check();
    }
}
