package dev.pharos.haproxy.whole;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.internal.ConsumerAck;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.InstanceOverride;
import dev.pharos.haproxy.TestSnapshots;
import dev.pharos.haproxy.rig.RealHaproxy;
import dev.pharos.haproxy.rig.TemplateProcess;
import dev.pharos.haproxy.rig.TestWebServer;
import dev.pharos.haproxy.rig.Traffic;
import dev.pharos.haproxy.runtime.ControlSocket;
import dev.pharos.haproxy.runtime.HaproxyWorker;
import dev.pharos.haproxy.runtime.Reloader;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.port.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The registry, HAProxy or the generator fails while clients call a service. */
@Timeout(300)
@Tag("long")
final class OutageTest {
    private static final String SERVICE = "orders";
    private static final int VISITORS = 4;

    /** The address for the members of the registry's cluster. */
    private static final String MEMBERS = "127.0.0.1:" + FreePort.next();

    @TempDir
    private static Path folder;

    private static final TestWebServer A = TestWebServer.start("a");
    private static final TestWebServer B = TestWebServer.start("b");
    private static LocalCluster cluster;
    private static DiscoveryClient discovery;
    private static Registration first;
    private static TemplateProcess process;

    private Traffic traffic;

    @BeforeAll
    static void start() throws InterruptedException {
        RealHaproxy.program();
        cluster = LocalCluster.start(folder.resolve("servers"), 3);
        discovery = DiscoveryClient.connect(endpoints().split(","));
        first = discovery.register(offer(A));
        process = startGenerator();
    }

    private static TemplateProcess startGenerator() {
        return TemplateProcess.start(
                folder.resolve("home"), endpoints(), "--drain=2s", "--reload-gap=100ms", "--cluster=" + MEMBERS);
    }

    private static String endpoints() {
        return cluster.members().stream().map(LocalServer::clientUrl).collect(Collectors.joining(","));
    }

    private static RegistrationRequest offer(TestWebServer server) {
        return RegistrationRequest.of(SERVICE)
                .withId(server.name())
                .withHost("127.0.0.1")
                .withPort("http", server.port())
                .withDrainTimeout(Duration.ZERO);
    }

    @AfterAll
    static void stop() {
        A.close();
        B.close();
        if (process != null) {
            process.close();
            first.close();
            discovery.close();
            cluster.close();
        }
    }

    @BeforeEach
    void call() throws InterruptedException {
        process.awaitServers(SERVICE, Set.of("a"));
        traffic = Traffic.start(process.port(), SERVICE, VISITORS);
    }

    @AfterEach
    void hangUp() throws InterruptedException {
        traffic.close();
        process.awaitAgreement();
    }

    @Test
    void the_generator_survives_a_registry_outage() throws Exception {
        cluster.members().forEach(LocalServer::stop);
        traffic.awaitAnswers(50);
        process.close();
        assertThat(traffic.answers()).isPositive();
        traffic.close();

        process = startGenerator();
        process.awaitServers(SERVICE, Set.of("a"));
        traffic = Traffic.start(process.port(), SERVICE, VISITORS);
        startAll();
        seeAnotherServer();
        assertThat(traffic.failures()).isEmpty();
    }

    @Test
    void a_service_that_the_registry_has_lost_is_retained_across_restarts_until_it_is_taken_out() throws Exception {
        traffic.close();
        try (Client client = Client.connect(endpoints().split(","))) {
            offer(client, "alone", A);
            offer(client, "both", A);
            offer(client, "both", B);
            process.awaitServers("both", Set.of("a", "b"));

            process.close();
            deleteService(client, "alone");
            deleteService(client, "both");
            for (int start = 0; start < 2; start++) {
                process = startGenerator();
                process.awaitServers("both", Set.of("a", "b"));
                // It may have deregistered while the generator was not running.
                process.awaitServers("alone", Set.of("HTTP/1.1 404 Not Found"));
                assertThat(process.command("run", "--dry-run", "--cluster=" + MEMBERS))
                        .contains("haproxy.cfg: unchanged");
                process.close();
            }
            process = startGenerator();
            offer(client, "alone", B);
            process.awaitServers("alone", Set.of("b"));

            deleteService(client, "alone");
            client.kv().put("discovery/both/overrides/a", "{status:maintenance}");
            process.awaitServers("both", Set.of("b"));
            client.kv().put("discovery/both/overrides/b", "{status:maintenance}");
            process.awaitServers("both", Set.of("HTTP/1.1 404 Not Found"));

            process.awaitServers("alone", Set.of("HTTP/1.1 404 Not Found"));
        }
    }

    @Test
    void overrides_remove_retained_instances_and_a_drain_is_acknowledged() throws Exception {
        try (Client client = Client.connect(endpoints().split(","))) {
            offer(client, "pair", A);
            offer(client, "pair", B);
            process.awaitServers("pair", Set.of("a", "b"));

            deleteService(client, "pair");
            awaitAck(client, "pair", ack -> ack.preserving() == 1);
            long drain = client.kv()
                    .put("discovery/pair/overrides/a", "{status:draining}")
                    .revision();
            awaitAck(client, "pair", ack -> ack.revision() >= drain);
            process.awaitServers("pair", Set.of("b"));

            client.kv().put("discovery/pair/overrides/b", "{weight:0}");
            process.awaitServers("pair", Set.of("HTTP/1.1 404 Not Found"));
        }
    }

    private static void awaitAck(Client client, String service, Predicate<ConsumerAck> condition) {
        Get acks = Get.prefix(DiscoveryKeys.defaults().consumerAckPrefix(service));
        Await.until(() -> client.kv().get(acks).keyValues().stream()
                .map(pair -> ConsumerAck.parse(pair.value().toUtf8()))
                .anyMatch(condition));
    }

    /** Writes an instance without a program that would register it again. */
    private static void offer(Client client, String service, TestWebServer server) {
        client.kv()
                .put(
                        DiscoveryKeys.defaults().key(service, KeyType.INSTANCE, server.name()),
                        DiscoveryJsonCodec.encode(TestSnapshots.instance(service, server.name(), server.port()))
                                .toUtf8());
    }

    private static void deleteService(Client client, String service) {
        client.kv().delete(Delete.prefix(DiscoveryKeys.defaults().servicePrefix(service)));
    }

    /** Starts two members at the same time, because none serves without a majority. */
    private static void startAll() throws InterruptedException {
        Thread other = new Thread(() -> start(cluster.member(0)));
        other.start();
        start(cluster.member(1));
        other.join();
        start(cluster.member(2));
    }

    private static void start(LocalServer member) {
        try {
            member.start();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    private static void seeAnotherServer() throws InterruptedException {
        try (Registration second = discovery.register(offer(B).withDrainTimeout(Duration.ofSeconds(2)))) {
            process.awaitServers(SERVICE, Set.of("a", "b"));
            assertThat(second.instance().id()).isEqualTo("b");
        }
        process.awaitServers(SERVICE, Set.of("a"));
    }

    @Test
    void the_leader_dies_in_a_burst_of_changes() throws Exception {
        LocalServer leader = cluster.leader();
        Client client = Client.connect(MEMBERS);
        for (int weight = 1; weight <= 40; weight++) {
            discovery.admin().override(SERVICE, "a", InstanceOverride.weight(weight, "test"));
            if (weight == 20) {
                leader.stop();
            }
        }
        assertThat(client.kv().get(DiscoveryKeys.defaults().key(SERVICE, KeyType.OVERRIDE, "a")))
                .isPresent();
        client.close();
        seeAnotherServer();
        assertThat(Files.readString(process.home().resolve("haproxy.cfg"))).contains(" weight 40 ");
        assertThat(traffic.failures()).isEmpty();
        discovery.admin().clearOverride(SERVICE, "a");
        leader.start();
    }

    @Test
    void haproxy_is_killed_and_started_again() throws Exception {
        traffic.close();
        process.killHaproxy();
        process.awaitServers(SERVICE, Set.of("a"));
        traffic = Traffic.start(process.port(), SERVICE, VISITORS);
        seeAnotherServer();
        assertThat(traffic.failures()).isEmpty();
    }

    @Test
    void a_restarted_generator_adopts_the_running_haproxy() throws Exception {
        ControlSocket master = ControlSocket.ofMaster(process.master());
        process.kill();
        traffic.awaitAnswers(50);
        traffic.close();
        assertThat(traffic.failures()).isEmpty();

        process = startGenerator();
        process.awaitServers(SERVICE, Set.of("a"));
        process.close();
        assertThat(master.isOpen()).isFalse();
        process = startGenerator();
        process.awaitServers(SERVICE, Set.of("a"));
    }

    @Test
    void repeated_external_reloads_are_tolerated() throws Exception {
        ControlSocket master = ControlSocket.ofMaster(process.master());
        for (int weight = 1; weight <= 5; weight++) {
            discovery.admin().override(SERVICE, "a", InstanceOverride.weight(weight, "test"));
            Reloader.throughMaster(master).reload(HaproxyWorker.behind(master), Duration.ofSeconds(30));
            traffic.awaitAnswers(20);
        }
        discovery.admin().clearOverride(SERVICE, "a");
        seeAnotherServer();
        assertThat(traffic.failures()).isEmpty();
    }
}
