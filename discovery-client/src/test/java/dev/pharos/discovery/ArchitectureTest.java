package dev.pharos.discovery;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.FrozenApi;
import dev.pharos.testkit.architecture.PackageMap;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.discovery")
            .allow("metrics")
            .allow("model")
            .allow("internal", "model")
            .allow("health.probe", "model")
            .allow("health", "model", "health.probe")
            .allow("admin", "model")
            .allow("loadbalancer", "metrics", "model")
            .allow("catalog", "metrics", "internal", "model", "loadbalancer")
            .allow("grpc", "internal", "model", "loadbalancer", "catalog")
            .allow("http", "internal", "model", "loadbalancer", "catalog")
            .allow("etcdnaming", "internal", "metrics", "model", "loadbalancer", "catalog")
            .allow("registration", "metrics", "internal", "model", "health")
            .allow(
                    PackageMap.ENTRANCE,
                    "internal",
                    "metrics",
                    "model",
                    "admin",
                    "loadbalancer",
                    "catalog",
                    "etcdnaming",
                    "registration");

    @Test
    void packages_depend_only_on_what_the_map_allows() {
        ArchitectureRules.of(PACKAGES).publicApi().check();
    }

    @Test
    void the_public_api_is_compatible_with_the_release() throws IOException {
        FrozenApi.checkJava(List.of("dev.pharos.app", "dev.pharos.discovery"));
    }
}
