package dev.pharos.formats;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.FrozenApi;
import dev.pharos.testkit.architecture.PackageMap;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.formats")
            .allow("internal.config")
            .allow("registry")
            .allow("internal", "internal.config", "registry");

    @Test
    void the_module_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).publicApi().check();
    }

    @Test
    void the_public_api_is_compatible_with_the_release() throws IOException {
        FrozenApi.checkJava("dev.pharos.formats");
    }
}
