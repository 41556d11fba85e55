package dev.pharos.haproxy;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.haproxy")
            .allow("config")
            .allow("files")
            .allow("runtime", "config")
            .allow("registry", "files")
            .allow("render", "config", "files", "registry")
            .allow("sync", "config", "files", "runtime", "registry", "render")
            .allow("status", "files", "sync")
            .allow("command", "files", "runtime", "registry", "render", "sync", "status")
            .allow(PackageMap.ENTRANCE, "command");

    @Test
    void the_generator_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).pure("config").check();
    }
}
