package dev.pharos.incidents;

import com.google.protobuf.Empty;
import dev.pharos.app.Pharos;
import dev.pharos.app.PharosOptions;
import dev.pharos.client.Client;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.grpc.GrpcDiscovery;
import dev.pharos.discovery.http.DiscoveryHttpClient;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** Calls services through one path at a fixed rate, whether or not the earlier calls have ended. */
final class Caller {
    static final int PROXY_PORT = 8080;
    /** Like 404, this is no failure for a load balancer. HAProxy itself responds with 404 if a service is unknown. */
    static final int WRONG_SERVICE = 410;

    static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final long SLOW_MILLIS = 400;
    /** After this time, no call may reach the service that has taken over a port. */
    private static final long MISROUTING_MILLIS = 2000;

    private static final int OK = 200;

    enum Route {
        JDK,
        GRPC,
        SPRING,
        HAPROXY,
        CONSUL
    }

    /** Makes a call and returns its HTTP status. */
    private interface Sender {
        int send(String service, boolean isPost) throws IOException, InterruptedException;
    }

    private record Call(long startedAt, long millis, int status) {}

    private record Load(Future<?> schedule, Queue<Call> calls) {}

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Load> loads = new HashMap<>();
    private Sender sender = (service, isPost) -> 0;

    @EnableAutoConfiguration
    static class SpringCaller {
        @Bean
        @LoadBalanced
        RestClient.Builder balanced() {
            return RestClient.builder();
        }
    }

    public static void main(String[] arguments) throws IOException {
        System.setProperty("jdk.httpclient.allowRestrictedHeaders", "host");
        ChildProcess.serve(new Caller()::execute);
    }

    private String execute(String[] words) {
        switch (words[0]) {
            case "route" -> sender = open(Route.valueOf(words[1]));
            case "load" -> startLoad(words[1], Integer.parseInt(words[2]));
            case "call" -> {
                return Boolean.toString(call(words[1], true).status() == OK);
            }
            default -> {
                return report(words[1], Long.parseLong(words[2]), Long.parseLong(words[3]));
            }
        }
        return "";
    }

    private Sender open(Route route) {
        return switch (route) {
            case JDK ->
                jdk(
                        DiscoveryHttpClient.wrap(http, discovery("jdk")),
                        service -> HttpRequest.newBuilder(URI.create("http://" + service + "/" + service)));
            case HAPROXY ->
                jdk(
                        http,
                        service -> HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + PROXY_PORT + "/" + service))
                                .header("Host", service));
            case GRPC -> grpc(discovery("grpc"));
            case SPRING ->
                spring(
                        "spring.cloud.consul.enabled=false",
                        "pharos.endpoints=" + Backend.REGISTRY,
                        "pharos.discovery.register=false");
            case CONSUL ->
                spring(
                        "pharos.enabled=false",
                        "spring.cloud.service-registry.auto-registration.enabled=false",
                        "spring.cloud.consul.discovery.query-passing=true");
        };
    }

    private static DiscoveryClient discovery(String application) {
        return Pharos.connect(
                        application, Client.builder().endpoints(List.of(Backend.REGISTRY)), PharosOptions.defaults())
                .discovery();
    }

    private static Sender jdk(HttpClient client, Function<String, HttpRequest.Builder> requests) {
        return (service, isPost) -> {
            HttpRequest.Builder request = requests.apply(service).timeout(TIMEOUT);
            return client.send(
                            (isPost ? request.POST(BodyPublishers.ofString("order")) : request).build(),
                            BodyHandlers.discarding())
                    .statusCode();
        };
    }

    private static Sender grpc(DiscoveryClient discovery) {
        Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
        return (service, isPost) -> {
            ManagedChannel channel = channels.computeIfAbsent(
                    service,
                    name -> GrpcDiscovery.channel(discovery, name)
                            .usePlaintext()
                            .build());
            try {
                ClientCalls.blockingUnaryCall(
                        channel,
                        Backend.grpcMethod(service),
                        CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS),
                        Empty.getDefaultInstance());
                return OK;
            } catch (StatusRuntimeException failure) {
                return failure.getStatus().getCode() == Status.Code.UNIMPLEMENTED ? WRONG_SERVICE : 0;
            }
        };
    }

    private Sender spring(String... properties) {
        JdkClientHttpRequestFactory factory = new JdkClientHttpRequestFactory(http, threads);
        factory.setReadTimeout(TIMEOUT);
        RestClient client = new SpringApplicationBuilder(SpringCaller.class)
                .web(WebApplicationType.NONE)
                .properties("spring.application.name=spring", "logging.level.root=error")
                .properties(properties)
                .run()
                .getBean("balanced", RestClient.Builder.class)
                .requestFactory(factory)
                .build();
        return (service, isPost) -> {
            String url = "http://" + service + "/" + service;
            RestClient.RequestHeadersSpec<?> request =
                    isPost ? client.post().uri(url).body("order") : client.get().uri(url);
            return request.exchangeForRequiredValue(
                    (sent, response) -> response.getStatusCode().value());
        };
    }

    private Call call(String service, boolean isPost) {
        long startedAt = System.currentTimeMillis();
        int status = 0;
        try {
            status = sender.send(service, isPost);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException failure) {
            System.err.println(Instant.ofEpochMilli(startedAt) + " " + service + ": " + failure);
        }
        return new Call(startedAt, System.currentTimeMillis() - startedAt, status);
    }

    private void startLoad(String service, int perSecond) {
        Queue<Call> calls = new ConcurrentLinkedQueue<>();
        Runnable next =
                () -> calls.add(call(service, ThreadLocalRandom.current().nextBoolean()));
        loads.put(
                service,
                new Load(
                        timer.scheduleAtFixedRate(
                                () -> threads.execute(next), 0, 1_000_000 / perSecond, TimeUnit.MICROSECONDS),
                        calls));
    }

    /** Ends a load, and returns the numbers of failed, slow and late misrouted calls that began within a period. */
    private String report(String service, long from, long until) {
        Load load = Objects.requireNonNull(loads.remove(service));
        load.schedule().cancel(false);
        List<Call> calls = load.calls().stream()
                .filter(call -> call.startedAt() >= from && call.startedAt() < until)
                .toList();
        return calls.stream().filter(call -> call.status() != OK).count() + " "
                + calls.stream()
                        .filter(call -> call.status() == OK && call.millis() >= SLOW_MILLIS)
                        .count() + " "
                + calls.stream()
                        .filter(call -> call.status() == WRONG_SERVICE && call.startedAt() > from + MISROUTING_MILLIS)
                        .count();
    }
}
