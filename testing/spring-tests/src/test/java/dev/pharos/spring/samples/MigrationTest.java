package dev.pharos.spring.samples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalMemberAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A gateway calls orders, on Spring Boot 3.5, which calls stock, on 4.0. No caller repeats a call. */
@Tag("nightly")
@Timeout(1200)
class MigrationTest extends ProcessFixture {
    private final int eurekaPort = LocalMemberAddress.reservePort();
    private final Set<String> answers = ConcurrentHashMap.newKeySet();
    private LocalCluster cluster;
    private Path files;
    private volatile int gatewayPort;

    private record Instance(String service, int port, Program program) {}

    @BeforeEach
    void startServer() throws Exception {
        cluster = LocalCluster.start(folder.resolve("data"));
        files = Files.createDirectory(folder.resolve("config"));
        push(0, "shop.days: 1", "");
    }

    @AfterEach
    void stopServer() {
        cluster.close();
    }

    private String push(int status, String content, String flags) throws Exception {
        Files.writeString(files.resolve("stock.yml"), content);
        return config(cluster.clientUrl(), status, ("push --yes " + files + " " + flags).strip());
    }

    private Instance launch(String service, boolean usesEureka, boolean usesPharos, int port) throws IOException {
        String module = service.equals("gateway") ? service : service.equals("orders") ? "boot-3.5" : "boot-4.0";
        // The registries have different names for the host, as they do by default.
        return new Instance(service, port, app(module, """
                spring.application.name=%s server.port=%d eureka.client.enabled=%b pharos.enabled=%b
                pharos.endpoints=%s spring.config.import=pharos: pharos.discovery.health-check-path=%s
                pharos.cache-dir=%8$s/%1$s-%2$d
                spring.cloud.config.enabled=false spring.cloud.consul.enabled=false
                eureka.client.service-url.defaultZone=http://127.0.0.1:%d/eureka eureka.client.refresh.enable=false
                eureka.client.registry-fetch-interval-seconds=1 eureka.instance.hostname=localhost
                eureka.instance.instance-id=%1$s-%2$d eureka.instance.lease-renewal-interval-in-seconds=1
                spring.cloud.gateway.server.webflux.route-refresh-listener.enabled=false
                spring.cloud.loadbalancer.cache.ttl=1s spring.cloud.loadbalancer.retry.enabled=false
                pharos.discovery.max-retries=0
                """.formatted(
                        service,
                        port,
                        usesEureka,
                        usesPharos,
                        cluster.clientUrl(),
                        service.equals("gateway") ? "/actuator/health/readiness" : "/ready",
                        eurekaPort,
                        folder)));
    }

    private Instance start(String service, boolean usesEureka, boolean usesPharos) throws IOException {
        Instance instance = launch(service, usesEureka, usesPharos, LocalMemberAddress.reservePort());
        instance.program.awaitOutput(usesPharos ? "Registered " + service : "Started Application");
        return instance;
    }

    private void startLoad(Instance gateway) {
        gatewayPort = gateway.port;
        await().until(() -> call().contains("nowhere"));
        Future<?> unused = caller.scheduleWithFixedDelay(
                () -> {
                    String answer = call();
                    (answer.matches("\\d+ nowhere 0, \\d+ nowhere \\d( closed)?") ? answers : failures).add(answer);
                    calls.incrementAndGet();
                },
                0,
                20,
                TimeUnit.MILLISECONDS);
    }

    private static boolean hasApplied(Program program) {
        try {
            return program.output().contains("Applied a configuration change");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private String call() {
        return get("http://127.0.0.1:" + gatewayPort + "/call/stock");
    }

    private boolean hasAnswered(Instance instance) {
        return answers.stream().anyMatch(answer -> answer.contains(instance.port + " "));
    }

    /** Returns whether an instance gets one of the next calls. */
    private boolean getsCalls(Instance instance) {
        answers.clear();
        awaitMoreCalls();
        return hasAnswered(instance);
    }

    /** Eureka's callers must have learnt of a stop before it happens. */
    private void retire(Instance instance) throws Exception {
        URI status = URI.create("http://127.0.0.1:%d/eureka/apps/%s/%2$s-%d/status?value=OUT_OF_SERVICE"
                .formatted(eurekaPort, instance.service, instance.port));
        HttpRequest request = HttpRequest.newBuilder(status)
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(200);
        await().until(() -> !getsCalls(instance));
        instance.program.stop();
    }

    private Instance replaceGateway(Instance old, boolean usesEureka) throws Exception {
        Instance next = start("gateway", usesEureka, true);
        gatewayPort = next.port;
        awaitMoreCalls();
        old.program.stop();
        return next;
    }

    @Test
    void applications_move_from_eureka_one_by_one_without_a_failed_call() throws Exception {
        Program eureka = app(
                "eureka",
                "server.port=" + eurekaPort + " eureka.client.register-with-eureka=false"
                        + " eureka.client.fetch-registry=false eureka.server.use-read-only-response-cache=false"
                        + " eureka.client.service-url.defaultZone=http://127.0.0.1:" + eurekaPort
                        + "/eureka eureka.instance.hostname=127.0.0.1");
        eureka.awaitOutput("Started Application");
        Instance oldStock = start("stock", true, false);
        Instance oldOrders = start("orders", true, false);
        Instance gateway = start("gateway", true, false);
        startLoad(gateway);

        Instance orders = start("orders", true, true);
        await().until(() -> getsCalls(orders));
        gateway = replaceGateway(gateway, true);
        await().until(() -> getsCalls(oldOrders) && hasAnswered(orders));
        retire(oldOrders);

        Instance stock = start("stock", true, true);
        await().until(() -> getsCalls(oldStock) && hasAnswered(stock));
        await().until(() ->
                get("http://127.0.0.1:" + eurekaPort + "/eureka/apps/stock").contains("stock-" + stock.port));
        awaitMoreCalls();
        awaitMoreCalls();
        assertThat(get("http://127.0.0.1:" + orders.port + "/instances/stock"))
                .isEqualTo(List.of(Math.min(oldStock.port, stock.port), Math.max(oldStock.port, stock.port))
                        .toString());
        retire(oldStock);

        // From now on a plain SIGTERM does, although Eureka still lists the instance.
        for (Instance both : List.of(stock, orders)) {
            Instance onlyPharos = start(both.service, false, true);
            await().until(() -> getsCalls(onlyPharos));
            both.program.stop();
        }
        replaceGateway(gateway, false);
        eureka.kill();
        awaitMoreCalls();
        assertThat(failures).isEmpty();
    }

    @Test
    void bad_changes_stay_with_the_canary_and_all_restart_during_an_outage() throws Exception {
        List<Instance> all = new ArrayList<>();
        for (String service : List.of("gateway", "orders", "stock", "stock", "stock")) {
            all.add(start(service, false, true));
        }
        startLoad(all.get(0));

        assertThat(push(1, "shop.days: [2", "--canary 1")).contains("stock.yml: line 1");
        assertThat(push(1, "shop.days: two", "--canary 1"))
                .contains("rejected the change: config/stock/application.yml: shop.days");
        assertThat(push(1, "shop.days: 2\nshop.closed: true", "--canary 1"))
                .contains("has become unhealthy", "the canaries are healthy");
        assertThat(all).filteredOn(each -> hasApplied(each.program)).hasSize(1);
        assertThat(answers)
                .filteredOn(answer -> !answer.endsWith(" 1"))
                .map(answer -> answer.split(", ", -1)[1].split(" ", -1)[0])
                .as("the ports of the instances that have responded with a bad change")
                .satisfies(ports -> assertThat(ports.stream().distinct()).hasSizeLessThan(2));

        Path routes = Files.writeString(
                files.resolve("gateway.yml"),
                "spring.cloud.gateway.server.webflux.routes: [{id: a, uri: 'lb://stock', predicates: [Pth=/a]}]");
        assertThat(push(1, "shop.days: 1", "--canary 1")).contains("rejected the change", "Pth");
        Files.delete(routes);

        assertThat(push(0, "shop.days: 3", "--canary 1 --canary-time 2s")).contains("Published version 2");
        assertThat(config(cluster.clientUrl(), 0, "status stock").lines())
                .filteredOn(line -> line.matches("stock .* 2 +current.*"))
                .hasSize(3);
        caller.shutdown();
        assertThat(caller.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(failures).isEmpty();

        cluster.member(0).stop();
        for (Instance instance : all) {
            instance.program.kill();
        }
        for (Instance instance : all) {
            Instance again = launch(instance.service, false, true, instance.port);
            again.program.awaitOutput("Started Application");
            assertThat(again.program.output()).contains("Starting with the last good configuration");
        }
        await().untilAsserted(() -> assertThat(call()).matches("\\d+ nowhere 0, \\d+ nowhere 3"));
    }
}
