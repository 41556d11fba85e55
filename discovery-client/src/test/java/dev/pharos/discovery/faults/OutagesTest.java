package dev.pharos.discovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.SnapshotWaiter;
import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.model.DiscoveryException;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.discovery.registration.RegistrationState;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.disk.DirectoryTrees;
import dev.pharos.testservers.FaultInjectingProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The registry is down, unreachable or restored from an old backup. */
@Timeout(120)
@Tag("long")
final class OutagesTest {
    private static final String SERVICE = "orders";
    private static final Set<String> BOTH = Set.of("a", "b");

    @TempDir
    private Path folder;

    private LocalCluster cluster;
    private Client client;
    private DiscoveryClient discovery;

    /** The port of all instances. Consumers do not preserve an instance that refuses connections. */
    private ServerSocket listening;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        cluster = LocalCluster.start(folder.resolve("server"));
        client = Client.connect(cluster.endpoint());
        discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());
    }

    @AfterEach
    void stop() throws IOException {
        discovery.close();
        client.close();
        cluster.close();
        listening.close();
    }

    private RegistrationRequest request(String id) {
        return RegistrationRequest.of(SERVICE)
                .withId(id)
                .withHost("127.0.0.1")
                .withPort("http", listening.getLocalPort())
                .withTtl(Duration.ofSeconds(5))
                .withDrainTimeout(Duration.ZERO);
    }

    private Registration register(DiscoveryClient discovery, String id) {
        return discovery.register(request(id).withTtl(Duration.ofSeconds(2)));
    }

    /** Starts to close the registrations while they are cut off, and lets them finish with a connection. */
    private static void closeAndHeal(List<Registration> registrations, FaultInjectingProxy proxy) {
        CompletableFuture<?>[] leaving = registrations.stream()
                .map(registration -> CompletableFuture.runAsync(registration::close))
                .toArray(CompletableFuture<?>[]::new);
        for (Registration registration : registrations) {
            whenState(RegistrationState.CLOSED, registration).join();
        }
        proxy.heal();
        CompletableFuture.allOf(leaving).join();
    }

    private static CompletableFuture<Void> whenState(RegistrationState expected, Registration registration) {
        CompletableFuture<Void> seen = new CompletableFuture<>();
        registration.addListener(state -> {
            if (state == expected) {
                seen.complete(null);
            }
        });
        if (registration.state() == expected) {
            seen.complete(null);
        }
        return seen;
    }

    @Test
    void a_disconnected_program_is_removed_keeps_its_view_and_returns() throws InterruptedException {
        ServiceView others = discovery.service(SERVICE);
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client distantClient = Client.connect(proxy.endpoint());
                DiscoveryClient distant = DiscoveryClient.of(distantClient, DiscoveryOptions.defaults());
                Registration a = register(discovery, "a");
                Registration b = register(distant, "b")) {
            SnapshotWaiter.awaitAvailable(others, BOTH);
            SnapshotWaiter.awaitAvailable(distant.service(SERVICE), BOTH);
            b.registered().join();
            CompletableFuture<Void> lost = whenState(RegistrationState.LOST, b);
            proxy.block();
            lost.join();
            SnapshotWaiter.awaitAvailable(others, Set.of("a"));
            assertThat(SnapshotWaiter.availableIds(distant.service(SERVICE).snapshot()))
                    .isEqualTo(BOTH);
            CompletableFuture<Void> back = whenState(RegistrationState.REGISTERED, b);
            proxy.heal();
            back.join();
            SnapshotWaiter.awaitAvailable(others, BOTH);
            assertThat(a.state()).isEqualTo(RegistrationState.REGISTERED);
        }
    }

    private void put(String service, String id, Duration ttl) {
        client.kv()
                .put(Put.of(
                                "discovery/" + service + "/instances/" + id,
                                "{\"host\":\"127.0.0.1\",\"ports\":{\"http\":" + listening.getLocalPort() + "}}")
                        .withLease(client.leases().grant(ttl)));
    }

    @Test
    void instances_with_long_leases_are_preserved_though_lost_seconds_apart() {
        ServiceView view = discovery.service(SERVICE);
        List.of("a", "b", "c", "d").forEach(id -> put(SERVICE, id, Duration.ofMinutes(1)));
        SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 4);
        client.kv().delete("discovery/orders/instances/a");
        SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 3);
        // Waits longer than losses with one cause are apart if leases are short.
        put("clock", "a", Duration.ofSeconds(4));
        ServiceView clock = discovery.service("clock");
        SnapshotWaiter.awaitSnapshot(clock, snapshot -> snapshot.size() == 1);
        SnapshotWaiter.awaitSnapshot(clock, snapshot -> snapshot.size() == 0);
        client.kv().delete("discovery/orders/instances/b");
        client.kv().delete("discovery/orders/instances/c");
        SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.preserved().equals(Set.of("a", "b", "c")));
    }

    @Test
    void an_instance_that_stops_after_it_was_lost_is_not_preserved() throws InterruptedException {
        ServiceView others = discovery.service(SERVICE);
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client distantClient = Client.connect(proxy.endpoint());
                DiscoveryClient distant = DiscoveryClient.of(distantClient, DiscoveryOptions.defaults())) {
            List<Registration> both =
                    BOTH.stream().map(id -> register(distant, id)).toList();
            SnapshotWaiter.awaitAvailable(others, BOTH);
            proxy.block();
            SnapshotWaiter.awaitSnapshot(
                    others, snapshot -> snapshot.preserved().equals(BOTH));
            closeAndHeal(both, proxy);
            SnapshotWaiter.awaitSnapshot(others, snapshot -> snapshot.size() == 0);
        }
    }

    @Test
    void an_instance_that_stops_is_not_preserved_though_its_registration_was_never_confirmed() {
        DiscoveryOptions preservesAll = DiscoveryOptions.defaults()
                .withSelfPreservation(new SelfPreservationOptions(0, 0, Duration.ofHours(1), Duration.ofHours(1)));
        try (DiscoveryClient consumer = DiscoveryClient.of(client, preservesAll);
                FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client distantClient = Client.connect(proxy.endpoint());
                DiscoveryClient distant = DiscoveryClient.of(distantClient, DiscoveryOptions.defaults())) {
            ServiceView others = consumer.service(SERVICE);
            others.ready().join();
            proxy.dropResponsesAfter("ports");
            Registration registration = distant.register(request("a"));
            SnapshotWaiter.awaitAvailable(others, Set.of("a"));
            proxy.block();
            SnapshotWaiter.awaitSnapshot(
                    others, snapshot -> snapshot.preserved().contains("a"));
            closeAndHeal(List.of(registration), proxy);
            Await.until(() -> others.snapshot().size() == 0);
        }
    }

    @Test
    void an_instance_that_stops_does_not_repeat_an_unconfirmed_takeover() {
        String key = "discovery/orders/instances/a";
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client distantClient = Client.connect(proxy.endpoint());
                DiscoveryClient distant = DiscoveryClient.of(distantClient, DiscoveryOptions.defaults())) {
            proxy.dropResponsesAfter("ports");
            Registration former = distant.register(request("a").withTakeOver().withTtl(Duration.ofMinutes(1)));
            Await.until(() -> client.kv().get(key).isPresent());
            proxy.block();
            assertThat(former.diagnose().join().reason()).isEqualTo(DiscoveryException.Reason.REGISTRY_UNREACHABLE);
            put(SERVICE, "a", Duration.ofHours(1));
            KeyValue successor = client.kv().get(key).orElseThrow();
            closeAndHeal(List.of(former), proxy);
            assertThat(client.kv().get(key)).contains(successor);
        }
    }

    @Test
    void after_restoring_an_old_backup_all_running_instances_are_found() throws Exception {
        Path data = cluster.member(0).dataDir();
        Path backup = folder.resolve("backup");
        ServiceView view = discovery.service(SERVICE);
        try (Registration a = register(discovery, "a")) {
            SnapshotWaiter.awaitAvailable(view, Set.of("a"));
            cluster.member(0).stop();
            DirectoryTrees.copy(data, backup);
            cluster.member(0).start();
            try (Registration b = register(discovery, "b")) {
                SnapshotWaiter.awaitAvailable(view, BOTH);
                Queue<ServiceSnapshot> seen = new ConcurrentLinkedQueue<>();
                view.addListener((before, after) -> seen.add(after));
                cluster.member(0).stop();
                DurableDirectories.remove(data);
                DirectoryTrees.copy(backup, data);
                cluster.member(0).start();
                // The backup has the lease that both share, so only the watch of its key tells b that it is missing.
                Await.until(
                        () -> client.kv().get("discovery/orders/instances/b").isPresent());
                b.registered().join();
                try (Registration c = register(discovery, "c")) {
                    ServiceSnapshot all = SnapshotWaiter.awaitAvailable(view, Set.of("a", "b", "c"));
                    assertThat(all.preserved()).isEmpty();
                    // The view can receive the event before the registration receives the response to its write.
                    c.registered().join();
                    assertThat(c.state()).isEqualTo(RegistrationState.REGISTERED);
                }
                a.registered().join();
                assertThat(seen).noneMatch(snapshot -> snapshot.available().isEmpty());
            }
        }
    }

    @Test
    void a_program_that_starts_without_the_registry_uses_its_cache() throws IOException, InterruptedException {
        Path cacheDirectory = Files.createDirectory(folder.resolve("copies"));
        DiscoveryOptions options = DiscoveryOptions.defaults().withCacheDirectory(cacheDirectory);
        Registration a = register(discovery, "a");
        try (DiscoveryClient first = DiscoveryClient.of(client, options)) {
            SnapshotWaiter.awaitAvailable(first.service(SERVICE), Set.of("a"));
        }
        cluster.member(0).stop();
        try (Client second = Client.connect(cluster.endpoint());
                DiscoveryClient later = DiscoveryClient.of(second, options)) {
            ServiceView view = later.service(SERVICE);
            assertThat(SnapshotWaiter.availableIds(view.snapshot())).isEqualTo(Set.of("a"));
            assertThat(view.ready()).isNotDone();
            assertThat(view.pick()).isPresent();
            Registration pending = register(later, "b");
            assertThat(pending.state()).isEqualTo(RegistrationState.PENDING);
            // Otherwise, closing the registrations would wait for their timeouts.
            cluster.member(0).start();
        }
        assertThat(a.instance().id()).isEqualTo("a");
    }
}
