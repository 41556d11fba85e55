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
            .allow("mvcc.record", "backend", "model")
            .allow("validation", "model")
            .allow("cluster", "model")
            .allow("lease", "failpoint", "model")
            .allow("mvcc", "failpoint", "backend", "index", "model", "mvcc.record")
            .allow("watch.protocol")
            .allow("auth", "model", "validation", "lease")
            .allow("v2store", "backend", "cluster", "mvcc")
            .allow("watch", "model", "watch.protocol")
            .allow("apply", "failpoint", "backend", "model", "alarm", "validation", "cluster", "lease", "mvcc", "auth", "v2store")
            .allow("datadir", "backend", "bbolt", "cluster", "mvcc", "v2store")
            .allow("backup", "backend", "bbolt", "model", "mvcc.record", "cluster", "auth", "v2store", "apply")
            .allow("proposal", "model", "auth", "apply")
            .allow("activestore", "failpoint", "backend", "model", "alarm", "cluster", "lease", "mvcc", "auth", "v2store", "apply", "datadir", "backup")
            .allow("quota", "index", "model", "lease", "mvcc", "auth", "apply", "proposal")
            .allow("offline", "backend", "bbolt", "model", "alarm", "cluster", "lease", "mvcc", "apply", "datadir", "backup", "activestore")
            .allow("operations", "failpoint", "backend", "index", "model", "alarm", "validation", "cluster", "lease", "mvcc", "auth", "v2store", "apply", "proposal", "quota");

    @Test
    void kvstore_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).check();
    }
}
