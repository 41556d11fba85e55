package dev.pharos.recipes;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.FrozenApi;
import dev.pharos.testkit.architecture.PackageMap;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.recipes")
            .allow("cache")
            .allow("internal.telemetry")
            .allow(PackageMap.ENTRANCE)
            .allow("internal.retry", PackageMap.ENTRANCE)
            .allow("session", "internal.retry")
            .allow("internal.config", PackageMap.ENTRANCE, "cache", "session", "internal.telemetry")
            .allow("config", PackageMap.ENTRANCE, "internal.config")
            .allow("internal.contention", "internal.retry", "session")
            .allow("stm", PackageMap.ENTRANCE, "internal.retry", "internal.contention")
            .allow("atomic", PackageMap.ENTRANCE, "internal.retry", "internal.contention")
            .allow("barrier", "internal.retry", "session", "atomic")
            .allow("lock", PackageMap.ENTRANCE, "internal.telemetry", "session", "internal.contention")
            .allow("election", "internal.telemetry", "internal.retry", "session", "atomic", "internal.contention")
            .allow(
                    "queue",
                    PackageMap.ENTRANCE,
                    "internal.telemetry",
                    "internal.retry",
                    "session",
                    "internal.contention")
            .allow(
                    "topic",
                    PackageMap.ENTRANCE,
                    "internal.telemetry",
                    "internal.retry",
                    "session",
                    "internal.contention");

    @Test
    void the_recipes_follow_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).publicApi().check();
    }

    @Test
    void the_public_api_is_compatible_with_the_release() throws IOException {
        FrozenApi.checkJava("dev.pharos.recipes");
    }
}
