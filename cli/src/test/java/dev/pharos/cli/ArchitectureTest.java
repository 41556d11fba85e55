package dev.pharos.cli;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.cli")
            .allow("etcd.v2.client")
            .allow("frame.output")
            .allow("frame", "frame.output")
            .allow("etcd.commands", "frame.output", "frame")
            .allow("etcd.etcdutl", "frame.output", "frame")
            .allow("etcd.v2", "etcd.v2.client", "frame.output", "frame", "etcd.commands")
            .allow("etcd", "frame.output", "frame", "etcd.commands", "etcd.v2")
            .allow("pharos.services", "frame.output", "frame")
            .allow("pharos.config", "frame.output", "frame", "pharos.services")
            .allow("pharos.apps", "frame.output", "frame", "pharos.services")
            .allow("pharos.coordination", "frame", "pharos.services")
            .allow("pharos.operate", "frame", "pharos.services")
            .allow("pharos.backup", "frame.output", "frame", "pharos.services")
            .allow("pharos.cluster", "frame.output", "frame", "pharos.services", "pharos.backup")
            .allow(
                    "pharos",
                    "frame",
                    "pharos.apps",
                    "pharos.services",
                    "pharos.config",
                    "pharos.coordination",
                    "pharos.operate",
                    "pharos.backup",
                    "pharos.cluster")
            .allow("training", "frame", "etcd.etcdutl", "etcd", "pharos");

    @Test
    void the_tools_follow_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
