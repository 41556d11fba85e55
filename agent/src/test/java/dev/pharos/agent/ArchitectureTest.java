package dev.pharos.agent;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.agent")
            .allow("memory")
            .allow("compat", "memory")
            .allow("etcd", "memory")
            .allow("dns")
            .allow("sites", "memory")
            .allow("compat.eureka", "memory", "compat")
            .allow("registration")
            .allow("compat.consul", "memory", "compat", "registration")
            .allow(
                    PackageMap.ENTRANCE,
                    "memory",
                    "compat",
                    "etcd",
                    "dns",
                    "sites",
                    "compat.eureka",
                    "registration",
                    "compat.consul");

    @Test
    void the_agent_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
