package dev.pharos.discovery.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.ObjectArrays;
import com.google.common.io.Resources;
import dev.pharos.client.Client;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.InternalDiscovery;
import dev.pharos.discovery.SecuredRegistry;
import dev.pharos.discovery.SnapshotWaiter;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationOptions.Lifetime;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.JavaProcess;
import dev.pharos.testservers.TestApplications;
import dev.pharos.wire.proto.pharospb.AttendRequest;
import dev.pharos.wire.proto.pharospb.AttendResponse;
import dev.pharos.wire.proto.pharospb.InstancesGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leases outlast these tests, so consumers can learn of a crash only through its connection. */
@Timeout(120)
@Tag("long")
final class CrashDetectionTest {
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final String STARTED = "apps/orders/started";

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    @TempDir
    private Path folder;

    private LocalCluster cluster;
    private SecuredRegistry registry;
    private ServiceView view;
    private int witnesses;
    /** Accepts connections at the address of the instances, as another service on a reused port would. */
    private ServerSocket port;

    /** Registers instances with a credentials file, a port and their IDs. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws InterruptedException {
            Client client =
                    Client.builder().credentialsFile(Path.of(arguments[0])).build();
            DiscoveryClient discovery = DiscoveryClient.of(client);
            for (String id : arguments[2].split(",", -1)) {
                discovery
                        .register(request(id, Integer.parseInt(arguments[1]))
                                .withLifetime(id.equals("other") ? Lifetime.OTHER_PROCESS : Lifetime.THIS_PROCESS))
                        .registered()
                        .join();
            }
            discovery.service("orders").syncAsync().join();
            client.kv().put(STARTED, "");
            new CountDownLatch(1).await();
        }
    }

    private static RegistrationRequest request(String id, int port) {
        return RegistrationRequest.of("orders")
                .withId(id)
                .withHost("127.0.0.1")
                .withPort("http", port)
                .withTtl(TTL);
    }

    private void startCluster(int members, String... flags) throws Exception {
        cluster = resources.push(
                LocalCluster.start(folder.resolve("data"), members, ObjectArrays.concat(flags, "--bcrypt-cost=4")));
        registry = resources.push(new SecuredRegistry(cluster.endpoint(), folder, "orders"));
        view = resources.push(DiscoveryClient.of(registry.connect())).service("orders");
        port = resources.push(new ServerSocket(0, 1000, InetAddress.getLoopbackAddress()));
    }

    private Path credentialsFor(String endpoints) throws IOException {
        return TestApplications.credentials(Files.createTempDirectory(folder, "app"), "orders", endpoints);
    }

    private JavaProcess startApplication(String ids) throws IOException {
        JavaProcess application = resources.push(JavaProcess.start(
                Application.class,
                folder.resolve("application.log"),
                Map.of("PHAROS_CACHE_DIR", folder.resolve("default-cache").toString()),
                credentialsFor(cluster.endpoint()).toString(),
                Integer.toString(port.getLocalPort()),
                ids));
        Await.until(() -> registry.operator().kv().get(STARTED).isPresent());
        return application;
    }

    private Client connect(String endpoints) throws IOException {
        return resources.push(
                Client.builder().credentialsFile(credentialsFor(endpoints)).build());
    }

    private void register(String endpoints, String... ids) throws IOException {
        DiscoveryClient discovery = resources.push(DiscoveryClient.of(connect(endpoints)));
        for (String id : ids) {
            discovery.register(request(id, port.getLocalPort())).registered().join();
        }
    }

    private KeyValue stored(String id) {
        return registry.operator()
                .kv()
                .get(Get.key("discovery/orders/instances/" + id))
                .first()
                .orElseThrow();
    }

    /** Takes at least as long as the members need to mark an instance whose connection has ended before. */
    private void awaitMarkOfWitness() throws IOException {
        FaultInjectingProxy proxy = resources.push(FaultInjectingProxy.forServer(cluster.endpoint()));
        String id = "witness" + ++witnesses;
        registerUnattended(id);
        resources.push(attend(proxy.endpoint(), id));
        proxy.shutDownConnections();
        awaitMark(id, "crashed");
    }

    private void awaitMark(String id, String mark) {
        Await.until(
                id + " is marked as " + mark, () -> stored(id).value().toUtf8().contains(mark));
    }

    private static void cut(FaultInjectingProxy proxy) {
        proxy.dropRequests();
        proxy.breakConnections();
    }

    @Test
    void a_killed_process_loses_all_calls_in_one_write_and_can_return_at_once() throws Exception {
        startCluster(1);
        JavaProcess application = startApplication("a,b,c,other");
        SnapshotWaiter.awaitAvailable(view, Set.of("a", "b", "c", "other"));
        registry.operator().kv().put("discovery/orders/overrides/b", "{\"status\":\"up\"}");
        registry.connect()
                .kv()
                .put(Put.of("apps/orders/locks/x", "held").withLease(stored("a").lease()));
        awaitMarkOfWitness();

        // The port closes with its process. Whether the connection then ends with a FIN or a reset is a matter of
        // timing.
        port.close();
        application.kill();

        awaitMark("a", "crashed");
        SnapshotWaiter.awaitAvailable(view, Set.of("other"));
        assertThat(stored("a").modRevision()).isEqualTo(stored("c").modRevision());
        assertThat(registry.operator().kv().get("apps/orders/locks/x")).isPresent();
        register(cluster.endpoint(), "a");
        SnapshotWaiter.awaitAvailable(view, Set.of("a", "other"));
    }

    @Test
    void sigterm_drains_without_a_hook_of_the_application() throws Exception {
        startCluster(1);
        JavaProcess application = startApplication("a");
        SnapshotWaiter.awaitAvailable(view, Set.of("a"));
        Set<String> drained = ConcurrentHashMap.newKeySet();
        resources.push(view.addListener((before, after) -> drained.addAll(after.draining())));

        application.terminate();

        SnapshotWaiter.awaitSnapshot(view, ServiceSnapshot::isEmpty);
        assertThat(drained).containsExactly("a");
    }

    @Test
    void the_loss_of_a_proxy_is_only_a_suspicion_until_a_connection_is_refused() throws Exception {
        startCluster(1);
        FaultInjectingProxy proxy = resources.push(FaultInjectingProxy.forServer(cluster.endpoint()));
        register(proxy.endpoint(), "a", "b", "c");
        register(cluster.endpoint(), "direct");
        SnapshotWaiter.awaitAvailable(view, Set.of("a", "b", "c", "direct"));
        awaitStartedStreams(2);
        awaitMarkOfWitness();

        cut(proxy);
        assertThat(SnapshotWaiter.awaitSnapshot(
                                view, snapshot -> snapshot.available().size() < 4)
                        .available())
                .hasSize(2);
        port.close();
        SnapshotWaiter.awaitAvailable(view, Set.of("direct"));

        proxy.heal();
        SnapshotWaiter.awaitAvailable(view, Set.of("a", "b", "c", "direct"));
    }

    @Test
    void a_client_opens_its_stream_again_after_a_broken_connection() throws Exception {
        startCluster(1);
        FaultInjectingProxy proxy = resources.push(FaultInjectingProxy.forServer(cluster.endpoint()));
        register(proxy.endpoint(), "a");
        awaitStartedStreams(1);

        proxy.breakConnections();

        awaitStartedStreams(2);
    }

    private void awaitStartedStreams(int count) throws IOException {
        URL metrics = URI.create("http://" + cluster.endpoint().replace("http://", "") + "/metrics")
                .toURL();
        Await.until(() -> Resources.readLines(metrics, UTF_8).stream()
                .anyMatch(line -> line.matches("grpc_server_started_total.*Attend.* " + count)));
    }

    @Test
    void a_client_that_moves_to_another_member_or_outlives_its_member_is_not_marked() throws Exception {
        // A mark is not repeated after a change of the leader, so a stall must not cause one.
        startCluster(3, "--election-timeout=4000");
        FaultInjectingProxy first =
                resources.push(FaultInjectingProxy.forServer(cluster.member(0).endpoint()));
        registerUnattended("a");
        resources.push(attend(first.endpoint(), "a"));
        resources.push(attend(cluster.member(2).endpoint(), "a"));
        register(cluster.member(1).endpoint(), "staying");

        cluster.member(1).stop();
        awaitMarkOfWitness();
        first.close();
        awaitMarkOfWitness();
        cluster.member(1).start();

        assertThat(stored("a").version()).isEqualTo(1);
        assertThat(stored("staying").version()).isEqualTo(1);
    }

    @Test
    void the_cache_does_not_revive_an_instance_that_left_while_its_consumer_was_stopped() throws Exception {
        startCluster(1);
        Client client = registry.connect();
        Registration only = resources.push(DiscoveryClient.of(client)).register(request("only", port.getLocalPort()));
        Optional<Path> cache = Optional.of(folder.resolve("cache"));
        try (DiscoveryClient consumer = InternalDiscovery.newClient(client, DiscoveryOptions.defaults(), cache)) {
            SnapshotWaiter.awaitAvailable(consumer.service("orders"), Set.of("only"));
        }
        assertThat(cache.get().resolve("orders.services")).isNotEmptyFile();
        only.close();

        try (DiscoveryClient restarted = InternalDiscovery.newClient(client, DiscoveryOptions.defaults(), cache)) {
            assertThat(restarted.service("orders").ready().join().instances()).isEmpty();
        }
    }

    @Test
    void the_only_instance_keeps_its_calls_in_a_partition_until_it_refuses_a_connection() throws Exception {
        startCluster(1);
        FaultInjectingProxy proxy = resources.push(FaultInjectingProxy.forServer(cluster.endpoint()));
        register(proxy.endpoint(), "only");
        resources.push(proxy::heal);
        SnapshotWaiter.awaitAvailable(view, Set.of("only"));

        proxy.block();
        registry.operator().leases().revoke(stored("only").lease());

        SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.preserved().contains("only"));
        port.close();
        SnapshotWaiter.awaitSnapshot(view, ServiceSnapshot::isEmpty);
    }

    @ParameterizedTest
    @CsvSource({"true, crashed", "false, suspect"})
    void a_reset_connection_is_a_crash_if_the_port_is_closed_too(boolean isPortClosed, String mark) throws Exception {
        startCluster(1);
        FaultInjectingProxy proxy = resources.push(FaultInjectingProxy.forServer(cluster.endpoint()));
        registerUnattended("a");
        resources.push(attend(proxy.endpoint(), "a"));
        if (isPortClosed) {
            port.close();
        }

        proxy.resetConnections();

        awaitMark("a", mark);
        awaitMarkOfWitness();
        assertThat(stored("a").value().toUtf8()).contains(mark);
    }

    @Test
    void a_direct_connection_that_is_shut_down_is_a_crash_even_if_the_port_is_reused() throws Exception {
        startCluster(1);
        FaultInjectingProxy proxy = resources.push(FaultInjectingProxy.forServer(cluster.endpoint()));
        registerUnattended("a");
        resources.push(attend(proxy.endpoint(), "a"));

        proxy.dropRequests();
        proxy.shutDownConnections();

        awaitMark("a", "crashed");
        SnapshotWaiter.awaitAvailable(view, Set.of());
    }

    @Test
    void a_client_that_cancels_its_stream_is_not_marked() throws Exception {
        startCluster(1);
        registerUnattended("a");
        attend(cluster.endpoint(), "a").close();
        awaitMarkOfWitness();
        assertThat(stored("a").version()).isEqualTo(1);
    }

    /** Writes a record that has no stream, and whose marks no registration removes. */
    private void registerUnattended(String id) {
        Client client = registry.connect();
        String record = "{host:'127.0.0.1',ports:{http:%d}}".formatted(port.getLocalPort());
        client.kv()
                .put(Put.of("discovery/orders/instances/" + id, record)
                        .withLease(client.leases().grant(TTL)));
        view.syncAsync().join();
    }

    /** Opens a stream for an instance, and declares its connection to be direct. */
    private RequestStream<AttendRequest> attend(String endpoint, String id) throws IOException {
        CompletableFuture<AttendResponse> response = new CompletableFuture<>();
        StreamListener<AttendResponse> listener = new StreamListener<>() {
            @Override
            public void onMessage(AttendResponse message) {
                response.complete(message);
            }

            @Override
            public void onEnd(Optional<CallFailedException> failure) {
                failure.ifPresent(response::completeExceptionally);
            }
        };
        RequestStream<AttendRequest> stream = connect(endpoint)
                .rpc()
                .channel()
                .open(InstancesGrpc.getAttendMethod(), listener, LeaderRequirement.NOT_REQUIRED);
        stream.send(AttendRequest.newBuilder()
                .setLease(stored(id).lease())
                .setDirect(true)
                .build());
        stream.request(1);
        response.join();
        return stream;
    }

    @Test
    void an_application_caches_its_services_without_being_told_to() throws Exception {
        startCluster(1);
        startApplication("a");
        Await.until(() -> Iterables.any(
                com.google.common.io.Files.fileTraverser()
                        .breadthFirst(folder.resolve("default-cache").toFile()),
                file -> file.getName().equals("orders.services")));
    }
}
