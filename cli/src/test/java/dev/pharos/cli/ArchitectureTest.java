package dev.pharos.cli;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final String[] SHARED = {"text", "json", "completion", "output", "arguments", "runtime"};

    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.cli")
            .allow("text")
            .allow("completion")
            .allow("json", "text")
            .allow("output", "text", "json")
            .allow("arguments", "text")
            .allow("runtime", "text", "json", "output", "arguments")
            .allow("etcdutl.console", SHARED)
            .allow("etcdutl.output", SHARED)
            .allow("etcdutl.datadir", sharedAnd("etcdutl.console", "etcdutl.output"))
            .allow("etcdutl.command", sharedAnd("etcdutl.console", "etcdutl.output", "etcdutl.datadir"))
            .allow("etcdutl", sharedAnd("etcdutl.console", "etcdutl.command"))
            .allow("etcdutl.training", sharedAnd("etcdutl.console", "etcdutl"))
            .allow("etcdctl.data", SHARED)
            .allow("etcdctl.admin", SHARED)
            .allow("etcdctl.auth", sharedAnd("etcdctl.data"))
            .allow("etcdctl.check", sharedAnd("etcdctl.data"))
            .allow("v2.client", "text")
            .allow("v2.migration", sharedAnd("etcdctl.data", "v2.client"))
            .allow("v2", sharedAnd("etcdutl.console", "etcdutl.datadir", "v2.client"))
            .allow(
                    "etcdctl",
                    sharedAnd("etcdctl.data", "etcdctl.admin", "etcdctl.auth", "etcdctl.check", "v2", "v2.migration"))
            .allow("services.registry")
            .allow("services.output", "output", "services.registry")
            .allow("services", sharedAnd("services.registry", "services.output"))
            .allow("services.register", sharedAnd("services.output", "services"))
            .allow("operate", sharedAnd("services"))
            .allow("config", sharedAnd("etcdutl.console", "services", "operate"))
            .allow("backup.archive", "text", "runtime")
            .allow("backup", sharedAnd("etcdutl.console", "etcdutl.datadir", "services", "operate", "backup.archive"))
            .allow("cluster", sharedAnd("etcdutl.console", "backup", "backup.archive"))
            .allow(
                    PackageMap.ENTRANCE,
                    sharedAnd(
                            "operate",
                            "services",
                            "services.register",
                            "cluster",
                            "backup",
                            "config",
                            "etcdutl.console"))
            .allow("training", "runtime", "etcdctl", PackageMap.ENTRANCE);

    private static String[] sharedAnd(String... packages) {
        return Stream.concat(Stream.of(SHARED), Stream.of(packages)).toArray(String[]::new);
    }

    @Test
    void the_tools_follow_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).fairShares().check();
    }
}
