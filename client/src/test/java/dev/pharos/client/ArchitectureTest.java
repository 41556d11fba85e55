package dev.pharos.client;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.client")
            .layers(
                    "metrics",
                    "model",
                    "internal",
                    "internal.failover",
                    "internal.channel",
                    "internal.watch",
                    "rpc",
                    "kv",
                    "lease",
                    "watch",
                    PackageMap.ENTRANCE);

    @Test
    void the_client_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).publicApi().check();
    }
}
