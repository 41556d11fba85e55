package dev.pharos.kvstore;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.PackageMap;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.kvstore")
            .allow("model")
            .allow("failpoint")
            .allow("index")
            .allow("backend")
            .allow("alarm", "model")
            .allow("cluster", "model")
            .allow("lease", "model", "failpoint")
            .allow("mvcc.record", "model", "backend")
            .allow("mvcc.read", "model", "index", "backend", "mvcc.record")
            .allow("mvcc", "model", "failpoint", "index", "backend", "mvcc.record", "mvcc.read")
            .allow("watch.protocol")
            .allow("watch.match")
            .allow("v2store", "backend", "cluster", "mvcc")
            .allow("bbolt")
            .allow("datadir", "v2store", "backend", "cluster", "mvcc", "bbolt")
            .allow("validation", "model")
            .allow("auth", "model", "lease", "validation")
            .allow(
                    "apply",
                    "v2store",
                    "auth",
                    "model",
                    "failpoint",
                    "backend",
                    "alarm",
                    "cluster",
                    "lease",
                    "mvcc",
                    "validation")
            .allow("backup", "auth", "apply", "v2store", "model", "backend", "cluster", "mvcc.record", "bbolt")
            .allow(
                    "activestore",
                    "v2store",
                    "auth",
                    "model",
                    "failpoint",
                    "backend",
                    "alarm",
                    "cluster",
                    "lease",
                    "mvcc",
                    "backup",
                    "datadir",
                    "apply")
            .allow(
                    "offline",
                    "alarm",
                    "model",
                    "backend",
                    "cluster",
                    "lease",
                    "mvcc",
                    "bbolt",
                    "backup",
                    "datadir",
                    "apply",
                    "activestore")
            .allow("proposal", "auth", "model", "apply")
            .allow("quota", "model", "index", "mvcc", "mvcc.read", "lease", "auth", "apply", "proposal")
            .allow(
                    "operations",
                    "quota",
                    "index",
                    "mvcc.read",
                    "v2store",
                    "backend",
                    "auth",
                    "model",
                    "failpoint",
                    "alarm",
                    "cluster",
                    "lease",
                    "mvcc",
                    "validation",
                    "apply",
                    "proposal")
            .allow("watch.event", "model", "watch.protocol")
            .allow("watch.delivery", "model", "watch.protocol", "watch.match", "watch.event")
            .allow("watch", "model", "watch.protocol", "watch.event", "watch.delivery");

    @Test
    void kvstore_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).fairShares().check();
    }
}
