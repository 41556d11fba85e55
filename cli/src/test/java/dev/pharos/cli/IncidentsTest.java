package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.failpoints.Gofail;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.runtime.process.CertificateAuthority;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import dev.pharos.wire.proto.v3lockpb.UnlockRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Incidents as whoever is on call meets them: an alert fires in a real Prometheus, {@code pharos doctor} names the
 * cause, and its command ends the alert. Meanwhile a service registers and takes locks.
 */
@Tag("nightly")
@Isolated("a failpoint slows every disk of this JVM")
@Timeout(300)
final class IncidentsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int QUOTA = 64 << 20;

    @TempDir
    private Path folder;

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(3);
    private final Queue<Throwable> errorsOfOrders = new ConcurrentLinkedQueue<>();
    private OperatedCluster site;
    private RealPrometheus prometheus;
    private DiscoveryClient discovery;

    @BeforeEach
    void start() throws Exception {
        RealPrometheus.requireInstalled();
        site = new OperatedCluster(folder.resolve("data"), 3, "--quota-backend-bytes=" + QUOTA).withUsers();
        site.addUser("orders", "locks/");
        site.addUser("reports", "jobs/");
        prometheus = new RealPrometheus(
                folder.resolve("prometheus"),
                site.cluster.members().stream().map(LocalServer::endpoint).toList());
        Client orders = site.connect("orders", 1);
        discovery = DiscoveryClient.of(orders, DiscoveryOptions.defaults());
        register("steady");
        long lease = orders.leases().keepAlive(TIMEOUT).id();
        LockRequest lock = LockRequest.newBuilder()
                .setName(ByteString.copyFromUtf8("locks/a"))
                .setLease(lease)
                .build();
        var unused = repeat(500, errorsOfOrders, () -> {
            register("passing").close();
            ByteString key = orders.rpc().locks().lock(lock, TIMEOUT).join().getKey();
            orders.rpc()
                    .locks()
                    .unlock(UnlockRequest.newBuilder().setKey(key).build(), TIMEOUT)
                    .join();
        });
    }

    private Registration register(String id) throws InterruptedException {
        Registration registration = discovery.register(
                RegistrationRequest.of("orders").withId(id).withHost("10.0.0.7").withPort("http", 80));
        registration.awaitRegistered(TIMEOUT);
        return registration;
    }

    private Future<?> repeat(long pauseMillis, Queue<Throwable> errors, ThrowingCallable work) {
        return threads.scheduleWithFixedDelay(
                () -> {
                    Throwable error = catchThrowable(work);
                    if (error != null && errors.size() < 10) {
                        errors.add(error);
                    }
                },
                0,
                pauseMillis,
                TimeUnit.MILLISECONDS);
    }

    private Future<?> misbehave(long pauseMillis, ThrowingCallable work) {
        return repeat(pauseMillis, new ConcurrentLinkedQueue<>(), work);
    }

    @AfterEach
    void stop() {
        Failpoint.WAL_BEFORE_SYNC.disable();
        threads.shutdownNow();
        if (site != null) {
            prometheus.close();
            discovery.close();
            site.close();
        }
    }

    private JsonObject awaitProblem(String alert, String code) throws Exception {
        Await.until(alert + " fires", () -> prometheus.firing().contains(alert));
        // A measurement near its threshold can make a problem disappear again, so the doctor is not asked twice.
        Map<String, JsonObject> problems = new HashMap<>();
        Await.until("the doctor finds " + code, () -> {
            problems.putAll(site.problems());
            return problems.containsKey(code);
        });
        return problems.get(code);
    }

    private void awaitEnd(String alert) throws IOException {
        Await.until(alert + " ends", () -> !prometheus.firing().contains(alert));
    }

    private void obey(JsonObject problem, String expected) throws InterruptedException {
        assertThat(problem.get("command").getAsString()).startsWith(expected);
        site.succeed(problem.get("command").getAsString().replaceAll("^pharos | +#.*", ""));
    }

    @Test
    void a_client_floods_one_prefix() throws Exception {
        Client reports = site.connect("reports", 2);
        Queue<Throwable> rejections = new ConcurrentLinkedQueue<>();
        String value = "v".repeat(40_000);
        Semaphore attempts = new Semaphore(0);
        var unused = repeat(20, rejections, () -> {
            attempts.release();
            // Overwriting one key would only shorten the history.
            reports.kv().put("jobs/state/" + UUID.randomUUID(), value);
        });

        JsonObject problem = awaitProblem("PharosStoreFilling", "store-filling");
        assertThat(problem.get("cause").getAsString()).contains("user reports", "prefix jobs/state");
        attempts.acquire(QUOTA / value.length());
        assertThat(rejections)
                .as("rejections without any quota")
                .anySatisfy(error -> assertThat(error).hasMessageContaining("reserved for other clients"));
        awaitProblem("PharosStoreNearlyFull", "quota-nearly-full");
        obey(problem, "pharos quota set user reports --bytes-per-second");
        Client root = site.connect("root", 1);
        root.kv().delete(Delete.prefix("jobs/"));
        root.kv().compact(root.kv().put("a", "").revision());

        awaitEnd("PharosStoreFilling");
        awaitEnd("PharosStoreNearlyFull");
        assertThat(awaitProblem("PharosCallsRejected", "calls-rejected")
                        .get("cause")
                        .getAsString())
                .contains("user reports");
        assertThat(prometheus.everFired()).doesNotContain("PharosStoreFull");
        assertThat(errorsOfOrders).isEmpty();
    }

    @Test
    void a_client_leaks_leases() throws Exception {
        Client reports = site.connect("reports", 2);
        Future<?> leak = misbehave(1, () -> reports.leases().grant(Duration.ofHours(1)));

        obey(awaitProblem("PharosLeasesLeak", "leases-leak"), "pharos quota set user reports --leases");
        leak.cancel(false);
        obey(awaitProblem("PharosLeasesLeak", "leases-leak"), "pharos quota clean user reports");

        awaitEnd("PharosLeasesLeak");
        assertThat(errorsOfOrders).isEmpty();
    }

    @Test
    void many_watch_a_hot_key() throws Exception {
        Client watching = site.connect("reports", 2);
        for (int i = 0; i < 500; i++) {
            watching.watch(WatchOptions.key("jobs/hot"), batch -> {});
            watching.watch(WatchOptions.key("jobs/calm"), batch -> {});
        }
        Client writing = site.connect("root", 3);
        Future<?> unused = misbehave(40, () -> writing.kv().put("jobs/hot", "v"));

        obey(awaitProblem("PharosHotKey", "hot-key"), "pharos quota set prefix jobs/hot --writes-per-second");

        awaitEnd("PharosHotKey");
        assertThat(errorsOfOrders).isEmpty();
    }

    @Test
    void the_disk_is_slow() throws Exception {
        Gofail.enable(Failpoint.WAL_BEFORE_SYNC, "sleep(120)");

        assertThat(awaitProblem("PharosDiskSlow", "disk-slow").get("title").getAsString())
                .containsPattern("takes \\d+ ms");
        Await.until(
                "the doctor suggests another leader, once",
                () -> site.run("doctor").out().split(" move-leader ", -1).length == 2);

        Failpoint.WAL_BEFORE_SYNC.disable();
        awaitEnd("PharosDiskSlow");
    }

    @Test
    void the_disk_hangs() throws Exception {
        Gofail.enable(Failpoint.WAL_BEFORE_SYNC, "1*sleep(\"45s\")");

        assertThat(awaitProblem("PharosMemberStalled", "member-stalled")
                        .get("isCritical")
                        .getAsBoolean())
                .isTrue();

        awaitEnd("PharosMemberStalled");
    }

    @Test
    void a_voter_is_dead() throws Exception {
        site.member(3).stop();

        assertThat(awaitProblem("PharosMemberDown", "member-unreachable")
                        .get("step")
                        .getAsString())
                .contains(site.member(3).peerUrl());
        awaitProblem("PharosTargetDown", "quorum-at-risk");

        site.member(3).start();
        Await.until(() -> prometheus.firing().isEmpty());
    }

    @Test
    void a_certificate_is_about_to_expire() throws Exception {
        Path certificate = folder.resolve("server.crt");
        Path key = folder.resolve("server.key");
        List<String> hosts = List.of("127.0.0.1");
        CertificateAuthority.write(CertificateAuthority.selfSigned(hosts, Duration.ofDays(3)), certificate, key);
        LocalServer member = site.member(3);
        member.stop();
        member.start(
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--listen-client-urls=" + member.clientUrl() + ",https://127.0.0.1:" + FreePort.next());

        assertThat(awaitProblem("PharosCertificateExpires", "certificate-expires")
                        .get("title")
                        .getAsString())
                .contains("in 2 days");

        CertificateAuthority.write(CertificateAuthority.selfSigned(hosts, Duration.ofDays(90)), certificate, key);
        awaitEnd("PharosCertificateExpires");
    }

    @Test
    void a_service_loses_its_instances() throws Exception {
        Client root = site.connect("root", 1);
        List<Long> leases = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            leases.add(root.leases().grant(Duration.ofSeconds(8)));
            String instance = "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":80}}";
            root.kv().put(Put.of("discovery/stock/instances/" + i, instance).withLease(leases.get(i)));
        }
        Await.until(() -> prometheus
                        .query("pharos_registry_instances{service='stock',status='up'} == 6")
                        .size()
                == 3);

        awaitProblem("PharosInstancesExpire", "service-vanished");
        awaitProblem("PharosServiceUnavailable", "service-vanished");
    }

    @Test
    void normal_use_and_a_rolling_restart_are_silent_and_the_dashboards_have_data() throws Exception {
        for (LocalServer member : site.cluster.members()) {
            member.stop();
            member.start();
            Await.until(() -> prometheus.query("min_over_time(up[20s]) == 1").size() == 3);
        }

        assertThat(prometheus.everFired()).isEmpty();
        assertThat(site.problems()).containsOnlyKeys("peer-port-open");
        Pattern ofMembers = Pattern.compile("(\\w+)\\{job=");
        for (String name : List.of("pharos-cluster.json", "pharos-registry.json")) {
            JsonObject dashboard = JsonParser.parseString(Files.readString(RealPrometheus.MONITORING.resolve(name)))
                    .getAsJsonObject();
            for (JsonObject panel :
                    OperatedCluster.index(dashboard, "panels", "id").values()) {
                for (String expression :
                        OperatedCluster.index(panel, "targets", "expr").keySet()) {
                    prometheus.query(expression.replace("$job", "pharos").replace("$__rate_interval", "1m"));
                    for (var metric : ofMembers.matcher(expression).results().toList()) {
                        assertThat(prometheus.query(metric.group(1)).isEmpty())
                                .as(expression)
                                .isEqualTo(metric.group(1).equals("pharos_link_current"));
                    }
                }
            }
        }
    }
}
