package dev.pharos.client;

import dev.pharos.testkit.architecture.ArchitectureRules;
import dev.pharos.testkit.architecture.FrozenApi;
import dev.pharos.testkit.architecture.PackageMap;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ArchitectureTest {
    private static final PackageMap PACKAGES = PackageMap.of("dev.pharos.client")
            .layers(
                    "metrics",
                    "model",
                    "internal",
                    "internal.failover",
                    "internal.channel",
                    "internal.watch",
                    "rpc",
                    "kv",
                    "lease",
                    "watch",
                    PackageMap.ENTRANCE);

    @Test
    void the_client_follows_the_architecture_rules() {
        ArchitectureRules.of(PACKAGES).publicApi().check();
    }

    @Test
    void the_public_api_is_compatible_with_the_release() throws IOException {
        FrozenApi.checkJava(
                "dev.pharos.client",
                "dev.pharos.client.rpc.",
                "dev.pharos.client.RpcClient",
                "dev.pharos.client.lease.LeaseRpc");
    }
}
