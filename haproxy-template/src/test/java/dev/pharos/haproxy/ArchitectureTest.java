package dev.pharos.haproxy;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.haproxy")
            .allow("config")
            .allow("files")
            .allow("registry", "files")
            .allow("render", "config", "files", "registry")
            .allow("runtime.control")
            .allow("runtime.reload", "config", "runtime.control")
            .allow("runtime", "config", "runtime.control", "runtime.reload")
            .allow("sync", "config", "files", "registry", "render", "runtime.control", "runtime")
            .allow("status", "files", "sync")
            .allow("command", "files", "registry", "render", "runtime.reload", "runtime", "sync", "status")
            .allow(PackageMap.ENTRANCE, "command");

    @Test
    void the_generator_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).pure("config").check();
    }
}
