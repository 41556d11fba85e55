package dev.pharos.agent;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.agent")
            .allow("memory")
            .allow("dns")
            .allow("registration")
            .allow("link", "memory")
            .allow("relay", "memory")
            .allow("listen", "memory")
            .allow("front", "memory")
            .allow("consul", "memory", "front", "registration")
            .allow("eureka", "memory", "front")
            .allow("view", "relay")
            .allow("watch", "memory", "relay")
            .allow("proxy", "memory", "relay", "listen", "view", "watch")
            .allow("http", "dns", "registration", "listen", "proxy")
            .allow(
                    PackageMap.ENTRANCE,
                    "memory",
                    "dns",
                    "registration",
                    "link",
                    "listen",
                    "proxy",
                    "http",
                    "front",
                    "consul",
                    "eureka");

    @Test
    void the_agent_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
