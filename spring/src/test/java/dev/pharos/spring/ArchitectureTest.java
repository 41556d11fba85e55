package dev.pharos.spring;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.spring")
            .allow("connection")
            .allow("config", "connection")
            .allow("discovery")
            .allow("registration", "connection")
            .allow("coordination")
            .allow("integration", "coordination")
            .allow("actuator", "config", "coordination", "registration")
            .allow("test")
            .allow(
                    PackageMap.ENTRANCE,
                    "connection",
                    "config",
                    "discovery",
                    "registration",
                    "coordination",
                    "integration",
                    "actuator");

    @Test
    void the_starter_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
