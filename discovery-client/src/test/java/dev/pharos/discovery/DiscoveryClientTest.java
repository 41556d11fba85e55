package dev.pharos.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.app.Pharos;
import dev.pharos.app.PharosOptions;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.loadbalancer.PickedInstance;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.discovery.registration.RegistrationState;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceOverride;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@EveryServer
@Timeout(120)
@Tag("core")
final class DiscoveryClientTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final SecuredRegistry registry;
    private final Client client;
    private final DiscoveryClient operator;
    private final DiscoveryClient discovery;
    private final String service = "orders-" + UUID.randomUUID();
    private final RegistrationRequest request =
            RegistrationRequest.of(service).withHost("10.0.0.7").withPort("http", 8080);

    DiscoveryClientTest(TestServer server, @TempDir Path directory) {
        registry = new SecuredRegistry(server.endpoint(), directory, service);
        client = registry.connect();
        operator = DiscoveryClient.of(registry.operator());
        discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());
    }

    @AfterEach
    void stop() {
        discovery.close();
        operator.close();
        registry.close();
    }

    @Test
    void a_service_with_a_name_a_port_and_a_ttl_is_found() {
        ServiceView view = discovery.service(service);
        try (Registration registration = discovery.register(service, 8080, TTL)) {
            registration.registered().join();
            ServiceInstance found = SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 1)
                    .available()
                    .get(0);
            assertThat(found).isEqualTo(registration.instance());
            assertThat(found.address()).isEqualTo(discovery.advertisedAddress().host() + ":8080");
            assertThat(registration.state()).isEqualTo(RegistrationState.REGISTERED);
            try (PickedInstance pick = view.pick().orElseThrow()) {
                assertThat(pick.instance()).isEqualTo(found);
            }
        }
        SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 0);
        assertThat(view.pick()).isEmpty();
    }

    @Test
    void a_closed_registration_drains_until_all_consumers_have_noticed() {
        ServiceView view = discovery.service(service);
        Registration registration = discovery.register(request.withDrainTimeout(Duration.ofMinutes(2)));
        SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 1);
        BlockingQueue<ServiceSnapshot> snapshots = new LinkedBlockingQueue<>();
        Subscription subscription = view.addListener((before, after) -> snapshots.add(after));
        registration.close();
        SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 0);
        subscription.close();
        assertThat(snapshots.stream()
                        .flatMap(snapshot -> snapshot.instances().stream())
                        .map(ServiceInstance::status))
                .containsExactly(InstanceStatus.UP, InstanceStatus.DRAINING);
    }

    @ParameterizedTest
    @EnumSource(names = {"UP", "DRAINING", "MAINTENANCE"})
    @Timeout(60)
    void consumers_acknowledge_a_shutdown_whatever_status_an_operator_has_set(InstanceStatus override) {
        ServiceView view = discovery.service(service);
        Registration registration = discovery.register(request.withId("a")
                .withStatus(InstanceStatus.WARMING)
                .withDrainTimeout(Duration.ofHours(1))
                .withDrainDelay(Duration.ofHours(1)));
        operator.admin().override(service, "a", InstanceOverride.status(override, ""));
        SnapshotWaiter.awaitSnapshot(
                view,
                snapshot -> snapshot.find("a")
                        .filter(one -> one.status() == override)
                        .isPresent());
        Get acks = Get.prefix(DiscoveryKeys.defaults().consumerAckPrefix(service));
        Await.until("the consumer is known", () -> client.kv().get(acks).count() > 0);

        registration.close();

        assertThat(view.pick()).isEmpty();
    }

    @Test
    @Timeout(60)
    void consumers_acknowledge_the_shutdown_of_an_instance_in_maintenance() {
        ServiceView view = discovery.service(service);
        try (Registration registration =
                discovery.register(request.withDrainTimeout(Duration.ofHours(1)).withDrainDelay(Duration.ofHours(1)))) {
            registration.publish(InstanceStatus.MAINTENANCE, "new disk");
            SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 1);
        }
    }

    @Test
    void an_update_leaves_no_gap() {
        ServiceView view = discovery.service(service);
        try (Registration registration = discovery.register(request)) {
            SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 1);
            BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
            Subscription subscription = view.addListener((before, after) -> sizes.add(after.size()));
            registration.update(instance -> instance.withAttributes(InstanceAttributes.EMPTY.withVersion("2")));
            registration.setStatus(InstanceStatus.WARMING);
            SnapshotWaiter.awaitSnapshot(
                    view,
                    snapshot -> snapshot.find("10.0.0.7:8080")
                            .filter(one -> one.status() == InstanceStatus.WARMING
                                    && one.attributes().version().equals("2"))
                            .isPresent());
            subscription.close();
            assertThat(sizes).doesNotContain(0);
        }
    }

    @Test
    void the_worse_of_own_status_and_health_counts() {
        ServiceView view = discovery.service(service);
        try (Registration registration = discovery.register(request)) {
            registration.publish(InstanceStatus.FAILING, "no database");
            SnapshotWaiter.awaitSnapshot(
                    view,
                    snapshot -> snapshot.size() == 1 && snapshot.available().isEmpty());
            registration.publish(InstanceStatus.UP, "");
            SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.available().size() == 1);
            registration.setStatus(InstanceStatus.MAINTENANCE);
            registration.publish(InstanceStatus.DEGRADED, "slow");
            SnapshotWaiter.awaitSnapshot(
                    view, snapshot -> snapshot.instances().iterator().next().status() == InstanceStatus.MAINTENANCE);
        }
    }

    @Test
    void an_override_takes_precedence_and_outlives_the_registration() {
        ServiceView view = discovery.service(service);
        operator.admin()
                .override(service, "10.0.0.7:8080", InstanceOverride.status(InstanceStatus.MAINTENANCE, "new disk"));
        Registration first = discovery.register(request);
        SnapshotWaiter.awaitSnapshot(
                view, snapshot -> snapshot.size() == 1 && snapshot.available().isEmpty());
        first.close();
        try (Registration second = discovery.register(request)) {
            second.registered().join();
            SnapshotWaiter.awaitSnapshot(
                    view,
                    snapshot -> snapshot.size() == 1 && snapshot.available().isEmpty());
            operator.admin().clearOverride(service, "10.0.0.7:8080");
            SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.available().size() == 1);
            operator.admin()
                    .override(service, "10.0.0.7:8080", InstanceOverride.weight(7, "slow disk"), Duration.ofSeconds(1));
            SnapshotWaiter.awaitSnapshot(
                    view, snapshot -> snapshot.available().get(0).weight() == 7);
            SnapshotWaiter.awaitSnapshot(
                    view, snapshot -> snapshot.available().get(0).weight() == ServiceInstance.DEFAULT_WEIGHT);
        }
    }

    @Test
    void a_registered_id_is_waited_for_or_taken_over() {
        RegistrationRequest named = request.withId("the-one").withDrainTimeout(Duration.ZERO);
        try (Registration holder = discovery.register(named)) {
            holder.registered().join();
            Registration waiting = discovery.register(named.withHost("10.0.0.8"));
            BlockingQueue<RegistrationState> states = new LinkedBlockingQueue<>();
            waiting.addListener(states::add);
            try (Registration replacing =
                    discovery.register(named.withHost("10.0.0.9").withTakeOver())) {
                replacing.registered().join();
                ServiceView view = discovery.service(service);
                assertThat(SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 1)
                                .available()
                                .get(0)
                                .host())
                        .isEqualTo("10.0.0.9");
                assertThat(waiting.state()).isEqualTo(RegistrationState.PENDING);
            }
            waiting.close();
        }
    }

    @Test
    void a_restarted_program_replaces_its_old_registration() {
        Registration former = discovery.register(request);
        former.registered().join();
        try (Registration next = discovery.register(request)) {
            assertThat(next.registered().join()).isPositive();
            assertThat(next.state()).isEqualTo(RegistrationState.REGISTERED);
        }
        former.close();
    }

    @Test
    void a_catalog_has_all_services_and_their_settings() {
        registry.grant(Grant.CALLS, ApplicationRole.ALL_SERVICES);
        operator.admin().updateSettings(service, before -> new ServiceSettings(Map.of("mode", "tcp")));
        try (Registration registration = discovery.register(request);
                ServiceCatalog catalog = discovery.catalog()) {
            registration.registered().join();
            CompletableFuture<ServiceSnapshot> found = new CompletableFuture<>();
            catalog.addListener(update -> {
                ServiceSnapshot snapshot = update.after().getOrDefault(service, ServiceSnapshot.EMPTY);
                if (snapshot.size() == 1) {
                    found.complete(snapshot);
                }
            });
            assertThat(found.join().settings().get("mode")).contains("tcp");
            assertThat(catalog.services()).containsKey(service);
            assertThat(catalog.snapshot("nobody")).isSameAs(ServiceSnapshot.EMPTY);
        }
    }

    @Test
    void plain_etcd_clients_can_read_and_write_registrations() {
        ServiceView view = discovery.service(service);
        client.kv()
                .put("discovery/" + service + "/instances/by-hand", "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":80}}");
        client.kv().put("discovery/" + service + "/instances/broken", "hello");
        assertThat(SnapshotWaiter.availableIds(SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 1)))
                .isEqualTo(Set.of("by-hand"));
        try (Registration registration = discovery.register(request)) {
            registration.registered().join();
            List<String> keys = client.kv().get(Get.prefix("discovery/" + service + "/")).keyValues().stream()
                    .map(pair -> pair.key().toUtf8())
                    .toList();
            assertThat(keys).contains("discovery/" + service + "/instances/10.0.0.7:8080");
        }
        client.kv().delete("discovery/" + service + "/instances/by-hand");
    }

    @Test
    void a_closed_registration_cannot_be_updated() {
        Registration registration = discovery.register(request.withDrainTimeout(Duration.ZERO));
        registration.close();
        registration.close();
        assertThat(registration.state()).isEqualTo(RegistrationState.CLOSED);
        assertThatThrownBy(() -> registration.setStatus(InstanceStatus.UP)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> discovery.register(RegistrationRequest.of("a/b")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** Returns options whose cache file contains only the instance "old", which "new" has replaced since. */
    private DiscoveryOptions withOutdatedCache(Path directory) {
        DiscoveryOptions options = DiscoveryOptions.defaults().withCacheDirectory(directory, Duration.ofMinutes(1));
        RegistrationRequest undrained = request.withDrainTimeout(Duration.ZERO);
        Registration old = discovery.register(undrained.withId("old"));
        try (DiscoveryClient earlier = DiscoveryClient.of(client, options)) {
            SnapshotWaiter.awaitAvailable(earlier.service(service), Set.of("old"));
        }
        old.close();
        discovery.register(undrained.withId("new")).registered().join();
        return options;
    }

    @Test
    void an_outdated_cache_file_is_never_visible_if_the_registry_responds(@TempDir Path cache) {
        try (DiscoveryClient restarted = DiscoveryClient.of(client, withOutdatedCache(cache))) {
            ServiceSnapshot first =
                    SnapshotWaiter.awaitSnapshot(restarted.service(service), snapshot -> snapshot.size() > 0);

            assertThat(first.instances()).extracting(ServiceInstance::id).containsExactly("new");
        }
    }

    @Test
    void an_outdated_cache_file_is_used_in_an_outage(@TempDir Path cache) {
        try (Client away = registry.builder().endpoints(List.of("127.0.0.1:1")).build();
                DiscoveryClient restarted = DiscoveryClient.of(away, withOutdatedCache(cache))) {
            ServiceView view = restarted.service(service);

            assertThat(view.whenAvailable(Duration.ofMillis(100)).join().available())
                    .extracting(ServiceInstance::id)
                    .containsExactly("old");
            assertThat(view.isReady()).isFalse();
        }
    }

    @Test
    void a_service_without_instances_does_not_look_like_a_missing_permission() {
        try (Pharos pharos = Pharos.of(service, client, PharosOptions.defaults().withoutDiskCache())) {
            assertThat(pharos.discovery().service(service).explain().join()).hasMessageContaining("no instance of");

            assertThat(pharos.health().problems()).isEmpty();
        }
    }
}
