package dev.pharos.discovery.etcdnaming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.SnapshotWaiter;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class EtcdNamingClientTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final String target = "orders-" + UUID.randomUUID();
    private final Client client;
    private final DiscoveryClient discovery;
    private final EtcdNamingClient naming;

    EtcdNamingClientTest(TestServer server) {
        client = Client.connect(server.endpoint());
        discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());
        naming = discovery.etcdNaming();
    }

    @AfterEach
    void stop() {
        discovery.close();
        client.close();
    }

    private String stored(String key) {
        return client.kv().get(key).orElseThrow().value().toUtf8();
    }

    @Test
    void an_endpoint_is_written_in_the_format_of_go_programs_until_it_is_closed() {
        String key = target + "/10.0.0.7:9090";
        try (EtcdNamingRegistration registration = naming.register(target, "10.0.0.7:9090", TTL)) {
            registration.registered().join();
            assertThat(stored(key)).isEqualTo("{\"Op\":0,\"Addr\":\"10.0.0.7:9090\",\"Metadata\":null}");
            client.kv().delete(key);
            client.kv().put("passed over", "");
            SnapshotWaiter.awaitSnapshot(naming.service(target), snapshot -> snapshot.size() == 1);
        }
        assertThat(client.kv().get(key)).isEmpty();
    }

    @Test
    void an_endpoint_of_a_go_program_is_an_instance() {
        client.kv().put(target + "/eu/1", """
                {"Op":0,"Addr":"[::1]:9090","Metadata":{"lang":"go","more":[1]}}""");
        ServiceInstance found = SnapshotWaiter.awaitSnapshot(naming.service(target), snapshot -> snapshot.size() == 1)
                .available()
                .get(0);
        assertThat(found.id()).isEqualTo("eu%2F1");
        assertThat(found.address()).isEqualTo("[::1]:9090");
        assertThat(found.attributes().metadata()).isEqualTo(Map.of("lang", "go", "more", "[1]"));
    }

    @Test
    void malformed_endpoints_are_ignored() {
        client.kv().put(target + "/1", "{}");
        client.kv().put(target + "/2", "10.0.0.7:9090");
        client.kv().put(target + "/3", "{\"Addr\":\"unix:/run/socket\"}");
        client.kv().put(target + "/", "{\"Addr\":\"10.0.0.7:9090\"}");
        client.kv().put(target + "/4", "{\"Addr\":\"host:1\",\"Metadata\":\"a word\"}");
        ServiceSnapshot found = SnapshotWaiter.awaitSnapshot(naming.service(target), snapshot -> snapshot.size() > 0);
        assertThat(found.instances()).extracting(ServiceInstance::id).containsExactly("4");
    }

    @Test
    void an_invalid_target_is_rejected() {
        assertThatThrownBy(() -> naming.service("orders/")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> naming.register("", "host:1", TTL)).isInstanceOf(IllegalArgumentException.class);
    }
}
