package dev.pharos.discovery.catalog;

import static dev.pharos.discovery.SnapshotWaiter.awaitSnapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.loadbalancer.LoadBalancingStrategy;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Callers in a site that has copies of the sites a and c. The tests write these keys in the place of the links. */
@Timeout(120)
@EveryServer
final class SiteFailoverTest {
    private final Client client;
    private final DiscoveryClient discovery;

    SiteFailoverTest(TestServer server) {
        client = Client.builder()
                .endpoints(List.of(server.endpoint()))
                .namespace(UUID.randomUUID() + "/")
                .build();
        discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults().withSite("b"));
        link("a");
        link("c");
        register("a", "a1", "");
        register("c", "c1", "");
    }

    @AfterEach
    void stop() {
        discovery.close();
        client.close();
    }

    private void link(String site) {
        SiteKeys keys = new SiteKeys(site);
        SiteLink.Confirmation confirmed =
                new SiteLink.Confirmation(Instant.now().minusSeconds(100), 7, Duration.ZERO);
        client.kv()
                .commit(Txn.of(
                        Put.of(
                                keys.reportKey("discovery/"),
                                new SiteLink.Report("box", "", Duration.ofMinutes(10), Optional.of(confirmed), "", "")
                                        .encode()),
                        Put.of(keys.freshKey("discovery/"), ""),
                        Put.of(keys.usableKey("discovery/"), "")));
    }

    private static String prefix(String site) {
        return (site.equals("b") ? "" : "sites/" + site + "/") + "discovery/orders/";
    }

    /** The host has no address, so a lost instance stays held. */
    private void register(String site, String id, String fields) {
        client.kv().put(prefix(site) + "instances/" + id, "{host:'" + id + ".invalid',ports:{http:80}" + fields + "}");
    }

    private void settings(String site, String fields) {
        client.kv().put(prefix(site) + "settings", "{" + fields + "}");
    }

    private static List<Long> percents(ServiceSnapshot snapshot) {
        return snapshot.sites().stream()
                .map(site -> Math.round(site.share() * 100))
                .toList();
    }

    private static void awaitShares(ServiceView view, Long... expected) {
        awaitSnapshot(view, snapshot -> percents(snapshot).equals(List.of(expected)));
    }

    /** Returns the part of the picks that each instance gets. */
    private static Map<String, Double> picks(ServiceLoadBalancer balancer) {
        Map<String, Double> parts = new HashMap<>();
        for (int i = 0; i < 20_000; i++) {
            parts.merge(
                    balancer.pick(LoadBalancingStrategy.minLoaded())
                            .orElseThrow()
                            .instance()
                            .id(),
                    1 / 20_000.0,
                    Double::sum);
        }
        return parts;
    }

    @Test
    void a_service_without_the_setting_never_leaves_its_site() {
        settings("b", "export:true");

        assertThat(discovery.service("orders").ready().join().instances()).isEmpty();
    }

    @Test
    void the_first_call_of_a_program_already_goes_to_the_other_site_at_its_second_address() {
        register("a", "a1", ",metadata:{'wan-address':'gate.example:8080'}");
        settings("b", "failover:'a'");

        assertThat(discovery
                        .service("orders")
                        .whenAvailable(Duration.ofMinutes(1))
                        .join()
                        .available())
                .singleElement()
                .returns("gate.example:8080", ServiceInstance::address)
                .returns("a", ServiceInstance::site);
    }

    @Test
    void calls_spill_in_order_as_capacity_falls_and_zones_divide_only_the_local_part() {
        register("b", "near", ",zone:'z'");
        register("b", "far", "");
        register("a", "a1", ",zone:'z',weight:1");
        settings("a", "'min-instances':4");
        settings("b", "failover:'a,b,c','min-instances':2");
        ServiceView view = discovery.service("orders");
        awaitShares(view, 100L, 0L, 0L, 0L);

        settings("b", "failover:'a,b,c','min-instances':4");

        awaitShares(view, 50L, 25L, 0L, 25L);
        Map<String, Double> picks = picks(view.balancer(view.options().withPreferredZone("z")));
        assertThat(picks).containsOnlyKeys("near", "a1@a", "c1@c");
        assertThat(picks.get("near")).isCloseTo(0.5, within(0.03));
        assertThat(picks.get("a1@a")).isCloseTo(0.25, within(0.03));
    }

    @Test
    void lost_instances_get_no_calls_while_another_site_can_take_them_and_calls_return_slowly() {
        Stream.of("one", "two", "three").forEach(id -> register("b", id, ""));
        settings("b", "failover:'a','return-time':'4s'");
        ServiceView view = discovery.service("orders");
        awaitShares(view, 100L, 0L);
        List<Long> local = new CopyOnWriteArrayList<>();

        client.kv().delete(Delete.prefix(prefix("b") + "instances/"));

        awaitShares(view, 0L, 100L);
        assertThat(view.snapshot().withoutFailover().preserved()).hasSize(3);
        assertThat(view.snapshot().instances()).extracting(ServiceInstance::id).containsExactly("a1@a");
        // Callers with a filter can still use the lost instances, so a drain must wait for this consumer.
        Await.until(() -> client.kv().get(Get.prefix("discovery.consumers/orders/")).keyValues().stream()
                .anyMatch(ack -> ack.value().toUtf8().contains(" preserving from=")));

        Subscription unused =
                view.addListener((before, after) -> local.add(percents(after).get(0)));
        Stream.of("one", "two", "three").forEach(id -> register("b", id, ""));

        awaitShares(view, 100L, 0L);
        assertThat(local).isSorted().anyMatch(share -> share > 0 && share < 100);
    }

    @Test
    void the_home_comes_first_unless_it_is_drained_or_its_link_is_broken() {
        register("b", "own", "");
        settings("b", "home:'a','return-time':'0s'");
        ServiceView view = discovery.service("orders");
        awaitShares(view, 100L, 0L);
        assertThat(view.snapshot().available()).extracting(ServiceInstance::id).containsExactly("a1@a");
        assertThat(discovery.service("orders", "b").ready().join().available())
                .extracting(ServiceInstance::id)
                .containsExactly("own");

        settings("a", "'site-drained':true");
        awaitShares(view, 0L, 100L);
        settings("a", "");
        awaitShares(view, 100L, 0L);
        client.kv().delete(new SiteKeys("a").freshKey("discovery/"));
        awaitShares(view, 0L, 100L);

        // A stale site may be gone, so too few instances are better, and so are drained ones.
        for (String setting : List.of("'min-instances':4", "'site-drained':true")) {
            settings("b", "home:'a'," + setting);
            view.syncAsync().join();
            assertThat(percents(view.snapshot())).containsExactly(0L, 100L);
        }
        register("b", "own", ",status:'draining'");
        awaitShares(view, 100L, 0L);
    }

    @Test
    void a_caller_stays_in_a_drained_site_if_no_other_one_suits_its_filter() {
        register("b", "own", ",version:'2'");
        settings("b", "failover:'a','site-drained':true");
        ServiceView view = discovery.service("orders");
        awaitShares(view, 0L, 100L);

        assertThat(picks(view.balancer(view.options()
                        .withFilter(one -> one.attributes().version().equals("2")))))
                .containsOnlyKeys("own");
        assertThat(view.sites().get(1).seenAfter(Duration.ofMinutes(1)).describe(Instant.now()))
                .contains("stale", "is not responding");
    }

    @Test
    void the_view_of_a_named_site_says_how_old_it_is_and_ends_with_its_link() {
        ServiceView view = discovery.service("orders.service.a.pharos");
        assertThat(view.ready().join().available())
                .extracting(ServiceInstance::id)
                .containsExactly("a1");

        client.kv().delete(new SiteKeys("a").freshKey("discovery/"));
        view.syncAsync().join();
        assertThat(view.age()).isGreaterThanOrEqualTo(Duration.ofSeconds(100));
        assertThat(view.pick()).isPresent();

        client.kv().delete(new SiteKeys("a").usableKey("discovery/"));
        view.syncAsync().join();
        assertThat(view.pick()).isEmpty();
        assertThat(view.explain().join()).hasMessageContaining("dropped, last confirmed");
        assertThat(discovery.service("orders", "x").explain().join())
                .hasMessageContaining("site x: no link imports from this site");
    }

    @Test
    void a_program_that_starts_without_the_registry_knows_the_other_site_from_its_files(@TempDir Path folder) {
        settings("b", "failover:'a'");
        DiscoveryOptions options = DiscoveryOptions.defaults().withCacheDirectory(folder);
        try (DiscoveryClient first = DiscoveryClient.of(client, options)) {
            first.service("orders").ready().join();
        }

        try (Client away = Client.connect("127.0.0.1:1");
                DiscoveryClient second = DiscoveryClient.of(away, options)) {
            assertThat(second.service("orders").snapshot().available())
                    .extracting(ServiceInstance::id)
                    .containsExactly("a1@a");
        }
    }
}
