package dev.pharos.haproxy.whole;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.haproxy.TestSnapshots;
import dev.pharos.haproxy.rig.RealHaproxy;
import dev.pharos.haproxy.rig.TemplateProcess;
import dev.pharos.haproxy.rig.TestHttpClient;
import dev.pharos.haproxy.rig.TestWebServer;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.resource.ResourceStack;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("long")
final class SickServersTest {
    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private final List<TestWebServer> servers = Stream.of("a", "b", "c")
            .map(TestWebServer::start)
            .map(resources::push)
            .toList();
    private Client client;
    private TemplateProcess process;

    @BeforeEach
    void start(@TempDir Path folder) throws InterruptedException {
        RealHaproxy.program();
        String endpoint =
                resources.push(LocalCluster.start(folder.resolve("server"))).clientUrl();
        client = resources.push(Client.connect(endpoint));
        servers.forEach(server -> put(TestSnapshots.instance("orders", server.name(), server.port())));
        process = resources.push(TemplateProcess.start(folder.resolve("home"), endpoint, "--reload-gap=1h"));
        process.awaitServers("orders", Set.of("a", "b", "c"));
    }

    private void put(ServiceInstance instance) {
        client.kv()
                .put(
                        DiscoveryKeys.defaults().key(instance.service(), KeyType.INSTANCE, instance.id()),
                        DiscoveryJsonCodec.encode(instance).toUtf8());
    }

    private int served() {
        return servers.stream().mapToInt(TestWebServer::served).sum();
    }

    private void sendRequests(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            try (TestHttpClient http = new TestHttpClient(process.port(), "orders")) {
                Throwable unused = catchThrowable(() -> http.get("/"));
            }
        }
    }

    @Test
    void a_failing_server_is_ejected_but_not_all_of_them() throws IOException {
        TestWebServer first = servers.get(0);
        int before = first.served();
        first.setFailing(true);
        sendRequests(100);
        assertThat(first.served() - before).isLessThanOrEqualTo(6);

        before = served();
        servers.forEach(server -> server.setFailing(true));
        sendRequests(100);

        assertThat(served() - before).isEqualTo(100);
    }

    @Test
    void a_crashed_instance_does_not_wait_for_a_postponed_reload() throws InterruptedException {
        int port = servers.get(0).port();

        put(TestSnapshots.instance("successor", "x", port));
        put(Presence.CRASHED.applyTo(TestSnapshots.instance("orders", "a", port)));

        process.awaitLog("orders/a is going DOWN for maintenance");
        assertThat(process.visit("orders")).doesNotContain("a");
    }

    @Test
    void a_canary_does_not_inherit_the_requests_of_an_ejected_server() throws IOException, InterruptedException {
        TestWebServer large = servers.get(0);
        put(TestSnapshots.instance("orders", "a", large.port()).withWeight(10_000));
        process.awaitLog("changed without a reload");
        int before = large.served();

        large.setFailing(true);
        sendRequests(100);

        assertThat(large.served() - before).isGreaterThan(80);
    }

    @Test
    void a_service_whose_instances_have_crashed_stays_unavailable_instead_of_becoming_unknown()
            throws InterruptedException {
        servers.forEach(server ->
                put(Presence.CRASHED.applyTo(TestSnapshots.instance("orders", server.name(), server.port()))));
        Set<String> unavailable = Set.of("HTTP/1.1 503 Service Unavailable");
        process.awaitServers("orders", unavailable);

        client.kv().delete(Delete.prefix("discovery/orders/"));

        process.awaitLog("Server deleted");
        assertThat(process.visit("orders")).isEqualTo(unavailable);
    }

    @Test
    void a_drain_does_not_wait_for_a_postponed_reload() throws InterruptedException {
        int port = servers.get(0).port();
        put(TestSnapshots.instance("needs-a-reload", "x", port));
        put(TestSnapshots.instance("orders", "a", port).withStatus(InstanceStatus.DRAINING));
        process.awaitServers("orders", Set.of("b", "c"));
    }
}
