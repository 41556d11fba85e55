package dev.pharos.discovery.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.LoadGenerator;
import dev.pharos.discovery.SecuredRegistry;
import dev.pharos.discovery.model.InstanceFilters;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.resource.ResourceStack;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class DiscoveryHttpClientTest {
    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private final String service = "orders-" + UUID.randomUUID();
    private final SecuredRegistry registry = resources.push(new SecuredRegistry(cluster.endpoint(), folder, service));
    private final DiscoveryClient discovery =
            resources.push(DiscoveryClient.of(registry.connect(), DiscoveryOptions.defaults()));
    private final DiscoveryHttpClient http = DiscoveryHttpClient.wrap(HttpClient.newHttpClient(), discovery);

    @AutoClose
    private static LocalCluster cluster;

    @TempDir
    private static Path folder;

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws InterruptedException {
        cluster = LocalCluster.start(directory, "--bcrypt-cost=4");
    }

    private TestHttpServer serve(String name) throws IOException {
        return resources.push(new TestHttpServer(name));
    }

    private Registration register(int port, InstanceAttributes attributes) {
        RegistrationRequest registrationRequest = RegistrationRequest.of(service)
                .withHost("127.0.0.1")
                .withPort("http", port)
                .withAttributes(attributes);
        Registration registration = discovery.register(registrationRequest.withDrainTimeout(Duration.ofMinutes(1)));
        registration.registered().join();
        discovery.service(service).syncAsync().join();
        return resources.push(registration);
    }

    private Registration register(TestHttpServer server) {
        return register(server.port(), InstanceAttributes.EMPTY);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + service + path));
    }

    private HttpRequest post() {
        return request("/").POST(BodyPublishers.ofString("one more")).build();
    }

    private static String body(HttpClient over, HttpRequest request) throws IOException, InterruptedException {
        return over.send(request, BodyHandlers.ofString()).body();
    }

    @Test
    void the_host_is_the_name_of_a_service() throws Exception {
        register(serve("one"));
        HttpResponse<String> answer =
                http.send(request("/open%20ones?page=2&of=3").build(), BodyHandlers.ofString());
        assertThat(answer.body()).isEqualTo("one GET /open%20ones?page=2&of=3");
        assertThat(body(http, post())).isEqualTo("one POST /");
    }

    @Test
    void no_request_fails_while_instances_start_and_stop() throws Exception {
        TestHttpServer first = serve("first");
        Registration firstRegistration = register(first);
        HttpClient retrying = http.withIdempotentRetries();
        try (LoadGenerator generator =
                new LoadGenerator(() -> body(retrying, request("/").build()))) {
            generator.awaitAnswerFrom("first GET /");
            TestHttpServer second = serve("second");
            Registration secondRegistration = register(second);
            firstRegistration.close();
            first.shutdown();
            generator.awaitAnswerFrom("second GET /");
            register(serve("third"));
            secondRegistration.close();
            second.shutdown();
            generator.awaitAnswerFrom("third GET /");
            generator.requireNoFailure();
        }
    }

    @Test
    void after_a_refused_connection_a_request_goes_to_another_instance() throws Exception {
        TestHttpServer gone = serve("gone");
        register(gone);
        register(serve("there"));
        gone.shutdown();
        for (int i = 0; i < 20; i++) {
            assertThat(body(http, post())).isEqualTo("there POST /");
        }
    }

    @Test
    void idempotent_requests_are_retried_if_enabled() throws Exception {
        try (DisconnectingServer broken = new DisconnectingServer()) {
            register(broken.port(), InstanceAttributes.EMPTY);
            assertThatThrownBy(() -> body(http.withIdempotentRetries(), post())).isInstanceOf(IOException.class);
            assertThat(broken.requests()).isEqualTo(1);
            register(serve("there"));
            HttpClient retrying = http.withIdempotentRetries();
            for (int i = 0; i < 20; i++) {
                assertThat(body(retrying, request("/").DELETE().build())).isEqualTo("there DELETE /");
            }
        }
    }

    @Test
    void a_filter_selects_instances() throws Exception {
        register(serve("old").port(), InstanceAttributes.EMPTY.withVersion("1"));
        register(serve("new").port(), InstanceAttributes.EMPTY.withVersion("2"));
        HttpClient filtered = http.withFilter(InstanceFilters.version("2"));
        for (int i = 0; i < 20; i++) {
            assertThat(body(filtered, post())).isEqualTo("new POST /");
        }
    }

    @Test
    void a_request_ends_after_a_timeout_or_a_cancellation() throws Exception {
        TestHttpServer slow = serve("slow");
        register(slow);
        HttpRequest request = request(TestHttpServer.BLOCKING_PATH).build();
        CompletableFuture<HttpResponse<String>> answer = http.sendAsync(request, BodyHandlers.ofString());
        slow.awaitBlockedRequest();
        answer.cancel(true);
        assertThat(answer).isCancelled();
        HttpRequest withTimeout = request(TestHttpServer.BLOCKING_PATH)
                .timeout(Duration.ofMillis(300))
                .build();
        assertThatThrownBy(() -> body(http.withIdempotentRetries(), withTimeout))
                .isInstanceOf(HttpTimeoutException.class);
    }

    @Test
    void a_request_to_an_unknown_service_fails() {
        assertThatThrownBy(() -> body(http, post()))
                .isInstanceOf(ConnectException.class)
                .hasMessageContaining("no instance of " + service);
    }

    @Test
    void a_url_with_a_port_is_rejected() {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://orders:80/")).build();
        assertThatThrownBy(() -> body(http, request)).isInstanceOf(IllegalArgumentException.class);
    }
}
