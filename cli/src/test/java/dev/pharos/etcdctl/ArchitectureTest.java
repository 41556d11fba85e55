package dev.pharos.etcdctl;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.etcdctl")
            .allow("text")
            .allow("completion")
            .allow("json", "text")
            .allow("output", "text", "json")
            .allow("discover.registry")
            .allow("arguments", "text")
            .allow("discover.output", "discover.registry")
            .allow("runtime", "text", "json", "output", "arguments")
            .allow("etcdutl.console", "output", "runtime")
            .allow("etcdutl.output", "text", "json", "output", "runtime")
            .allow("etcdutl.datadir", "text", "output", "runtime", "etcdutl.console", "etcdutl.output")
            .allow(
                    "etcdutl.command",
                    "text",
                    "completion",
                    "output",
                    "arguments",
                    "runtime",
                    "etcdutl.console",
                    "etcdutl.output",
                    "etcdutl.datadir")
            .allow("etcdutl", "output", "arguments", "runtime", "etcdutl.console", "etcdutl.command")
            .allow("etcdutl.training", "output", "etcdutl.console", "etcdutl")
            .allow("info", "completion", "output", "arguments", "runtime")
            .allow("key", "text", "output", "arguments", "runtime")
            .allow("lease", "text", "output", "arguments", "runtime")
            .allow("member", "text", "output", "arguments", "runtime")
            .allow("endpoint", "text", "output", "arguments", "runtime")
            .allow("watch", "text", "output", "arguments", "runtime", "key")
            .allow("mirror", "text", "output", "arguments", "runtime", "key")
            .allow("discover.command", "text", "output", "discover.registry", "arguments", "discover.output", "runtime")
            .allow("auth", "text", "output", "arguments", "runtime", "key")
            .allow("check", "text", "output", "arguments", "runtime", "key")
            .allow("discover.register", "text", "output", "arguments", "discover.output", "runtime", "discover.command")
            .allow(
                    "discover",
                    "text",
                    "completion",
                    "output",
                    "arguments",
                    "runtime",
                    "discover.command",
                    "discover.register")
            .allow("lock", "text", "output", "arguments", "runtime", "key")
            .allow("v2.client", "text")
            .allow("v2.migration", "text", "output", "arguments", "runtime", "key", "v2.client")
            .allow(
                    "v2",
                    "text",
                    "json",
                    "output",
                    "arguments",
                    "runtime",
                    "etcdutl.console",
                    "etcdutl.datadir",
                    "v2.client")
            .allow(
                    PackageMap.ENTRANCE,
                    "completion",
                    "output",
                    "arguments",
                    "runtime",
                    "info",
                    "key",
                    "lease",
                    "member",
                    "endpoint",
                    "watch",
                    "mirror",
                    "auth",
                    "check",
                    "lock",
                    "v2",
                    "v2.migration")
            .allow("training", "runtime", PackageMap.ENTRANCE)
            .allow("discover.training", "runtime", "discover", "training");

    @Test
    void etcdctl_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).fairShares().check();
    }
}
