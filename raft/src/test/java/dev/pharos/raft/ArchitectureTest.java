package dev.pharos.raft;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.raft")
            .allow("storage.disk")
            .allow("check")
            .allow("error")
            .allow("model", "check")
            .allow("codec", "model")
            .allow("log", "check", "model")
            .allow("quorum", "model")
            .allow("statemachine", "model")
            .allow("transport", "model")
            .allow("storage", "storage.disk", "check", "model", "codec")
            .allow("core", "check", "model", "codec", "log", "quorum")
            .allow(
                    "node",
                    "check",
                    "error",
                    "model",
                    "codec",
                    "log",
                    "quorum",
                    "statemachine",
                    "transport",
                    "storage",
                    "core");

    @Test
    void raft_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES)
                .trusted("check")
                .pure("model", "codec", "quorum", "log", "core")
                .check();
    }
}
