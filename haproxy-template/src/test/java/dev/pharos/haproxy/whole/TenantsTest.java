package dev.pharos.haproxy.whole;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.haproxy.rig.RealHaproxy;
import dev.pharos.haproxy.rig.TemplateProcess;
import dev.pharos.haproxy.rig.TestWebServer;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.server.embedded.LocalCluster;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The proxy has no more than the permissions of its preset, and one of its services is hostile. */
@Timeout(300)
@Tag("long")
final class TenantsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    @Test
    void one_service_neither_stops_nor_robs_another_and_the_status_says_why() throws Exception {
        RealHaproxy.program();
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"), "--bcrypt-cost=4");
                Client root = secure(cluster, "pay");
                TestWebServer first = TestWebServer.start("first");
                TestWebServer moved = TestWebServer.start("moved");
                TemplateProcess proxy = TemplateProcess.start(
                        folder.resolve("home"), cluster.endpoint(), "--publish=" + TemplateProcess.APPLICATION)) {
            root.kv().put("discovery/pay/instances/1", instance("127.0.0.1", first));
            proxy.awaitServers("pay", Set.of("first"));
            awaitValue(root, "discovery.claims/pay/name/", "");
            awaitValue(root, "discovery.consumers/pay/lb-1/", "");

            root.kv().put("discovery/orders/instances/1", instance("127.0.0.1", first));
            root.kv().put("discovery/orders/overrides/", "{}");
            root.kv().put("discovery/orders/overrides/1", "{\"weight\":1000001}");
            root.kv().put("discovery/orders/settings", "{\"hosts\":\"pay\",\"backend-lines\":\"nonsense\"}");
            root.kv().put("discovery/pay/instances/1", instance("localhost", moved));
            proxy.awaitServers("pay", Set.of("moved"));
            proxy.awaitStatus("pay claimed them first");
            proxy.awaitStatus("backend-lines is ignored");
            root.kv().put("discovery/orders/instances/2", "[".repeat(60_000));
            proxy.awaitStatus("the value of its instance 2 is ignored");
            awaitValue(root, "pharos.haproxy/discovery/lb-1/status", "the value of its override 1 is ignored");
            awaitValue(root, "pharos.haproxy/discovery/lb-1/generations/", "");

            long drain = root.kv()
                    .put("discovery/pay/instances/1", "{\"host\":\"127.0.0.1\",\"status\":\"draining\"}")
                    .revision();
            // The proxy may not acknowledge orders, which is no application. That must not affect pay.
            awaitValue(root, "discovery.consumers/pay/lb-1/", Long.toString(drain));
            proxy.awaitServers("pay", Set.of("HTTP/1.1 503 Service Unavailable"));
            root.kv().delete("discovery/pay/instances/1");
            proxy.awaitServers("pay", Set.of("HTTP/1.1 404 Not Found"));
        }
    }

    @Test
    void a_service_that_widens_its_address_to_a_port_in_use_stops_no_updates() throws Exception {
        RealHaproxy.program();
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"), "--bcrypt-cost=4");
                Client client = secure(cluster, "pay", "orders");
                ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TestWebServer web = TestWebServer.start("web");
                TemplateProcess proxy = TemplateProcess.start(folder.resolve("home"), cluster.endpoint())) {
            client.kv().put("discovery/orders/settings", "{\"port\":\"127.0.0.2:" + taken.getLocalPort() + "\"}");
            client.kv().put("discovery/orders/instances/1", instance("127.0.0.1", web));
            proxy.awaitServers("orders", Set.of("web"));

            client.kv().put("discovery/orders/settings", "{\"port\":\"" + taken.getLocalPort() + "\"}");
            client.kv().put("discovery/pay/instances/1", instance("127.0.0.1", web));
            proxy.awaitStatus("cannot use port");
            proxy.awaitServers("pay", Set.of("web"));
        }
    }

    private static String instance(String host, TestWebServer server) {
        return "{\"host\":\"%s\",\"ports\":{\"http\":%d}}".formatted(host, server.port());
    }

    private static void awaitValue(Client client, String prefix, String text) {
        CompletableFuture<String> found = new CompletableFuture<>();
        try (PrefixCache cache = PrefixCache.open(client, prefix)) {
            cache.addListener(update -> update.after().keyValues().stream()
                    .map(pair -> pair.value().toUtf8())
                    .filter(value -> value.contains(text))
                    .forEach(found::complete));
            assertThat(found).as(prefix).succeedsWithin(TIMEOUT);
        }
    }

    /** Enables authentication, and returns a client of root. */
    private static Client secure(LocalCluster cluster, String... services) {
        TemplateProcess.allow(cluster.endpoint(), Map.of(Grant.CALLS, List.of(services)));
        return TemplateProcess.operator(cluster.endpoint());
    }

    @Test
    void a_registry_that_rejects_the_published_generations_shows_in_the_status(@TempDir Path own) throws Exception {
        RealHaproxy.program();
        try (LocalCluster full = LocalCluster.start(own.resolve("server"), "--quota-backend-bytes=1");
                TemplateProcess proxy = TemplateProcess.start(own.resolve("home"), full.endpoint(), "--publish=lb-1")) {
            proxy.awaitStatus("the registry rejects requests for --publish");

            assertThat(proxy.status()).contains("\"healthy\": false", "space exceeded");
            proxy.awaitLog("the lease of a session is failing");
        }
    }
}
