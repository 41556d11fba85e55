package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.recipes.PrefixKeys;
import dev.pharos.recipes.ServerMetrics;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("core")
final class LockContentionTest {
    private static final int OTHERS = 199;

    @Test
    void with_etcds_calls_each_release_wakes_one_contender_and_costs_one_request(@TempDir Path folder)
            throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                Client client = Client.builder()
                        .endpoints(List.of(cluster.endpoint()))
                        .multiplexing(false)
                        .build();
                Session session = Session.open(client, Duration.ofSeconds(60))) {
            PrefixKeys keys = new PrefixKeys(client, "crowd/");
            DistributedLock lock = DistributedLock.of(session, "crowd");
            client.kv().put("crowd/first", "");
            List<Long> order = Collections.synchronizedList(new ArrayList<>());
            List<CompletableFuture<LockHandle>> others =
                    Stream.generate(lock::acquireAsync).limit(OTHERS).toList();
            keys.awaitCount(OTHERS + 1);
            ServerMetrics before = ServerMetrics.of(cluster);

            List<CompletableFuture<Void>> releases = others.stream()
                    .map(other -> other.thenCompose(handle -> {
                        order.add(handle.fencingToken());
                        return handle.closeAsync();
                    }))
                    .toList();
            client.kv().delete("crowd/first");
            releases.forEach(CompletableFuture::join);

            ServerMetrics after = ServerMetrics.of(cluster);
            assertThat(after.events() - before.events()).isEqualTo(OTHERS);
            assertThat(after.transactions() - before.transactions()).isEqualTo(OTHERS);
            assertThat(order).hasSize(OTHERS).isSorted();
            assertThat(keys.list()).isEmpty();
        }
    }
}
