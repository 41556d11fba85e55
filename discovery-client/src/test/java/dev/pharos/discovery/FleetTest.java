package dev.pharos.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.metrics.ClientMeter;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.metrics.ClientMetrics.CallOutcome;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.internal.ConsumerAckReporter;
import dev.pharos.discovery.internal.RegistryAccess;
import dev.pharos.discovery.internal.SharedSessions;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationOptions;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.internal.ConsumerAck;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.FaultInjectingProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What programs cost a cluster of three members. */
@Timeout(120)
@Tag("long")
final class FleetTest {
    /** Longer than the test may take, so a drain that ends wasn't ended by its timeout. */
    private static final Duration FOR_EVER = Duration.ofMinutes(10);

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private final String service = "orders-" + UUID.randomUUID();

    private final String ackPrefix = DiscoveryKeys.defaults().consumerAckPrefix(service);

    private final RegistrationRequest request = RegistrationRequest.of(service)
            .withHost("10.0.0.7")
            .withPort("http", 8080)
            .withDrainTimeout(FOR_EVER)
            .withDrainDelay(FOR_EVER);

    private final Client client =
            resources.push(Client.connect(cluster.member(0).endpoint()));

    private final DiscoveryClient discovery = resources.push(DiscoveryClient.of(client));

    @AutoClose
    private static LocalCluster cluster;

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws InterruptedException {
        cluster = LocalCluster.start(directory, 3, "--unsafe-no-fsync");
    }

    private DiscoveryClient follow(String endpoint) {
        DiscoveryClient follower = resources.push(DiscoveryClient.connect(endpoint));
        follower.service(service).ready().join();
        return follower;
    }

    private List<KeyValue> acks() {
        return client.kv().get(Get.prefix(ackPrefix)).keyValues();
    }

    private List<ConsumerAck> parsedAcks() {
        return acks().stream()
                .map(pair -> ConsumerAck.parse(pair.value().toUtf8()))
                .toList();
    }

    private void awaitFollowers(int count) {
        Await.until(
                count + " programs follow",
                () -> parsedAcks().stream().mapToInt(ConsumerAck::consumers).sum() == count);
    }

    private Registration registered() {
        Registration registration = discovery.register(request);
        registration.registered().join();
        return registration;
    }

    @Test
    void a_drain_costs_one_write_for_each_member_however_many_follow() {
        // Consumers would also acknowledge the removal of the last instance.
        discovery.register(request.withId("staying")).registered().join();
        Registration registration = registered();
        IntStream.range(0, 12).forEach(i -> follow(cluster.member(i % 3).endpoint()));
        awaitFollowers(12);
        long writes = acks().stream().mapToLong(KeyValue::version).sum();

        registration.close();

        assertThat(acks()).hasSize(3);
        assertThat(acks().stream().mapToLong(KeyValue::version).sum()).isEqualTo(writes + 3);
    }

    @Test
    void a_drain_waits_for_the_slowest_follower_also_while_it_is_disconnected() {
        Registration registration = registered();
        FaultInjectingProxy proxy =
                resources.push(FaultInjectingProxy.forServer(cluster.member(1).endpoint()));
        follow(proxy.endpoint());
        follow(cluster.member(1).endpoint());
        follow(cluster.member(2).endpoint());
        awaitFollowers(3);
        proxy.block();
        proxy.breakConnections();

        CompletableFuture<Void> closed = CompletableFuture.runAsync(registration::close);
        Await.until(
                "the other member has acknowledged", () -> parsedAcks().stream().anyMatch(ack -> ack.revision() > 0));

        assertThat(parsedAcks()).anyMatch(ack -> ack.revision() == 0 && ack.consumers() == 2 && ack.preserving() == 0);
        assertThat(closed).isNotDone();
        proxy.heal();
        closed.join();
    }

    @Test
    void a_drain_with_the_default_options_waits_for_a_consumer_that_needs_seconds() {
        client.kv().put(ackPrefix + "slow", "0");
        Registration registration = discovery.register(request.withOptions(RegistrationOptions.defaults()));
        registration.registered().join();

        CompletableFuture<Void> closed = CompletableFuture.runAsync(registration::close);

        assertThat(closed).failsWithin(Duration.ofSeconds(3)).withThrowableOfType(TimeoutException.class);
        client.kv().delete(ackPrefix + "slow");
        closed.join();
    }

    @Test
    void a_follower_that_leaves_or_loses_its_lease_is_not_waited_for() {
        FaultInjectingProxy proxy =
                resources.push(FaultInjectingProxy.forServer(cluster.member(1).endpoint()));
        DiscoveryClient silent = follow(proxy.endpoint());
        silent.register(request.withId("silent").withTtl(Duration.ofSeconds(2)).withDrainTimeout(Duration.ZERO))
                .registered()
                .join();
        DiscoveryClient leaving = follow(cluster.member(2).endpoint());
        awaitFollowers(2);

        leaving.close();
        awaitFollowers(1);
        proxy.dropRequests();
        awaitFollowers(0);
        proxy.heal();
    }

    @Test
    void a_proxy_may_follow_more_services_than_fit_into_a_request() {
        ConsumerAckReporter proxy = resources.push(new ConsumerAckReporter(client, new SharedSessions(client)));

        IntStream.range(0, 1500).forEach(i -> proxy.add(ackPrefix + i + "/", ServiceSnapshot.EMPTY));

        awaitFollowers(1500);
        assertThat(acks()).allMatch(pair -> pair.key().toUtf8().contains("/member-"));
    }

    @Test
    void an_instance_that_nobody_watches_closes_at_once() {
        registered().close();

        assertThat(client.kv().get(Get.prefix("discovery/" + service + "/")).count())
                .isZero();
    }

    @Test
    void a_reader_on_another_member_is_given_time() {
        String key = "discovery/" + service + "/instances/a";
        RegistryAccess access = new RegistryAccess(client);
        assertThat(access.isWatched(key, FOR_EVER).join()).isFalse();

        Client reader = resources.push(Client.connect(cluster.member(2).endpoint()));
        resources.push(reader.watch(WatchOptions.prefix("discovery/" + service + "/"), batch -> {}));

        Await.until(() -> access.isWatched(key, FOR_EVER).join());
    }

    @Test
    void a_program_has_one_lease_for_its_instances_and_its_acknowledgements() {
        AtomicInteger leases = new AtomicInteger();
        Client counted = resources.push(counted(leases, new ArrayList<>()));
        DiscoveryClient program = resources.push(DiscoveryClient.of(counted));
        program.service(service);
        awaitFollowers(1);

        RegistrationRequest longer = request.withTtl(Duration.ofSeconds(20));
        Registration first = program.register(longer.withId("first"));
        Registration second = resources.push(program.register(longer.withId("second")));
        first.registered().join();
        second.registered().join();
        Await.until("one lease is left", () -> leases.get() == 1);

        first.close();
        assertThat(client.kv().get(Get.prefix("discovery/" + service + "/")).count())
                .isOne();
        assertThat(leases).hasValue(1);
    }

    @Test
    void an_idle_program_stays_current_without_a_call() {
        List<String> calls = new CopyOnWriteArrayList<>();
        DiscoveryClient program =
                resources.push(DiscoveryClient.of(resources.push(counted(new AtomicInteger(), calls))));
        ServiceView view = program.service(service);
        view.ready().join();

        AtomicLong previous = new AtomicLong();
        AtomicInteger confirmations = new AtomicInteger();
        Await.until("three confirmations", () -> {
            long age = view.age().toMillis();
            return age < previous.getAndSet(age) && confirmations.incrementAndGet() == 3;
        });

        assertThat(calls).containsExactlyInAnyOrder("KV/Range", "Lease/LeaseGrant");
    }

    @Test
    void a_member_writes_its_acknowledgements_again_when_they_are_lost() {
        follow(cluster.member(1).endpoint());
        awaitFollowers(1);

        client.leases().revoke(acks().get(0).lease());
        awaitFollowers(1);

        client.kv().delete(Delete.prefix(ackPrefix));
        awaitFollowers(1);
    }

    private Client counted(AtomicInteger leases, List<String> calls) {
        return Client.builder()
                .endpoints(List.of(cluster.member(1).endpoint()))
                .metrics(new ClientMetrics() {
                    @Override
                    public void recordCall(String method, CallOutcome outcome, long nanos) {
                        calls.add(method);
                    }

                    @Override
                    public void add(ClientMeter meter, int amount) {
                        leases.addAndGet(meter == ClientMeter.LEASES ? amount : 0);
                    }
                })
                .build();
    }
}
