package dev.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.RuntimeVersion;
import com.sun.net.httpserver.HttpServer;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.InternalDiscovery;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.model.DiscoveryException;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.spring.internal.connection.PharosStartupException;
import dev.pharos.spring.internal.discovery.PharosDiscoveryClient;
import dev.pharos.spring.internal.discovery.PharosReactiveDiscoveryClient;
import dev.pharos.spring.internal.registration.PharosAutoRegistration;
import dev.pharos.spring.internal.registration.PharosRegistration;
import dev.pharos.spring.internal.registration.PharosServiceRegistry;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class DiscoveryTest extends ApplicationFixture {
    private static final String PORT = "pharos.discovery.port=8080";

    private final List<AutoCloseable> resources = new ArrayList<>();
    private DiscoveryClient discovery;

    static class NoBeans {}

    @EnableAutoConfiguration
    @RestController
    static class Web {
        @GetMapping("/hello")
        String hello() {
            return "orders";
        }

        @Bean
        @LoadBalanced
        RestClient.Builder restClient() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder webClient() {
            return WebClient.builder();
        }
    }

    /** Stops first of all beans, because it has the highest phase and depends on the registration. */
    static class EarlyServer implements SmartLifecycle {
        private volatile boolean isRunning;

        EarlyServer(PharosAutoRegistration unused) {}

        @Override
        public void start() {
            isRunning = true;
        }

        @Override
        public void stop() {
            isRunning = false;
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }
    }

    @EnableAutoConfiguration
    static class Grpc {
        @Bean
        BindableService ownService() {
            return () -> ServerServiceDefinition.builder("orders.Orders").build();
        }
    }

    @BeforeEach
    void openDiscovery() {
        discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());
    }

    @AfterEach
    void closeResources() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
        discovery.close();
    }

    private List<ServiceInstance> orders() {
        try (ServiceCatalog current = InternalDiscovery.catalog(discovery)) {
            current.ready().join();
            return List.copyOf(current.snapshot("orders").instances());
        }
    }

    /** Registers an instance of stock that answers with its name. */
    private Registration stock(String name, int code, int weight) throws IOException, InterruptedException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Name", name);
            exchange.sendResponseHeaders(code, -1);
            exchange.close();
        });
        server.start();
        Registration registration = discovery.register(RegistrationRequest.of("stock")
                .withId(name)
                .withHost("127.0.0.1")
                .withWeight(weight)
                .withPort("http", server.getAddress().getPort()));
        resources.add(registration);
        resources.add(() -> server.stop(0));
        registration.awaitRegistered(Duration.ofMinutes(1));
        return registration;
    }

    private static List<String> callStock(RestClient http, int times) {
        return Stream.generate(() -> http.get()
                        .uri("http://stock/")
                        .exchange((request, response) -> response.getHeaders().getFirst("Name")))
                .limit(times)
                .toList();
    }

    @Test
    void calls_go_by_name_by_weight_and_around_failing_and_drained_instances(CapturedOutput output) throws Exception {
        grant(Grant.CALLS, "stock");
        ApplicationContext application = startWeb(Web.class);
        RestClient http = application.getBean(RestClient.Builder.class).build();
        WebClient reactive = application.getBean(WebClient.Builder.class).build();
        assertThat(http.get().uri("http://orders/hello").retrieve().body(String.class))
                .isEqualTo("orders");
        assertThat(reactive.get()
                        .uri("http://orders/hello")
                        .retrieve()
                        .bodyToMono(String.class)
                        .block())
                .isEqualTo("orders");
        assertThatThrownBy(() -> callStock(http, 1)).hasMessageContaining("No instances available");
        await().until(() -> output.getAll().contains("Cannot call stock: "));

        Registration heavy = stock("heavy", 200, 1000);
        stock("light", 200, 10);
        stock("broken", 503, 1000);
        await().until(() -> application
                        .getBean(PharosDiscoveryClient.class)
                        .getInstances("stock")
                        .size()
                == 3);
        List<String> answers = callStock(http, 100);
        // Round robin would give each a third.
        assertThat(answers).doesNotContain("broken");
        assertThat(Collections.frequency(answers, "heavy")).isGreaterThan(70);

        heavy.close();
        assertThat(callStock(http, 20)).doesNotContain("heavy");
    }

    @Test
    @Tag("long")
    void a_suspect_is_the_last_resort_unless_a_filter_might_have_excluded_it() throws Exception {
        grant(Grant.CALLS, "stock");
        Registration registration = stock("suspect", 200, 100);
        String key = "discovery/stock/instances/suspect";
        ServiceInstance suspect = Presence.SUSPECT.applyTo(DiscoveryJsonCodec.decodeInstance(
                "stock",
                "suspect",
                client.kv().get(Get.key(key)).first().orElseThrow().value()));
        registration.close();
        stock("broken", 503, 100);
        client.kv()
                .put(Put.of(
                        key,
                        DiscoveryJsonCodec.encode(
                                suspect.withAttributes(suspect.attributes().with("hint", "canary")))));
        RestClient http = startWeb(Web.class).getBean(RestClient.Builder.class).build();
        assertThat(callStock(http, 3)).containsOnly("broken");

        client.kv().put(Put.of(key, DiscoveryJsonCodec.encode(suspect)));
        await().until(() -> callStock(http, 1).contains("suspect"));
    }

    @Test
    @Tag("long")
    void the_web_server_outlives_the_wait_for_a_slow_consumer() throws Exception {
        ConfigurableApplicationContext application = startWeb(Web.class, "pharos.discovery.drain-timeout=1m");
        String url = "http://" + orders().get(0).address() + "/hello";
        String slowConsumer = DiscoveryKeys.defaults().consumerAckPrefix("orders") + "shop/slow";
        client.kv().put(slowConsumer, "0");

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(application::close);
        await().until(() -> orders().get(0).status() == InstanceStatus.DRAINING);
        assertThat(RestClient.create().get().uri(url).retrieve().body(String.class))
                .isEqualTo("orders");
        assertThat(stopped).isNotDone();

        client.kv().delete(slowConsumer);
        stopped.get();
        assertThat(orders()).isEmpty();
    }

    @Test
    @Tag("long")
    void the_actuator_shows_the_state_and_an_outage_does_not_take_the_application_down() throws Exception {
        ApplicationContext application = startWeb(
                Web.class,
                "management.server.port=0",
                "management.server.address=127.0.0.1",
                "management.endpoints.web.exposure.include=*",
                "management.endpoint.health.show-details=always",
                "management.health.pharos.timeout=2s",
                "management.health.diskspace.enabled=false",
                "pharos.discovery.health-check-path=/actuator/health",
                "pharos.discovery.health-check-interval=100ms");
        await().until(() -> orders().get(0).isAvailable());
        RestClient actuator = RestClient.create("http://" + orders().get(0).address("management") + "/actuator/");
        Function<String, String> get =
                path -> actuator.get().uri(path).retrieve().body(String.class);
        assertThat(application.getBean(PharosDiscoveryClient.class).getInstances("orders"))
                .hasSize(1);

        await().untilAsserted(() -> assertThat(get.apply("health/pharos")).contains("\"status\":\"UP\""));
        assertThat(get.apply("pharos")).contains("\"state\":\"REGISTERED\"", "\"services\":{\"orders\"");
        assertThat(get.apply("metrics")).contains("pharos.client.", "pharos.discovery.");
        assertThat(get.apply("serviceregistry")).contains("UP");

        cluster.member(0).stop();
        assertThat(get.apply("health")).contains("UNKNOWN", cluster.endpoint()).doesNotContain("DOWN");
        cluster.member(0).start();
    }

    @Test
    void the_properties_describe_the_instance() {
        grant(Grant.REGISTERS, "billing");
        grant(Grant.CALLS, "billing");
        ApplicationContext application = start(
                NoBeans.class,
                PORT,
                "pharos.discovery.service-name=billing",
                "pharos.discovery.instance-id=one",
                "pharos.discovery.hostname=billing.example",
                "pharos.discovery.ip-address=::1",
                "pharos.discovery.prefer-ip-address=true",
                "pharos.discovery.management-port=8081",
                "pharos.discovery.instance-zone=a",
                "pharos.discovery.weight=7",
                "pharos.discovery.ports.grpc=9090",
                "pharos.discovery.tags=blue,fast",
                "pharos.discovery.metadata.hint=x",
                "server.ssl.bundle=web");

        assertThat(application
                        .getBean(PharosReactiveDiscoveryClient.class)
                        .getInstances("billing")
                        .collectList()
                        .block())
                .singleElement()
                .satisfies(instance -> {
                    assertThat(instance).hasToString("billing/one at https://[::1]:8080");
                    assertThat(instance.getMetadata())
                            .contains(
                                    entry("zone", "a"),
                                    entry("weight", "7"),
                                    entry("tags", "blue,fast"),
                                    entry("hint", "x"),
                                    entry("grpc.port", "9090"),
                                    entry("management.port", "8081"));
                });
    }

    @Test
    void readiness_and_the_operator_both_take_an_instance_out() {
        ApplicationContext application = start(NoBeans.class, PORT);
        PharosServiceRegistry registry = application.getBean(PharosServiceRegistry.class);
        PharosRegistration instance = application.getBean(PharosRegistration.class);

        AvailabilityChangeEvent.publish(application, ReadinessState.REFUSING_TRAFFIC);
        await().until(() -> orders().get(0).status() == InstanceStatus.FAILING);
        registry.setStatus(instance, "out_of_service");
        AvailabilityChangeEvent.publish(application, ReadinessState.ACCEPTING_TRAFFIC);
        assertThat(registry.<String>getStatus(instance)).isEqualTo("OUT_OF_SERVICE");
        registry.setStatus(instance, "UP");
        await().until(() -> orders().get(0).isAvailable());
        assertThatThrownBy(() -> registry.setStatus(instance, "fine")).hasMessageContaining("use OUT_OF_SERVICE");
    }

    @Test
    @Tag("long")
    void an_application_starts_during_an_outage_unless_it_fails_fast() throws InterruptedException {
        cluster.member(0).stop();
        String timeout = "pharos.discovery.timeout=100ms";

        assertThatThrownBy(() -> start(NoBeans.class, PORT, timeout, "pharos.discovery.fail-fast=true"))
                .isInstanceOf(PharosStartupException.class);
        PharosDiscoveryClient lookup = start(NoBeans.class, PORT, timeout).getBean(PharosDiscoveryClient.class);
        assertThatThrownBy(() -> lookup.getInstances("orders")).isInstanceOf(DiscoveryException.class);

        cluster.member(0).start();
        await().ignoreExceptions().until(() -> lookup.getInstances("orders").size() == 1);
    }

    @Test
    @Tag("long")
    void a_gateway_hears_of_new_services() throws Exception {
        grant(Grant.CALLS, ApplicationRole.ALL_SERVICES, "stock");
        ConfigurableApplicationContext application = start(NoBeans.class, PORT, "pharos.discovery.register=false");
        PharosDiscoveryClient lookup = application.getBean(PharosDiscoveryClient.class);
        BlockingQueue<List<String>> routes = new LinkedBlockingQueue<>();
        application.addApplicationListener(event -> {
            if (event instanceof HeartbeatEvent) {
                routes.add(lookup.getServices().stream()
                        .filter(name -> !lookup.getInstances(name).isEmpty())
                        .toList());
            }
        });
        assertThat(lookup.getServices()).isEmpty();

        // The watch of the service and that of all services race.
        for (int i = 0; i < 20; i++) {
            Registration stock = stock("one", 200, 1);
            await().until(() -> routes.contains(List.of("stock")));
            stock.close();
            await().until(() -> lookup.getServices().isEmpty()
                    && lookup.getInstances("stock").isEmpty());
            routes.clear();
        }
    }

    @Test
    @Tag("long")
    void the_application_may_run_its_own_grpc_server_with_the_libraries_of_spring_boot() {
        grant(Grant.REGISTERS, "orders-grpc");
        grant(Grant.CALLS, "orders-grpc");
        ApplicationContext application =
                startWeb(Grpc.class, "spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0");
        int port = application.getBean(GrpcServerLifecycle.class).getPort();
        application
                .getBean(PharosServiceRegistry.class)
                .register(PharosRegistration.of(RegistrationRequest.of("orders-grpc")
                        .withHost("127.0.0.1")
                        .withPort("grpc", port)));
        PharosDiscoveryClient lookup = application.getBean(PharosDiscoveryClient.class);
        await().until(() -> lookup.getInstances("orders-grpc").size() == 1);

        ManagedChannel channel = ManagedChannelBuilder.forAddress(
                        "127.0.0.1", lookup.getInstances("orders-grpc").get(0).getPort())
                .usePlaintext()
                .build();
        resources.add(channel::shutdownNow);
        assertThat(HealthGrpc.newBlockingStub(channel)
                        .check(HealthCheckRequest.getDefaultInstance())
                        .getStatus())
                .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
        // Pharos itself is compiled with Protobuf 3.
        assertThat(RuntimeVersion.MAJOR).isEqualTo(4);
    }

    @Test
    void an_application_that_nobody_calls_stops_without_waiting() {
        start(NoBeans.class, PORT, "pharos.discovery.drain-timeout=1h").close();

        assertThat(orders()).isEmpty();
    }

    @Test
    void all_instances_drain_at_once_and_before_any_server_stops() throws Exception {
        ConfigurableApplicationContext application =
                start(EarlyServer.class, PORT, "pharos.discovery.drain-timeout=1h");
        application
                .getBean(PharosServiceRegistry.class)
                .register(PharosRegistration.of(RegistrationRequest.of("orders")
                        .withHost("127.0.0.1")
                        .withPort("grpc", 9090)
                        .withDrainTimeout(Duration.ofHours(1))));
        await().until(() -> orders().size() == 2);
        EarlyServer server = application.getBean(EarlyServer.class);
        String slowConsumer = DiscoveryKeys.defaults().consumerAckPrefix("orders") + "shop/slow";
        client.kv().put(slowConsumer, "0");

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(application::close);
        try {
            await().until(() -> orders().stream().allMatch(instance -> instance.status() == InstanceStatus.DRAINING));
            assertThat(orders()).hasSize(2);
            assertThat(server.isRunning()).isTrue();
        } finally {
            client.kv().delete(slowConsumer);
        }
        stopped.get();
    }

    @Test
    void a_stop_drains_further_instances_too_and_a_restart_registers_again() {
        ConfigurableApplicationContext application = start(NoBeans.class, PORT);
        PharosServiceRegistry registry = application.getBean(PharosServiceRegistry.class);
        registry.register(PharosRegistration.of(
                RegistrationRequest.of("orders").withHost("127.0.0.1").withPort("grpc", 9090)));
        await().until(() -> orders().size() == 2);

        application.stop();
        assertThat(orders()).isEmpty();
        application.start();
        await().until(() -> orders().size() == 1);
    }
}
