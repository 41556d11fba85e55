package dev.pharos.agent;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.agent")
            .allow("dns")
            .allow("registration")
            .allow("link")
            .allow("relay")
            .allow("listen")
            .allow("front")
            .allow("consul", "front", "registration")
            .allow("eureka", "front")
            .allow("view", "relay")
            .allow("watch", "relay")
            .allow("proxy", "relay", "listen", "view", "watch")
            .allow("http", "dns", "registration", "listen", "proxy")
            .allow(
                    PackageMap.ENTRANCE,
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
