package dev.pharos.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.SnapshotWaiter;
import dev.pharos.discovery.http.DiscoveryHttpClient;
import dev.pharos.discovery.model.DiscoveryException;
import dev.pharos.discovery.model.DiscoveryException.Reason;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testservers.FaultInjectingProxy;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Errors say why no instance can be called. */
@Timeout(120)
@Tag("long")
final class AvailabilityDiagnosisTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String UP = "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":80}}";
    private static final String MAINTENANCE =
            "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":80},\"status\":\"maintenance\"}";

    private final Client client = Client.connect(cluster.endpoint());
    private final DiscoveryClient discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());

    @AutoClose
    private static LocalCluster cluster;

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws InterruptedException {
        cluster = LocalCluster.start(directory);
    }

    @AfterEach
    void stop() {
        discovery.close();
        client.close();
    }

    private void put(String service, String id, String text) {
        client.kv().put("discovery/" + service + "/instances/" + id, text);
    }

    private static void call(DiscoveryClient discovery, String service) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + service + "/")).build();
        DiscoveryHttpClient.wrap(HttpClient.newHttpClient(), discovery).send(request, BodyHandlers.discarding());
    }

    @Test
    void an_unknown_service_is_reported_with_similar_names() {
        put("payments", "a", UP);
        put("payments", "b", UP);
        put("accounts", "a", UP);
        assertThatThrownBy(() -> call(discovery, "paymenst"))
                .isInstanceOf(ConnectException.class)
                .hasMessage(
                        "no instance of paymenst is registered at " + cluster.endpoint() + "; did you mean payments?")
                .rootCause()
                .extracting("reason")
                .isEqualTo(Reason.UNKNOWN_SERVICE);
    }

    @Test
    void an_unreachable_registry_is_reported_with_the_cause() {
        try (DiscoveryClient unreachable = DiscoveryClient.connect("http://127.0.0.1:1")) {
            assertThatThrownBy(() -> call(unreachable, "payments"))
                    .isInstanceOf(ConnectException.class)
                    .hasMessageContaining("payments cannot be found")
                    .hasMessageContaining("the registry at http://127.0.0.1:1 cannot be reached")
                    .hasMessageContaining("refused");
        }
    }

    @Test
    void unavailable_instances_are_counted_by_reason() {
        put("idle", "a", "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":80},\"status\":\"draining\"}");
        put("idle", "b", "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":80},\"status\":\"draining\"}");
        put("idle", "c", "{\"host\":\"10.0.0.1\"}");
        put(
                "idle",
                "d",
                "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":80},\"status\":\"failing\","
                        + "\"metadata\":{\"health\":\"no disk\"}}");
        assertThatThrownBy(() -> call(discovery, "idle"))
                .hasMessage("no instance of idle is available: 2 draining, 1 failing, 1 without a port;"
                        + " d reports: no disk");
        assertThat(discovery.service("idle").snapshot().available()).isEmpty();
    }

    @Test
    void awaitPick_returns_the_first_available_instance() throws InterruptedException {
        ServiceView view = discovery.service("coming");
        CompletableFuture<Void> put = CompletableFuture.runAsync(() -> put("coming", "a", UP));
        assertThat(view.awaitPick(TIMEOUT).instance().id()).isEqualTo("a");
        put.join();
    }

    @Test
    void waiting_can_be_interrupted() {
        ServiceView view = discovery.service("never");
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> view.awaitPick(TIMEOUT)).isInstanceOf(InterruptedException.class);
        try (DiscoveryClient unreachable = DiscoveryClient.connect("http://127.0.0.1:1")) {
            Registration pending = unreachable.register("never", 80, TIMEOUT);
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> pending.awaitRegistered(TIMEOUT)).isInstanceOf(InterruptedException.class);
        }
    }

    @Test
    void a_timeout_does_not_wait_for_the_whole_diagnosis() {
        IntStream.range(0, 150).forEach(number -> put("other" + number, "a", UP));
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client distantClient = Client.connect(proxy.endpoint());
                DiscoveryClient distant = DiscoveryClient.of(
                        distantClient, DiscoveryOptions.defaults().withoutDrainAcks())) {
            ServiceView view = distant.service("missing");
            view.ready().join();
            // Reading the names of all services, to find similar ones, then takes half a minute.
            proxy.delay(() -> Duration.ofMillis(200));
            CompletableFuture<DiscoveryException> explanation = view.explain();
            assertThatThrownBy(() -> view.awaitPick(Duration.ofMillis(10)))
                    .hasMessageContaining("waited 10 ms for an instance of missing: ")
                    .hasMessageContaining(proxy.endpoint());
            assertThat(explanation).isNotDone();
        }
    }

    @Test
    void a_short_wait_reports_an_unreachable_registry() {
        try (DiscoveryClient unreachable = DiscoveryClient.connect("http://127.0.0.1:1")) {
            assertThatThrownBy(() -> unreachable.service("payments").awaitPick(Duration.ofMillis(10)))
                    .hasMessageContaining("waited 10 ms for an instance of payments: payments cannot be found: "
                            + "the registry at http://127.0.0.1:1 ")
                    .extracting("reason")
                    .isEqualTo(Reason.REGISTRY_UNREACHABLE);
        }
    }

    @Test
    void calls_that_give_up_during_an_outage_leave_nothing_in_memory() {
        try (DiscoveryClient unreachable = DiscoveryClient.connect("http://127.0.0.1:1")) {
            ServiceView view = unreachable.service("payments");
            int calls = 10_000;
            long before = liveFutures();
            for (int i = 0; i < calls; i++) {
                view.ready().cancel(false);
                var unused = view.whenAvailable(Duration.ofMillis(1));
            }
            // The calls end within the few seconds of a check of the registry.
            for (int check = 0; check < 10 && liveFutures() > before + calls / 2; check++) {
                view.explain().join();
            }
            assertThat(liveFutures()).isLessThan(before + calls / 2);
        }
    }

    /** Collects the garbage, and counts what is left. */
    private static long liveFutures() {
        try {
            Object histogram = ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {null},
                            new String[] {String[].class.getName()});
            Matcher line = Pattern.compile("(\\d+) +\\d+ +java.util.concurrent.CompletableFuture ")
                    .matcher(histogram.toString());
            assertThat(line.find()).isTrue();
            return Long.parseLong(line.group(1));
        } catch (JMException failure) {
            throw new IllegalStateException(failure);
        }
    }

    @Test
    void calls_wait_for_the_registry_if_all_cached_instances_are_unavailable(@TempDir Path cacheDirectory) {
        DiscoveryOptions cachingOptions = DiscoveryOptions.defaults().withCacheDirectory(cacheDirectory);
        put("resting", "a", MAINTENANCE);
        try (DiscoveryClient first = DiscoveryClient.of(client, cachingOptions)) {
            SnapshotWaiter.awaitSnapshot(first.service("resting"), snapshot -> snapshot.size() == 1);
        }
        put("resting", "a", UP);
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client distantClient = Client.connect(proxy.endpoint());
                DiscoveryClient second = DiscoveryClient.of(distantClient, cachingOptions)) {
            proxy.block();
            ServiceView view = second.service("resting");
            assertThat(view.snapshot().size()).isEqualTo(1);
            CompletableFuture<ServiceSnapshot> whenAvailable = view.whenAvailable(TIMEOUT);
            assertThat(whenAvailable).isNotDone();
            proxy.heal();
            assertThat(whenAvailable.join().available()).hasSize(1);
        }
    }

    @Test
    void cached_instances_do_not_hide_an_unreachable_registry(@TempDir Path cacheDirectory) {
        DiscoveryOptions cachingOptions = DiscoveryOptions.defaults().withCacheDirectory(cacheDirectory);
        put("idling", "a", MAINTENANCE);
        try (DiscoveryClient first = DiscoveryClient.of(client, cachingOptions)) {
            SnapshotWaiter.awaitSnapshot(first.service("idling"), snapshot -> snapshot.size() == 1);
        }
        try (Client unreachableClient = Client.connect("http://127.0.0.1:1");
                DiscoveryClient second = DiscoveryClient.of(unreachableClient, cachingOptions)) {
            assertThatThrownBy(() -> call(second, "idling"))
                    .hasMessageContaining("the registry at http://127.0.0.1:1 cannot be reached");
        }
    }

    @Test
    void a_timeout_says_what_was_awaited_and_why_it_failed() {
        put("stopped", "a", MAINTENANCE);
        ServiceView view = discovery.service("stopped");
        SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 1);
        assertThatThrownBy(() -> view.awaitPick(Duration.ofMillis(10)))
                .isInstanceOf(DiscoveryException.class)
                .hasMessage("waited 10 ms for an instance of stopped:"
                        + " no instance of stopped is available: 1 maintenance");
    }
}
