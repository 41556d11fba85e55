package dev.pharos.discovery.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.SecuredRegistry;
import dev.pharos.discovery.health.probe.ProbeResult;
import dev.pharos.discovery.health.probe.SelfReportProbe;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class HealthPublicationTest {
    private static final RegistrationRequest REQUEST = RegistrationRequest.of("orders")
            .withHost("127.0.0.1")
            .withPort("http", 8080)
            .withDrainTimeout(Duration.ZERO);
    private static final String KEY = DiscoveryKeys.defaults().key("orders", KeyType.INSTANCE, "127.0.0.1:8080");

    @TempDir
    private Path folder;

    private static KeyValue awaitStatus(Client client, InstanceStatus expected) {
        KeyValue pair = client.kv().get(KEY).orElseThrow();
        while (read(pair).status() != expected) {
            pair = client.kv().get(KEY).orElseThrow();
        }
        return pair;
    }

    private static ServiceInstance read(KeyValue pair) {
        return DiscoveryJsonCodec.decodeInstance("orders", "127.0.0.1:8080", pair.value());
    }

    @Test
    void status_and_reason_are_written_only_when_the_status_changes() throws InterruptedException {
        SelfReportProbe report = SelfReportProbe.withoutTtl();
        report.passing();
        CountDownLatch runs = new CountDownLatch(100);
        HealthCheck busy = HealthCheck.of("busy", () -> {
                    runs.countDown();
                    return ProbeResult.passing("look " + runs.getCount());
                })
                .withInterval(Duration.ofMillis(1));
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("data"), "--bcrypt-cost=4");
                SecuredRegistry registry = new SecuredRegistry(cluster.endpoint(), folder, "orders");
                Client client = registry.builder().build();
                DiscoveryClient discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());
                HealthMonitor health = HealthMonitor.start(HealthCheck.reported("queue", report), busy)) {
            health.ready().join();
            try (Registration registration = discovery.register(REQUEST)) {
                health.publishTo(registration);
                registration.registered().join();
                report.failing("no consumer");
                KeyValue failing = awaitStatus(client, InstanceStatus.FAILING);
                assertThat(read(failing).attributes().metadata()).containsEntry("health", "queue: no consumer");

                report.passing();
                KeyValue passing = awaitStatus(client, InstanceStatus.UP);
                assertThat(read(passing).attributes().metadata()).isEmpty();

                runs.await();
                assertThat(client.kv().get(KEY).orElseThrow().version()).isEqualTo(3);
            }
        }
    }

    @Test
    void an_instance_with_checks_is_visible_at_once_and_gets_calls_when_they_pass() throws InterruptedException {
        SelfReportProbe report = SelfReportProbe.withoutTtl();
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("data"), "--bcrypt-cost=4");
                SecuredRegistry registry = new SecuredRegistry(cluster.endpoint(), folder, "orders");
                Client client = registry.builder().build();
                DiscoveryClient discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());
                Registration registration =
                        discovery.register(REQUEST.withChecks(HealthCheck.reported("cache", report)))) {
            Await.until(() -> client.kv()
                    .get(KEY)
                    .filter(HealthPublicationTest::hasReason)
                    .isPresent());
            report.passing();
            assertThat(read(awaitStatus(client, InstanceStatus.UP)).attributes().metadata())
                    .isEmpty();
            assertThat(registration.instance().status()).isEqualTo(InstanceStatus.UP);
        }
    }

    private static boolean hasReason(KeyValue pair) {
        return read(pair).attributes().metadata().containsValue("cache: no report received yet");
    }
}
