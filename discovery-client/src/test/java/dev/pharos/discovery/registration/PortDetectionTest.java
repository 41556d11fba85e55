package dev.pharos.discovery.registration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.SnapshotWaiter;
import dev.pharos.discovery.http.DiscoveryHttpClient;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testservers.JavaProcess;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A service that is registered without a port can be called. */
@Timeout(180)
@Tag("long")
final class PortDetectionTest {
    private static final int OK = 200;

    @TempDir
    private Path folder;

    private LocalCluster cluster;
    private Client client;
    private DiscoveryClient discovery;

    @BeforeEach
    void start() throws InterruptedException {
        cluster = LocalCluster.start(folder.resolve("server"));
        client = Client.connect(cluster.endpoint());
        discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());
    }

    @AfterEach
    void stop() {
        discovery.close();
        client.close();
        cluster.close();
    }

    /** @param before number of servers that are started before the program registers; {@code after}: after it */
    private JavaProcess startProgram(int before, int after) {
        return JavaProcess.start(
                HttpServerProgram.class,
                folder.resolve("program.log"),
                "orders",
                cluster.endpoint(),
                Integer.toString(before),
                Integer.toString(after));
    }

    private int call() throws IOException, InterruptedException {
        HttpClient http = DiscoveryHttpClient.wrap(HttpClient.newHttpClient(), discovery);
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://orders/")).build();
        return http.send(request, BodyHandlers.discarding()).statusCode();
    }

    @Test
    void a_listening_program_can_be_called() throws IOException, InterruptedException {
        try (JavaProcess program = startProgram(1, 0)) {
            ServiceSnapshot snapshot =
                    SnapshotWaiter.awaitSnapshot(discovery.service("orders"), current -> current.size() == 1);
            ServiceInstance instance = snapshot.instances().iterator().next();
            assertThat(instance.id()).isEqualTo(instance.address());
            assertThat(call()).isEqualTo(OK);
            assertThat(program.isAlive()).isTrue();
        }
    }

    @Test
    void a_program_can_be_called_as_soon_as_it_listens() throws IOException, InterruptedException {
        try (JavaProcess program = startProgram(0, 1)) {
            SnapshotWaiter.awaitSnapshot(
                    discovery.service("orders"), current -> current.available().size() == 1);
            assertThat(call()).isEqualTo(OK);
            assertThat(program.isAlive()).isTrue();
        }
    }

    @Test
    void a_program_with_several_ports_gets_no_calls_and_says_why() {
        try (JavaProcess program = startProgram(2, 0)) {
            SnapshotWaiter.awaitSnapshot(discovery.service("orders"), current -> current.size() == 1);
            assertThatThrownBy(this::call)
                    .isInstanceOf(ConnectException.class)
                    .hasMessageContaining("1 without a port")
                    .hasMessageContaining("several ports")
                    .hasMessageContaining("register(\"orders\", PORT, ttl)");
            assertThat(program.isAlive()).isTrue();
        }
    }
}
