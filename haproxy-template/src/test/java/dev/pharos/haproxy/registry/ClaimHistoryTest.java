package dev.pharos.haproxy.registry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.server.embedded.LocalCluster;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class ClaimHistoryTest {
    @TempDir
    private Path folder;

    @Test
    void a_dropped_claim_is_deleted_while_its_service_keeps_writing_and_a_newer_one_stays() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"));
                Client client = Client.connect(cluster.endpoint())) {
            client.kv().put("discovery.claims/orders/host/dropped/", "");
            client.kv().put("discovery/orders/settings", "{}");
            PrefixSnapshot seen;
            try (PrefixCache registry = PrefixCache.open(client, "discovery/")) {
                seen = registry.ready().get();
            }
            client.kv().put("discovery/orders/settings", "{\"hosts\":\"newer\"}");
            client.kv().put("discovery.claims/orders/host/newer/", "");

            Semaphore changes = new Semaphore(0);
            try (ClaimHistory history = new ClaimHistory(
                    client, new DiscoveryKeys("discovery"), new RegistryCacheFiles(folder), changes::release)) {
                while (!history.isKnown()) {
                    changes.acquire();
                }
                history.record(Map.of(), seen);
            }
            assertThat(client.kv().get("discovery.claims/orders/host/dropped/")).isEmpty();
            assertThat(client.kv().get("discovery.claims/orders/host/newer/")).isPresent();
        }
    }
}
