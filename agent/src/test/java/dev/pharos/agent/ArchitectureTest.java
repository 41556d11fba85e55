package dev.pharos.agent;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.agent")
            .allow("memory")
            .allow("drain")
            .allow("compat", "memory", "drain")
            .allow("etcd", "memory")
            .allow("dns", "drain")
            .allow("sites", "memory")
            .allow("compat.eureka", "memory", "drain", "compat")
            .allow("registration")
            .allow("compat.consul", "memory", "drain", "compat", "registration")
            .allow(
                    PackageMap.ENTRANCE,
                    "drain",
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
