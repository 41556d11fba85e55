package dev.pharos.spring;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.FrozenApi;
import dev.pharos.testkit.architecture.PackageMap;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.spring")
            .allow("internal.connection")
            .allow("internal.config", "internal.connection")
            .allow("internal.discovery")
            .allow("internal.registration", "internal.connection")
            .allow("coordination")
            .allow("messaging", "coordination")
            .allow("integration", "coordination")
            .allow("internal.actuator", "internal.config", "coordination", "internal.registration")
            .allow(
                    PackageMap.ENTRANCE,
                    "messaging",
                    "internal.connection",
                    "internal.config",
                    "internal.discovery",
                    "internal.registration",
                    "coordination",
                    "integration",
                    "internal.actuator");

    @Test
    void the_starter_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).publicApi().check();
    }

    @Test
    void the_public_api_is_compatible_with_the_release() throws IOException {
        FrozenApi.checkJava("dev.pharos.spring");
    }
}
