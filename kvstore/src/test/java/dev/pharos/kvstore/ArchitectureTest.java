package dev.pharos.kvstore;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.kvstore")
            .allow("failpoint")
            .allow("backend")
            .allow("bbolt")
            .allow("index")
            .allow("model")
            .allow("alarm", "model")
            .allow("mvcc", "failpoint", "backend", "index", "model")
            .allow("validation", "model")
            .allow("cluster", "model")
            .allow("lease", "failpoint", "model")
            .allow("watch", "model")
            .allow("auth", "model", "validation", "lease")
            .allow("v2store", "backend", "mvcc", "cluster")
            .allow(
                    "apply",
                    "failpoint",
                    "backend",
                    "index",
                    "model",
                    "alarm",
                    "mvcc",
                    "validation",
                    "cluster",
                    "lease",
                    "auth",
                    "v2store")
            .allow("datadir", "backend", "bbolt", "mvcc", "cluster", "v2store")
            .allow("backup", "backend", "bbolt", "model", "mvcc", "cluster", "auth", "v2store", "apply")
            .allow("proposal", "model", "auth", "apply")
            .allow(
                    "activestore",
                    "failpoint",
                    "backend",
                    "model",
                    "alarm",
                    "mvcc",
                    "cluster",
                    "lease",
                    "auth",
                    "v2store",
                    "apply",
                    "datadir",
                    "backup")
            .allow("quota", "index", "model", "mvcc", "lease", "auth", "apply", "proposal")
            .allow(
                    "offline",
                    "backend",
                    "bbolt",
                    "model",
                    "alarm",
                    "mvcc",
                    "cluster",
                    "lease",
                    "apply",
                    "datadir",
                    "backup",
                    "activestore")
            .allow(
                    "operations",
                    "failpoint",
                    "backend",
                    "index",
                    "model",
                    "alarm",
                    "mvcc",
                    "validation",
                    "cluster",
                    "lease",
                    "auth",
                    "v2store",
                    "apply",
                    "proposal",
                    "quota");

    @Test
    void kvstore_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
