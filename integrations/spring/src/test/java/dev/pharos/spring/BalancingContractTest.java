package dev.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.http.HttpMethod.GET;
import static org.springframework.http.HttpMethod.POST;

import com.google.protobuf.StringValue;
import dev.pharos.client.Client;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.grpc.GrpcDiscovery;
import dev.pharos.discovery.http.DiscoveryHttpClient;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.TestApplications;
import feign.Request;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.reactor.netty.NettyReactiveWebServerFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpEntity;
import org.springframework.http.HttpMethod;
import org.springframework.http.ResponseEntity;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** The rules of the load balancer, checked with default settings through every way of calling a service. */
// Applications still use RestTemplate.
@SuppressWarnings("removal")
@Tag("long")
@Timeout(120)
@ParameterizedClass
@EnumSource(BalancingContractTest.Adapter.class)
class BalancingContractTest {
    private static final String FAILED = "failed";
    private static final String BODY = "order";
    private static final int CALLS = 40;

    private static final List<String> SERVICES =
            IntStream.range(0, 60).mapToObj(i -> "service" + i).toList();
    private static final Iterator<String> UNUSED_SERVICES = SERVICES.iterator();

    @AutoClose
    private static final ResourceStack SHARED = new ResourceStack();

    /** Short only while an instance hangs, so that no other call fails on a busy machine. */
    private static volatile Duration timeout = Await.TIMEOUT;

    private static Client operator;
    private static ConfigurableApplicationContext application;

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private final String service = UNUSED_SERVICES.next();
    private final Caller caller;

    enum Adapter {
        JDK,
        GRPC,
        REST_CLIENT,
        REST_TEMPLATE,
        WEB_CLIENT,
        FEIGN,
        GATEWAY
    }

    /** Returns the name of the instance that has responded, and throws if the call fails. */
    private interface Caller {
        String call(HttpMethod method) throws Exception;
    }

    interface FeignApi {
        @GetMapping("/")
        ResponseEntity<Void> get(Request.Options options);

        @PostMapping("/")
        ResponseEntity<Void> post(String body, Request.Options options);
    }

    @EnableAutoConfiguration
    static class Clients {
        private static ClientHttpRequestFactory withCurrentTimeout(
                ClientHttpRequestFactory factory, Consumer<Duration> setTimeout) {
            return (uri, method) -> {
                setTimeout.accept(timeout);
                return factory.createRequest(uri, method);
            };
        }

        @Bean
        @LoadBalanced
        RestClient.Builder restClient() {
            JdkClientHttpRequestFactory factory = new JdkClientHttpRequestFactory(followingRedirects());
            return RestClient.builder().requestFactory(withCurrentTimeout(factory, factory::setReadTimeout));
        }

        @Bean
        @LoadBalanced
        RestTemplate restTemplate() {
            SimpleClientHttpRequestFactory factory = new SimpleClientHttpRequestFactory();
            return new RestTemplate(withCurrentTimeout(factory, factory::setReadTimeout));
        }

        @Bean
        @LoadBalanced
        WebClient.Builder webClient() {
            return WebClient.builder();
        }

        @Bean
        RouteLocator routes(RouteLocatorBuilder builder) {
            RouteLocatorBuilder.Builder routes = builder.routes();
            SERVICES.forEach(
                    name -> routes.route(route -> route.path("/" + name).uri("lb://" + name)));
            return routes.build();
        }

        @Bean
        NettyReactiveWebServerFactory server() {
            return new NettyReactiveWebServerFactory();
        }
    }

    BalancingContractTest(Adapter adapter) {
        String url = "http://" + service + "/";

        this.caller = switch (adapter) {
            case JDK -> jdk(DiscoveryHttpClient.wrap(followingRedirects(), discovery()), url);
            case GRPC -> grpc();
            case REST_CLIENT ->
                method -> {
                    RestClient.RequestBodySpec request = application
                            .getBean(RestClient.Builder.class)
                            .clone()
                            .requestInterceptor(BalancingContractTest::addToken)
                            .build()
                            .method(method)
                            .uri(url);
                    return nameIn((method.equals(POST) ? request.body(BODY) : request)
                            .retrieve()
                            .toBodilessEntity());
                };
            case REST_TEMPLATE ->
                method -> nameIn(application
                        .getBean(RestTemplate.class)
                        .exchange(url, method, method.equals(POST) ? new HttpEntity<>(BODY) : null, Void.class));
            case WEB_CLIENT ->
                method -> {
                    WebClient.RequestBodySpec request = application
                            .getBean(WebClient.Builder.class)
                            .build()
                            .method(method)
                            .uri(url);
                    return nameIn((method.equals(POST) ? request.bodyValue(BODY) : request)
                            .retrieve()
                            .toBodilessEntity()
                            .block(timeout));
                };
            case FEIGN -> {
                FeignApi api = new FeignClientBuilder(application)
                        .forType(FeignApi.class, service)
                        .build();
                yield method -> {
                    Request.Options options = new Request.Options(timeout, timeout, true);
                    return nameIn(method.equals(POST) ? api.post(BODY, options) : api.get(options));
                };
            }
            case GATEWAY ->
                jdk(
                        followingRedirects(),
                        "http://127.0.0.1:" + application.getEnvironment().getProperty("local.server.port") + "/"
                                + service);
        };
    }

    @BeforeAll
    static void startApplication(@TempDir Path directory) throws InterruptedException {
        String endpoint = SHARED.push(LocalCluster.start(directory.resolve("data"), "--bcrypt-cost=4"))
                .endpoint();
        SHARED.push(TestApplications.secure(endpoint)).add("shop", Preset.SERVICE, Map.of(Grant.CALLS, SERVICES));
        operator = SHARED.push(Client.builder()
                .credentialsFile(TestApplications.credentials(directory, TestApplications.ROOT, endpoint))
                .build());
        application = SHARED.push(new SpringApplicationBuilder(Clients.class)
                .web(WebApplicationType.REACTIVE)
                .registerShutdownHook(false)
                .run(
                        "--spring.application.name=shop",
                        "--spring.main.web-application-type=reactive",
                        "--spring.cloud.gateway.server.webflux.enabled=true",
                        "--logging.level.root=off",
                        "--pharos.credentials=" + TestApplications.credentials(directory, "shop", endpoint)));
    }

    @AfterEach
    void resetTimeout() {
        timeout = Await.TIMEOUT;
    }

    private static DiscoveryClient discovery() {
        return application.getBean(DiscoveryClient.class);
    }

    private static HttpClient followingRedirects() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NORMAL)
                .build();
    }

    private static ClientHttpResponse addToken(
            org.springframework.http.HttpRequest request, byte[] body, ClientHttpRequestExecution next)
            throws IOException {
        request.getHeaders().add("Token", "secret");
        assertThat(request.getHeaders().get("Token")).hasSize(1);
        return next.execute(request, body);
    }

    private static String nameIn(ResponseEntity<?> response) {
        return String.join(",", response.getHeaders().get("Name"));
    }

    private static Caller jdk(HttpClient client, String url) {
        return method -> {
            HttpResponse<Void> response = client.send(
                    HttpRequest.newBuilder(URI.create(url))
                            .timeout(timeout)
                            .method(
                                    method.name(),
                                    method.equals(POST) ? BodyPublishers.ofString(BODY) : BodyPublishers.noBody())
                            .build(),
                    BodyHandlers.discarding());
            return response.statusCode() == 200
                    ? String.join(",", response.headers().allValues("Name"))
                    : FAILED;
        };
    }

    private Caller grpc() {
        ManagedChannel channel =
                GrpcDiscovery.channel(discovery(), service).usePlaintext().build();
        resources.push(channel::shutdownNow);
        return method -> ClientCalls.blockingUnaryCall(
                        channel,
                        TestBackend.grpcMethod(method.name()),
                        CallOptions.DEFAULT.withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS),
                        StringValue.of(BODY))
                .getValue();
    }

    private String call(HttpMethod method) {
        try {
            return caller.call(method);
        } catch (Exception failure) {
            return FAILED;
        }
    }

    private List<String> calls(HttpMethod method) {
        return Stream.generate(() -> call(method)).limit(CALLS).toList();
    }

    private void put(String key, String value) {
        operator.kv().put("discovery/" + service + "/" + key, value);
        discovery().service(service).syncAsync().join();
    }

    private TestBackend add(String name) throws IOException {
        TestBackend backend = resources.push(new TestBackend(name));
        put("instances/" + name, backend.record());
        Await.until(() -> call(GET).equals(name));
        Await.until(() -> call(POST).equals(name));
        return backend;
    }

    /** A new instance on a busy machine may really be slow, and is then avoided for a while. */
    private void awaitEvenShares(HttpMethod method) {
        Await.until(() -> Set.copyOf(calls(method).subList(CALLS - 4, CALLS)).size() == 2);
    }

    @Test
    void a_request_that_was_never_sent_finds_the_only_live_instance() throws IOException {
        add("live");
        for (int i = 0; i < 8; i++) {
            // A socket that does not listen keeps other processes from taking the port.
            Socket dead = resources.push(new Socket());
            dead.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            put("instances/dead" + i, "{host:'127.0.0.1',ports:{http:%d,grpc:%<d}}".formatted(dead.getLocalPort()));
        }

        assertThat(calls(POST)).containsOnly("live");
    }

    @Test
    void a_failed_get_is_repeated_elsewhere_and_its_instance_is_avoided() throws IOException {
        add("well");
        TestBackend failing = add("failing");
        awaitEvenShares(GET);
        failing.behavior = 500;
        failing.requests.set(0);

        assertThat(calls(GET)).containsOnly("well");
        assertThat(failing.requests).hasValueLessThanOrEqualTo(6);
    }

    @Test
    void a_post_is_never_processed_twice_and_an_invalid_get_is_not_repeated() throws IOException {
        List<TestBackend> backends = List.of(add("a"), add("b"));
        for (int behavior : new int[] {404, 503, TestBackend.DISCONNECTS, 303}) {
            for (TestBackend backend : backends) {
                backend.behavior = behavior;
                backend.location = "http://127.0.0.1:1/";
                backend.requests.set(0);
            }

            call(behavior == 404 ? GET : POST);

            assertThat(backends.get(0).requests.get() + backends.get(1).requests.get())
                    .as("requests with the behavior %d", behavior)
                    .isEqualTo(1);
        }
    }

    @Test
    void an_instance_that_hangs_is_avoided() throws IOException {
        add("well");
        TestBackend hanging = add("hanging");
        calls(POST);
        awaitEvenShares(POST);
        hanging.behavior = TestBackend.HANGS;
        timeout = Duration.ofSeconds(1);

        assertThat(Collections.frequency(calls(POST), FAILED)).isLessThanOrEqualTo(6);
    }

    @Test
    void an_operator_can_drain_the_last_instance() throws IOException {
        TestBackend only = add("only");
        only.requests.set(0);

        put("overrides/only", "{status:'draining'}");

        assertThat(call(POST)).isEqualTo(FAILED);
        assertThat(only.requests).hasValue(0);
        operator.kv().delete("discovery/" + service + "/overrides/only");
        Await.until(() -> call(POST).equals("only"));
    }
}
