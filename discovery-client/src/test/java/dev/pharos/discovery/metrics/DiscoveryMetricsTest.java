package dev.pharos.discovery.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.SnapshotWaiter;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.internal.ConsumerAck;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class DiscoveryMetricsTest {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @AutoClose
    private final Client client = Client.connect(cluster.endpoint());

    @AutoClose
    private static LocalCluster cluster;

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws InterruptedException {
        cluster = LocalCluster.start(directory);
    }

    private void add(String service, int instances) {
        for (int i = 0; i < instances; i++) {
            client.kv()
                    .put(
                            "discovery/" + service + "/instances/" + i,
                            "{\"host\":\"10.0.0." + i + "\",\"ports\":{\"http\":80}}");
        }
    }

    private static Object gauge(MetricRegistry registry, String name) {
        return registry.getGauges().get(name).getValue();
    }

    @Test
    void dropwizard_has_picks_and_their_outcomes() {
        MetricRegistry registry = new MetricRegistry();
        DiscoveryOptions options = DiscoveryOptions.defaults().withMetrics(new DropwizardDiscoveryMetrics(registry));
        add("picked", 2);
        try (DiscoveryClient discovery = DiscoveryClient.of(client, options)) {
            assertThat(discovery.service("nobody").pick()).isEmpty();
            ServiceView view = discovery.service("picked");
            SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 2);
            view.pick().orElseThrow().close();
            view.pick().orElseThrow().unreachable();
            assertThat(registry.counter("pharos.discovery.picks.picked").getCount())
                    .isEqualTo(2);
            assertThat(registry.counter("pharos.discovery.picks.failures.picked")
                            .getCount())
                    .isEqualTo(1);
            assertThat(registry.counter("pharos.discovery.ejections.picked").getCount())
                    .isEqualTo(1);
            assertThat(registry.counter("pharos.discovery.picks.misses.nobody").getCount())
                    .isEqualTo(1);
            assertThat(gauge(registry, "pharos.discovery.instances.available.picked"))
                    .isEqualTo(2.0);
            assertThat(gauge(registry, "pharos.discovery.instances.nobody")).isEqualTo(0.0);
        }
        assertThat(gauge(registry, "pharos.discovery.instances.picked")).isEqualTo(Double.NaN);
    }

    @Test
    void preserved_instances_are_counted_and_acknowledged() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        DiscoveryOptions options = DiscoveryOptions.defaults().withMetrics(new MicrometerDiscoveryMetrics(registry));
        add("lost", 4);
        try (DiscoveryClient discovery = DiscoveryClient.of(client, options)) {
            ServiceView view = discovery.service("lost");
            SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 4);
            assertThat(discovery.health().isFresh(LIMIT)).isTrue();
            assertThat(discovery.health().problems(LIMIT)).isEmpty();
            CompletableFuture<Void> acknowledged = new CompletableFuture<>();
            Watcher watcher = client.watch(WatchOptions.prefix("discovery.consumers/lost/"), batch -> {
                if (ConsumerAck.parse(batch.events().get(0).keyValue().value().toUtf8())
                                .preserving()
                        > 0) {
                    acknowledged.complete(null);
                }
            });
            client.kv().delete(Delete.prefix("discovery/lost/instances/"));
            SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.preserved().size() == 4);
            assertThat(registry.get("pharos.discovery.losses.preserved")
                            .tag("service", "lost")
                            .functionCounter()
                            .count())
                    .isEqualTo(4);
            assertThat(registry.get("pharos.discovery.instances.preserved")
                            .tag("service", "lost")
                            .gauge()
                            .value())
                    .isEqualTo(4);
            assertThat(registry.get("pharos.discovery.age").gauge().value()).isNotNegative();
            assertThat(discovery.health().problems(LIMIT))
                    .containsExactly("lost: 4 of 4 instances are lost but kept by self-preservation,"
                            + " because too many were lost at once");
            acknowledged.join();
            watcher.close();
        }
    }

    @Test
    void registrations_are_counted_by_state() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        DiscoveryOptions options = DiscoveryOptions.defaults().withMetrics(new MicrometerDiscoveryMetrics(registry));
        try (DiscoveryClient discovery = DiscoveryClient.of(client, options)) {
            Registration registration = discovery.register(RegistrationRequest.of("offered")
                    .withHost("10.0.0.1")
                    .withPort("http", 80)
                    .withDrainTimeout(Duration.ZERO));
            await(registry, DiscoveryMeter.REGISTERED, 1);
            await(registry, DiscoveryMeter.PENDING, 0);
            registration.close();
            await(registry, DiscoveryMeter.REGISTERED, 0);
        }
    }

    private static void await(SimpleMeterRegistry registry, DiscoveryMeter meter, int number) {
        Await.until(() -> registry.get(meter.metricName())
                        .tag("service", "offered")
                        .gauge()
                        .value()
                == number);
    }

    @Test
    void the_health_lists_problems() {
        DiscoveryHealth health = new DiscoveryHealth(Map.of(
                "b",
                new ServiceStats(Duration.ofSeconds(90), 3, 2, 0),
                "a",
                new ServiceStats(Duration.ofSeconds(2), 1, 0, 0)));
        assertThat(health.isFresh(Duration.ofSeconds(30))).isFalse();
        assertThat(health.isFresh(Duration.ofSeconds(90))).isTrue();
        assertThat(health.problems(Duration.ofSeconds(30)))
                .isEqualTo(List.of("a: none of 1 instances is available", "b: the registry last responded 90 s ago"));
    }
}
