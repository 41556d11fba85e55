package dev.pharos.client.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.server.embedded.LocalCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class MetricsTest {
    @TempDir
    private Path directory;

    private static Client client(LocalCluster cluster, ClientMetrics metrics) {
        return Client.builder()
                .endpoints(List.of(cluster.endpoint()))
                .metrics(metrics)
                .build();
    }

    /** A caller may get a response before it is counted, but then the previous one has been counted. */
    private static void waitUntilCounted(Client client) {
        client.kv().get("a");
    }

    @Test
    void a_dropwizard_registry_contains_the_metrics() throws InterruptedException {
        MetricRegistry registry = new MetricRegistry();
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = client(cluster, new DropwizardClientMetrics(registry))) {
            client.kv().put("a", "1");
            assertThatThrownBy(() -> client.kv().get(Get.key("a").atRevision(99)));
            waitUntilCounted(client);
            assertThat(registry.timer("pharos.client.calls.KV.Put.done").getCount())
                    .isEqualTo(1);
            assertThat(registry.timer("pharos.client.calls.KV.Range.not_done").getCount())
                    .isEqualTo(1);
            assertThat(registry.counter("pharos.client.connections").getCount()).isEqualTo(1);
        }
        assertThat(registry.counter("pharos.client.streams").getCount()).isZero();
    }

    @Test
    void gauges_count_open_watches_and_renewed_leases() throws InterruptedException {
        Map<ClientMeter, Integer> counts = new ConcurrentHashMap<>();
        ClientMetrics counting = new ClientMetrics() {
            @Override
            public void recordCall(String method, CallOutcome outcome, long nanos) {}

            @Override
            public void add(ClientMeter meter, int by) {
                counts.merge(meter, by, Integer::sum);
            }
        };
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = client(cluster, counting)) {
            try (KeepAliveLease lease = client.leases().keepAlive(Duration.ofSeconds(60));
                    Watcher watcher = client.watch(WatchOptions.key("a"), batch -> {})) {
                assertThat(lease.state()).isEqualTo(LeaseState.HELD);
                watcher.ready().join();
                assertThat(counts).containsEntry(ClientMeter.LEASES, 1).containsEntry(ClientMeter.WATCHERS, 1);
            }
            assertThat(counts).containsEntry(ClientMeter.LEASES, 0).containsEntry(ClientMeter.WATCHERS, 0);
            KeepAliveLease lost = client.leases().keepAlive(Duration.ofSeconds(2));
            client.leases().revoke(lost.id());
            lost.lost().join();
            assertThat(counts).containsEntry(ClientMeter.LEASES, 0).containsEntry(ClientMeter.LEASE_LOSSES, 1);
        }
    }

    @Test
    void a_micrometer_registry_contains_the_metrics() throws InterruptedException {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = client(cluster, new MicrometerClientMetrics(registry))) {
            client.kv().put("a", "1");
            waitUntilCounted(client);
            assertThat(registry.timer("pharos.client.calls", "method", "KV/Put", "outcome", "done")
                            .count())
                    .isEqualTo(1);
            assertThat(registry.get("pharos.client.connections")
                            .functionCounter()
                            .count())
                    .isEqualTo(1);
            assertThat(registry.get("pharos.client.streams").gauge().value()).isZero();
        }
    }
}
