package dev.pharos.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.internal.InstanceCodec;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a service can do to the memory of its consumers. */
@Timeout(120)
final class CatalogBudgetTest {
    private static final long TOTAL_BYTES = 1 << 20;
    private static final String LARGE = "{host:h,ports:{http:80},version:'" + "x".repeat(20_000) + "'}";
    private static final String SMALL = "{host:h,ports:{http:80}}";

    private final CatalogBudget budget = CatalogBudget.ofTotal(TOTAL_BYTES);
    private LocalCluster cluster;
    private Client client;

    @BeforeEach
    void start(@TempDir Path folder) throws InterruptedException {
        cluster = LocalCluster.start(folder, "--unsafe-no-fsync");
        client = Client.connect(cluster.endpoint());
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private ServiceCatalog open() {
        return open("discovery/");
    }

    private ServiceCatalog open(String prefix) {
        var options = new ServiceCatalog.Options(SelfPreservationOptions.defaults(), Optional.empty(), budget);
        ServiceCatalog catalog = ServiceCatalog.open(client, DiscoveryKeys.defaults(), prefix, options);
        catalog.ready().join();
        return catalog;
    }

    private void flood() {
        for (int i = 0; i < 50; i++) {
            client.kv().put("discovery/evil/instances/" + i, LARGE);
            client.kv().put("discovery/evil/instances/junk/" + i, LARGE);
        }
    }

    private static void await(ServiceCatalog catalog, Predicate<ServiceCatalog> condition) {
        CompletableFuture<Void> reached = new CompletableFuture<>();
        Subscription subscription = catalog.addListener(update -> {
            if (condition.test(catalog)) {
                reached.complete(null);
            }
        });
        try (subscription) {
            reached.orTimeout(1, TimeUnit.MINUTES).join();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_service_over_its_budget_is_truncated_and_others_are_not_affected(boolean floodsFirst) {
        if (floodsFirst) {
            flood();
        }
        try (ServiceCatalog catalog = open()) {
            flood();
            client.kv().put("discovery/evil/overrides/0", "{status:maintenance}");
            client.kv().put("discovery/payments/instances/a", LARGE);
            await(catalog, now -> now.snapshot("payments").size() == 1);
            catalog.syncAsync().join();

            assertThat(catalog.snapshot("evil").isTruncated()).isTrue();
            assertThat(catalog.snapshot("evil").size()).isBetween(1, 6);
            assertThat(catalog.snapshot("evil").find("0").orElseThrow().isAvailable())
                    .isFalse();
            assertThat(catalog.snapshot("payments").isTruncated()).isFalse();
            assertThat(catalog.rawSnapshot().size()).isLessThan(9);
        }
        assertThat(budget.usedBytes()).isZero();
        assertThat(budget.truncatedServices()).isEmpty();
    }

    /** The flood is read first, and there is room for all of the others only if it gives way. */
    @ParameterizedTest
    @ValueSource(strings = {"discovery/", "discovery/service"})
    void the_largest_service_gives_way_when_the_total_is_full(String prefixOfOthers) {
        flood();
        for (int service = 0; service < 9; service++) {
            client.kv().put("discovery/service" + service + "/instances/a", LARGE);
        }

        try (ServiceCatalog first = open("discovery/evil/");
                ServiceCatalog others = open(prefixOfOthers)) {
            assertThat(others.services().entrySet())
                    .filteredOn(service -> !service.getKey().equals("evil"))
                    .hasSize(9)
                    .allMatch(service -> service.getValue().size() == 1
                            && !service.getValue().isTruncated());
            await(
                    first,
                    now -> now.snapshot("evil").isTruncated()
                            && now.snapshot("evil").size() <= 2);
            assertThat(first.snapshot("evil").preserved()).isEmpty();
        }
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void the_instances_that_were_left_out_appear_when_there_is_room() {
        flood();
        client.kv().put("discovery/evil/instances/z", LARGE);
        try (ServiceCatalog catalog = open()) {
            assertThat(catalog.snapshot("evil").find("z")).isEmpty();

            client.kv()
                    .delete(Delete.range(KeyRange.from(
                            Bytes.fromUtf8("discovery/evil/"), Bytes.fromUtf8("discovery/evil/instances/z"))));

            await(
                    catalog,
                    now -> now.snapshot("evil").find("z").isPresent()
                            && !now.snapshot("evil").isTruncated());
        }
    }

    @Test
    void a_catalog_that_has_given_way_to_another_recovers_without_a_change_of_its_own() {
        for (int i = 0; i < 5; i++) {
            client.kv().put("discovery/large/instances/" + i, LARGE);
        }
        try (ServiceCatalog large = open("discovery/large/");
                ServiceCatalog others = open("discovery/service")) {
            for (int service = 0; service < 20; service++) {
                client.kv().put("discovery/service" + service + "/instances/a", LARGE);
            }
            await(large, now -> now.snapshot("large").isTruncated());

            client.kv().delete(Delete.prefix("discovery/service"));

            others.syncAsync().join();
            await(
                    large,
                    now -> now.snapshot("large").size() == 5
                            && !now.snapshot("large").isTruncated());
        }
    }

    @Test
    void an_instance_whose_new_value_has_no_room_does_not_keep_its_old_one() {
        client.kv().put("discovery/evil/instances/+", SMALL);
        flood();
        try (ServiceCatalog catalog = open()) {
            assertThat(catalog.snapshot("evil").find("+")).isPresent();

            client.kv().put("discovery/evil/instances/+", LARGE);

            await(catalog, now -> now.snapshot("evil").find("+").isEmpty());
        }
    }

    @Test
    void lost_instances_are_preserved_only_up_to_the_limit_of_their_service() {
        SelfPreservation preservation =
                new SelfPreservation(SelfPreservationOptions.defaults(), budget.openForLost("evil"));
        for (int i = 0; i < 100; i++) {
            preservation.put(DiscoveryJsonCodec.decodeInstance("evil", "" + i, Bytes.fromUtf8(LARGE)), 0);
            preservation.remove("" + i, false, 0);
            preservation.evaluate(0);
        }

        assertThat(preservation.snapshot().size()).isBetween(1, 6);
    }

    @Test
    void a_service_stays_reported_until_a_reload_has_ended() {
        client.kv().put("discovery/evil/instances/0", "x".repeat(200_000));
        CatalogBudget.Ledger ledger = budget.open(InstanceCodec.of(DiscoveryKeys.defaults()));
        ledger.add(client.kv().get("discovery/evil/instances/0").orElseThrow());

        ledger.clear();
        assertThat(ledger.publishTruncated()).containsExactly("evil");

        ledger.onLoaded();
        assertThat(ledger.publishTruncated()).isEmpty();
    }

    @Test
    void a_registration_that_consumers_would_ignore_is_rejected() {
        Set<String> tags = IntStream.range(0, 257).mapToObj(Integer::toString).collect(Collectors.toSet());
        RegistrationRequest request = RegistrationRequest.of("orders")
                .withPort("http", 80)
                .withAttributes(new InstanceAttributes("", "", tags, Map.of()));

        try (DiscoveryClient discovery = DiscoveryClient.of(client)) {
            assertThatThrownBy(() -> discovery.register(request)).hasMessageContaining("at most 256 tags");
        }
    }
}
