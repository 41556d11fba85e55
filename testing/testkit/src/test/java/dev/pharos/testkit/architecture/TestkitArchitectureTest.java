package dev.pharos.testkit.architecture;

import org.junit.jupiter.api.Test;

class TestkitArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.testkit")
            .allow("architecture")
            .allow("dns")
            .allow("proxy")
            .allow("jvm")
            .allow("report")
            .allow("tls")
            .allow("port")
            .allow("await")
            .allow("selection")
            .allow("network", "selection")
            .allow("etcd", "await", "port", "selection")
            .allow("disk", "selection")
            .allow("process", "selection")
            .allow("resource")
            .allow("history")
            .allow("linearizability", "history")
            .allow("linearizability.models", "linearizability", "history");

    @Test
    void the_testkit_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
