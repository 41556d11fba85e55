package dev.pharos.system;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.app.Pharos;
import dev.pharos.app.PharosOptions;
import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.client.kv.Get;
import dev.pharos.client.model.Endpoint;
import dev.pharos.discovery.http.DiscoveryHttpClient;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.system.Cluster.Member;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.await.Pause;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a small production system for {@code -Dpharos.minutes} minutes: three members, an agent, HAProxy with its
 * generator, a continuous backup, and applications that are deployed, acquire locks and process a queue. The test fails
 * if a resource keeps growing, if an acknowledged write is lost, or if a call to the service fails while all its
 * instances are healthy.
 *
 * <p>The cluster comes from {@code pharos init} without further flags, and each program has its own credentials from
 * {@code pharos apps}. The locks produce more history than the members can keep for an hour. Only the retention of the
 * backup is shortened, so that its size reaches a steady state. Only the member m3 is ever restarted, because a restart
 * would hide a leak.
 */
@Tag("nightly")
@Tag("system")
class SoakTest {
    private static final Duration DURATION = Duration.ofMinutes(Long.getLong("pharos.minutes", 90));
    private static final Duration RETENTION = Collections.min(List.of(DURATION.dividedBy(15), Duration.ofHours(1)));
    private static final Duration STEP = Duration.ofSeconds(30);
    private static final int STEPS_PER_FAULT = DURATION.toMinutes() < 30 ? 2 : 6;
    private static final int MAX_SAMPLES = 200;
    private static final Duration CALL_PAUSE = Duration.ofMillis(100);
    private static final Duration FREEZE = Duration.ofSeconds(7);
    private static final String VALUE = "x".repeat(2_000);

    private static final int LOCKING_THREADS = 10;

    /** With long names, the locks fill the members' index within 20 minutes. A long prefix would be compressed. */
    private static final String LOCK_SUFFIX = "/document".repeat(25);

    private static final Duration SICKNESS = Duration.ofSeconds(20);

    /** Without ejection, a sick instance would fail about 60 calls of each caller. */
    private static final int MAX_FAILURES_PER_INCIDENT = 20;

    private static final Path PLOT = Node.CURRENT.resolve("target/soak.svg");

    private final ResourceStack resources = new ResourceStack();
    private final ResourceMonitor monitor = new ResourceMonitor();
    private final List<Probe> probes = new ArrayList<>();
    private final List<Probe> serviceCalls = new ArrayList<>();
    private final List<Node> instances = new ArrayList<>();
    private final List<Node> tools = new ArrayList<>();
    private final Set<String> unprocessedJobs = ConcurrentHashMap.newKeySet();
    private final AtomicLong sequence = new AtomicLong();
    private Cluster cluster;
    private Contenders contenders;
    private Client throughAgent;
    private Pharos shop;
    private Map<String, String> ordersEnvironment;
    private Credentials shopLogin;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AfterEach
    void stop() throws Exception {
        resources.close();
    }

    @Test
    void nothing_grows_and_nothing_is_lost() throws Exception {
        Prerequisites.program("haproxy");
        System.out.println("running for " + DURATION + " in " + directory + "; the plot is " + PLOT);
        startCluster();

        startApplications();
        startTools();
        callService("discovery", DiscoveryHttpClient.wrap(http().build(), shop.discovery()));
        WorkQueue jobs = shop.shared("work").queue("jobs");
        List<Probe> lockers = Stream.generate(
                        () -> resources.push(Probe.start("locks", CALL_PAUSE.dividedBy(5), this::lockOnce)))
                .limit(LOCKING_THREADS)
                .toList();
        probes.addAll(lockers);
        Probe producer = probe("queue", () -> addJob(jobs));

        run();
        awaitRecovery();

        producer.close();
        lockers.forEach(Probe::close);
        serviceCalls.forEach(Probe::close);
        Await.until("the queue is empty", () -> jobs.sizes().unfinished() == 0);
        instances.forEach(this::forgetProcessedJobs);
        System.out.printf(
                "%d locks, %d jobs, %d calls to the service%n",
                lockers.stream().mapToLong(Probe::successes).sum(),
                producer.successes(),
                serviceCalls.stream().mapToLong(Probe::successes).sum());
        assertThat(unprocessedJobs)
                .as("jobs that were added but never processed")
                .isEmpty();
        contenders.finishAndJudge();
        System.out.print(cluster.run("pharos backup verify --from backups"));
        assertFailedCallsAtMost(0);
        if (DURATION.toMinutes() >= 30) {
            assertThat(cluster.members())
                    .as("a member that has shortened the history")
                    .anyMatch(member -> member.node().output().contains("shortening the history"));
        }
        cluster.members().forEach(member -> assertThat(member.node().output()).doesNotContain("NOSPACE"));
        assertThat(monitor.risingTrends()).as("rising trends in %s", PLOT).isEmpty();
    }

    private void run() throws Exception {
        long start = System.nanoTime();
        long stepsPerSample = 1 + DURATION.dividedBy(STEP) / MAX_SAMPLES;
        for (int step = 0; step <= DURATION.dividedBy(STEP); step++) {
            Pause.millis(STEP.multipliedBy(step)
                    .minusNanos(System.nanoTime() - start)
                    .toMillis());
            if (step % stepsPerSample == 0) {
                Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
                monitor.sample(elapsed);
                // The collections that a sample forces are not part of the latency that users would see.
                probes.forEach(Probe::takeP99Millis);
                forgetProcessedJobs(instances.get(0));
                Files.writeString(PLOT, monitor.plot(Collections.max(List.of(DURATION, elapsed))));
            }
            if (step % STEPS_PER_FAULT == 1) {
                injectFault(step / STEPS_PER_FAULT);
                awaitRecovery();
            } else {
                deploy();
            }
        }
    }

    /** Waits until every kind of call succeeds again, and until the agent's copy has a new write. */
    private void awaitRecovery() throws IOException {
        cluster.awaitServing();
        contenders.awaitProgress();
        probes.forEach(Probe::awaitSuccess);
        long revision = (long) cluster.leader().metric("etcd_debugging_mvcc_current_revision");
        Get copy = Get.prefix("data/").serializable();
        Await.until(
                "the agent's copy is current",
                () -> throughAgent.kv().get(copy).keyValues().stream().anyMatch(pair -> pair.modRevision() > revision));
    }

    private void startCluster() throws IOException, InterruptedException {
        // The heap has a fixed size and is measured separately. Pages that it first uses late would look like a leak.
        cluster = resources.push(Cluster.init(directory, Map.of("PHAROS_JAVA_OPTS", "-XX:+AlwaysPreTouch")));
        // The first start of a tool creates its class archive, which must not count against a timeout.
        cluster.run("haproxy-template --version");
        cluster.run("pharos version");
        cluster.awaitServing();
        Map<String, String> environment = cluster.addApplication("shop", "--calls orders --shares work --keys data/");
        shop = resources.push(
                Pharos.connect("shop", Client.builder().environment(environment), PharosOptions.defaults()));
        CredentialsFile file = CredentialsFile.read(Path.of(environment.get(CredentialsFile.VARIABLE)));
        shopLogin = new Credentials.UserPassword(
                file.value("user").orElseThrow(), file.value("password").orElseThrow());
        for (Member member : cluster.members()) {
            Client client = shop.client().forEndpoint(Endpoint.parse(member.clientUrl()));
            Probe puts = probe(
                    member.node().name(), () -> client.kv().put("data/" + sequence.incrementAndGet() % 100, VALUE));
            monitor.add(member.node(), Optional.of(member.dataDir()), puts::takeP99Millis);
        }
    }

    private void startApplications() throws IOException, InterruptedException {
        ordersEnvironment = cluster.addApplication("orders", "--shares work");
        resources.push(() -> instances.forEach(Node::close));
        int port = startInstance();
        HttpClient http = http().build();
        Probe calls = probe("orders", () -> call(http, "http://127.0.0.1:" + port));
        monitor.add(instances.get(0), Optional.empty(), calls::takeP99Millis);
        startInstance();
        contenders = resources.push(
                new Contenders(directory, cluster.addApplication("billing", ""), CALL_PAUSE.multipliedBy(2)));
        for (String name : List.of("locker-a", "locker-b")) {
            contenders.start(name);
        }
        contenders.nodes().forEach(node -> monitor.add(node, Optional.empty(), () -> Double.NaN));
        contenders.awaitProgress();
    }

    private void startTools() throws IOException, InterruptedException {
        int agentPort = FreePort.next();
        throughAgent = resources.push(Client.builder()
                .endpoints(List.of("127.0.0.1:" + agentPort))
                .credentials(shopLogin)
                .build());
        startTool("agent", "--reads data/", """
                pharos agent --data-dir=agent --listen-addr=127.0.0.1:%d --follow=data/
                --dns-addr=127.0.0.1:%d --http-addr=127.0.0.1:%d --advertise-host=127.0.0.1
                """.formatted(agentPort, FreePort.nextWithUdp(), FreePort.next()));
        Probe reads = probe("agent", () -> throughAgent.kv().get("data/1"));
        monitor.add(tools.get(0), Optional.of(directory.resolve("agent")), reads::takeP99Millis);

        int proxyPort = FreePort.next();
        startTool(
                "haproxy-template",
                "",
                "haproxy-template --home proxy --exec --set http=127.0.0.1:%d --set stats=127.0.0.1:%d"
                        .formatted(proxyPort, FreePort.next()));
        Probe calls = callService(
                "haproxy",
                http().proxy(ProxySelector.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), proxyPort)))
                        .build());
        monitor.add(tools.get(1), Optional.of(directory.resolve("proxy")), calls::takeP99Millis);

        startTool(
                "backup",
                "",
                "pharos backup --to backups --retention %ds --snapshot-interval %ds"
                        .formatted(RETENTION.toSeconds(), RETENTION.toSeconds() / 2));
        monitor.add(tools.get(2), Optional.of(directory.resolve("backups")), () -> Double.NaN);
        Await.until("the backup has started", () -> Files.exists(directory.resolve("backups")));
    }

    private void startTool(String preset, String grants, String line) throws IOException, InterruptedException {
        Map<String, String> environment = cluster.addApplication(preset, "--preset " + preset + " " + grants);
        tools.add(resources.push(new Node(preset, directory, Node.launcher(Node.CURRENT, line), environment)));
    }

    private int startInstance() throws IOException {
        String id = "orders-" + sequence.incrementAndGet();
        int port = FreePort.next();
        Node instance = new Node(
                instances.isEmpty() ? "orders" : id,
                directory,
                Node.application(OrdersService.class, id, port),
                ordersEnvironment);
        instances.add(instance);
        instance.awaitOutput("registered");
        return port;
    }

    /** Replaces the second instance. The first one runs throughout, so that its resources can be measured. */
    private void deploy() throws IOException, InterruptedException {
        startInstance();
        Node previous = instances.remove(1);
        try (previous) {
            previous.finish();
        }
        forgetProcessedJobs(previous);
    }

    private void injectFault(int number) throws IOException, InterruptedException {
        Node restartable = cluster.members().get(2).node();
        System.out.println(Instant.now() + " fault " + number);
        switch (number % 7) {
            case 0 -> cluster.leader().node().pause(FREEZE);
            case 1 -> {
                restartable.kill();
                contenders.awaitProgress();
                restartable.restart();
            }
            case 2 -> contenders.nodes().get(0).pause(FREEZE);
            case 3 -> {
                restartable.stop();
                deploy();
                restartable.restart();
            }
            case 4 -> tools.get(number / 7 % tools.size()).pause(FREEZE);
            default -> loseAdditionalInstance(number % 7 == 5);
        }
    }

    /** Lets an instance crash, after a time in which it responds either normally or with errors. */
    private void loseAdditionalInstance(boolean isSick) throws IOException, InterruptedException {
        int port = startInstance();
        assertFailedCallsAtMost(0);
        if (isSick) {
            call(http().build(), "http://127.0.0.1:" + port + "/sick");
        }
        Pause.millis(SICKNESS.toMillis());
        Node crashed = instances.remove(2);
        crashed.kill();
        forgetProcessedJobs(crashed);
        Await.until(
                "the instance has expired",
                () -> shop.discovery()
                        .service("orders")
                        .snapshot()
                        .find(crashed.name())
                        .isEmpty());
        serviceCalls.forEach(Probe::awaitSuccess);
        // A crash fails only the call that is in progress.
        assertFailedCallsAtMost(isSick ? MAX_FAILURES_PER_INCIDENT : 1);
    }

    private void assertFailedCallsAtMost(int limit) {
        serviceCalls.forEach(
                calls -> assertThat(calls.takeFailures()).as("failed calls").hasSizeLessThanOrEqualTo(limit));
    }

    private Void lockOnce() throws InterruptedException {
        shop.lock(sequence.incrementAndGet() + LOCK_SUFFIX).acquire(STEP).close();
        return null;
    }

    private Void addJob(WorkQueue jobs) {
        String job = Long.toString(sequence.incrementAndGet());
        unprocessedJobs.add(job);
        try {
            jobs.add(job);
        } catch (RuntimeException notAcknowledged) {
            unprocessedJobs.remove(job);
            throw notAcknowledged;
        }
        return null;
    }

    private void forgetProcessedJobs(Node instance) {
        instance.output().lines().forEach(line -> unprocessedJobs.remove(line.replace("processed ", "")));
    }

    /** Calls the service continuously after the first success. No call may fail from then on. */
    private Probe callService(String name, HttpClient http) {
        try (Probe first = Probe.start(name, CALL_PAUSE, () -> call(http, "http://orders"))) {
            first.awaitSuccess();
        }
        Probe calls = probe(name, () -> call(http, "http://orders"));
        serviceCalls.add(calls);
        return calls;
    }

    /** Sends a POST, which neither HAProxy nor the discovery client repeats once it has been sent. */
    private static Void call(HttpClient http, String url) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + "/"))
                .POST(HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofSeconds(30))
                .build();
        assertThat(http.send(request, BodyHandlers.discarding()).statusCode()).isEqualTo(204);
        return null;
    }

    private static HttpClient.Builder http() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    }

    private Probe probe(String name, Callable<?> call) {
        Probe probe = resources.push(Probe.start(name, CALL_PAUSE, call));
        probes.add(probe);
        return probe;
    }
}
