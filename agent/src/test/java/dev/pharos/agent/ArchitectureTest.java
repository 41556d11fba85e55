package dev.pharos.agent;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.agent")
            .allow("dns")
            .allow("registration")
            .allow("http", "dns", "registration")
            .allow(PackageMap.ENTRANCE, "dns", "registration", "http");

    @Test
    void the_agent_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
