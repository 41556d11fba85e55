package dev.pharos.raft;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.raft")
            .allow("check")
            .allow("model", "check")
            .allow("codec", "model")
            .allow("quorum", "model")
            .allow("log", "check", "model")
            .allow("replication", "check", "model", "quorum")
            .allow("core", "check", "model", "codec", "quorum", "log", "replication")
            .allow("storage.disk")
            .allow("storage.record", "check", "model", "codec", "storage.disk")
            .allow("storage.snapshot", "model", "codec", "storage.disk")
            .allow("transport", "model")
            .allow("error")
            .allow("statemachine", "model")
            .allow("storage.wal", "check", "model", "storage.disk", "storage.record")
            .allow(
                    "storage.recovery",
                    "model",
                    "codec",
                    "storage.disk",
                    "storage.record",
                    "storage.snapshot",
                    "storage.wal")
            .allow("storage.reader", "model", "codec", "storage.disk", "storage.record", "storage.wal")
            .allow(
                    "storage",
                    "model",
                    "storage.disk",
                    "storage.record",
                    "storage.snapshot",
                    "storage.wal",
                    "storage.recovery",
                    "storage.reader")
            .allow(
                    "node",
                    "check",
                    "model",
                    "codec",
                    "quorum",
                    "log",
                    "core",
                    "storage.record",
                    "storage.snapshot",
                    "transport",
                    "error",
                    "statemachine",
                    "storage.wal",
                    "storage.recovery",
                    "storage.reader",
                    "storage");

    @Test
    void raft_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES)
                .trusted("check")
                .pure("model", "codec", "quorum", "log", "replication", "core")
                .fairShares()
                .check();
    }
}
