package dev.pharos.haproxy.whole;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceOverride;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.haproxy.command.HaproxyTemplateCommands;
import dev.pharos.haproxy.rig.RealHaproxy;
import dev.pharos.haproxy.rig.TemplateProcess;
import dev.pharos.haproxy.rig.TestHttpClient;
import dev.pharos.haproxy.rig.TestWebServer;
import dev.pharos.haproxy.rig.Traffic;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.port.FreePort;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Registers, changes and removes services while clients call them. All tests share one registry and one HAProxy. */
@Timeout(300)
@Tag("long")
final class FollowTest {
    private static final int VISITORS = 4;
    private static final String TEMPLATE = "{% extends \"pharos:haproxy.cfg\" %}\n";

    @TempDir
    private static Path folder;

    private static LocalCluster cluster;
    private static Path template;
    private static TemplateProcess process;
    private static Client operator;
    private static DiscoveryClient discovery;

    private final TestWebServer a = TestWebServer.start("a");
    private final TestWebServer b = TestWebServer.start("b");
    private String service;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        RealHaproxy.program();
        cluster = LocalCluster.start(folder.resolve("server"), "--bcrypt-cost=4");
        TemplateProcess.allow(cluster.endpoint(), Map.of(Grant.CALLS, List.of("spoilt"), Grant.SITES, List.of("far")));
        operator = TemplateProcess.operator(cluster.endpoint());
        discovery = DiscoveryClient.of(operator);
        Path home = Files.createDirectory(folder.resolve("home"));
        template = Files.writeString(home.resolve("own.cfg"), TEMPLATE);
        process = TemplateProcess.start(
                home,
                cluster.endpoint(),
                "--drain=2s",
                "--allow-raw-settings=spoilt",
                // All tests together cause many reloads.
                "--reload-every=1s",
                "--hook=echo no hook today; exit 1",
                "--template=" + template + ":" + home.resolve("haproxy.cfg"),
                "--template=pharos:routes.map:" + home.resolve("routes.map"));
    }

    @AfterAll
    static void stop() {
        if (process != null) {
            process.close();
            discovery.close();
            operator.close();
            cluster.close();
        }
    }

    @BeforeEach
    void name(TestInfo test) {
        service = "s" + test.getTestMethod().orElseThrow().getName().hashCode();
        TemplateProcess.allow(
                cluster.endpoint(), Map.of(Grant.CALLS, List.of(service, service + "-a", service + "-other")));
    }

    @AfterEach
    void stopServers() throws InterruptedException {
        process.awaitAgreement();
        a.close();
        b.close();
    }

    private RegistrationRequest offer(TestWebServer server) {
        return offer(server, service);
    }

    private static RegistrationRequest offer(TestWebServer server, String name) {
        return RegistrationRequest.of(name)
                .withId(server.name())
                .withHost("127.0.0.1")
                .withPort("http", server.port())
                .withDrainTimeout(Duration.ZERO);
    }

    @Test
    void new_instances_get_traffic_and_leaving_ones_fail_no_request() throws Exception {
        try (Registration first = discovery.register(offer(a))) {
            process.awaitServers(service, Set.of("a"));
            try (Traffic traffic = Traffic.start(process.port(), service, VISITORS)) {
                Registration second = discovery.register(offer(b).withDrainTimeout(Duration.ofSeconds(2)));
                process.awaitServers(service, Set.of("a", "b"));
                second.close();
                b.close();
                process.awaitServers(service, Set.of("a"));
                traffic.awaitAnswers(50);
                assertThat(traffic.failures()).isEmpty();
            }
            assertThat(first.instance().id()).isEqualTo("a");
        }
    }

    @Test
    void a_deregistered_service_is_removed_completely() throws Exception {
        Registration first = discovery.register(offer(a).withDrainTimeout(Duration.ofMinutes(1)));
        process.awaitServers(service, Set.of("a"));
        // It drains until HAProxy's update is acknowledged.
        first.close();
        process.awaitServers(service, Set.of("HTTP/1.1 404 Not Found"));
    }

    @Test
    void another_zone_is_used_only_when_the_local_one_has_no_instances() throws Exception {
        discovery.admin().updateSettings(service, old -> new ServiceSettings(Map.of("zone", "near")));
        try (Registration far = discovery.register(offer(b).withAttributes(InstanceAttributes.EMPTY.withZone("far")))) {
            Registration near = discovery.register(offer(a).withAttributes(InstanceAttributes.EMPTY.withZone("near")));
            try (Traffic traffic = traffic(Set.of("a"))) {
                near.setStatus(InstanceStatus.DRAINING);
                process.awaitServers(service, Set.of("b"));
                near.close();
                assertThat(traffic.failures()).isEmpty();
                assertThat(far.instance().id()).isEqualTo("b");
            }
        }
    }

    @Test
    void calls_move_to_another_site_and_back_without_a_failure() throws Exception {
        SiteKeys site = new SiteKeys("far");
        SiteLink.Confirmation now = new SiteLink.Confirmation(Instant.now(), 7, Duration.ZERO);
        String report = new SiteLink.Report("box", "", Duration.ofMinutes(10), Optional.of(now), "", "").encode();
        try (Client client = TemplateProcess.operator(cluster.endpoint());
                DiscoveryClient far = DiscoveryClient.of(
                        client, DiscoveryOptions.defaults().withKeys(site.copyOf(DiscoveryKeys.defaults())));
                Registration remote = far.register(offer(b));
                Registration local =
                        discovery.register(offer(a).withAttributes(InstanceAttributes.EMPTY.withZone("near")))) {
            remote.awaitRegistered(Duration.ofMinutes(1));
            Stream.of(site.reportKey("discovery/"), site.freshKey("discovery/"), site.usableKey("discovery/"))
                    .forEach(key -> client.kv().put(key, report));
            try (Traffic traffic = traffic(Set.of("a"))) {
                for (Map.Entry<String, Set<String>> step : List.of(
                        Map.entry("min-instances=2", Set.of("a", "b")),
                        Map.entry("site-drained=true", Set.of("b")),
                        Map.entry("site-drained=false", Set.of("a")))) {
                    String[] setting = step.getKey().split("=", 2);
                    discovery
                            .admin()
                            .updateSettings(
                                    service,
                                    old -> new ServiceSettings(Map.of(
                                            "failover",
                                            "far",
                                            "return-time",
                                            "0s",
                                            "zone",
                                            "near",
                                            setting[0],
                                            setting[1])));
                    process.awaitServers(service, step.getValue());
                }

                assertThat(traffic.failures()).isEmpty();
                assertThat(local.state()).isEqualTo(remote.state());
            } finally {
                client.kv().delete(Delete.prefix(SiteKeys.LINKS));
            }
        }
    }

    @Test
    void an_operator_drains_an_instance_and_shifts_weights() throws Exception {
        try (Registration first = discovery.register(offer(a));
                Registration second = discovery.register(offer(b));
                Traffic traffic = traffic(Set.of("a", "b"))) {
            discovery.admin().override(service, "b", InstanceOverride.status(InstanceStatus.DRAINING, "test"));
            process.awaitServers(service, Set.of("a"));
            discovery.admin().clearOverride(service, "b");
            discovery.admin().override(service, "b", InstanceOverride.weight(200, "test"));
            discovery.admin().override(service, "a", InstanceOverride.weight(0, "test"));
            process.awaitServers(service, Set.of("b"));
            discovery.admin().clearOverride(service, "a");
            process.awaitServers(service, Set.of("a", "b"));
            assertThat(traffic.failures()).isEmpty();
            assertThat(first.state()).isEqualTo(second.state());
        }
    }

    @Test
    void a_crashed_instance_is_detected_and_fails_only_its_requests_in_flight() throws Exception {
        try (Registration first = discovery.register(offer(a));
                Registration second = discovery.register(offer(b));
                Traffic traffic = traffic(Set.of("a", "b"))) {
            b.close();
            process.awaitServers(service, Set.of("a"));
            second.publish(InstanceStatus.FAILING, "test");
            traffic.awaitAnswers(50);
            // Requests that it was answering are lost.
            assertThat(traffic.failures()).hasSizeLessThanOrEqualTo(VISITORS);
            assertThat(first.state()).isEqualTo(second.state());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"roundrobin", "leastconn"})
    void most_servers_die_and_no_read_fails(String balance) throws Exception {
        discovery.admin().updateSettings(service, old -> new ServiceSettings(Map.of("balance", balance)));
        List<TestWebServer> origins = IntStream.range(0, 6)
                .mapToObj(each -> TestWebServer.start("o" + each))
                .toList();
        List<Registration> all = origins.stream()
                .map(server -> discovery.register(offer(server)))
                .toList();
        try (Traffic traffic = traffic(Set.of("o0", "o1", "o2", "o3", "o4", "o5"))) {
            traffic.awaitAnswers(100);
            origins.subList(0, 4).forEach(TestWebServer::close);
            traffic.awaitAnswers(2000);
            // Only requests that a dead server was answering are lost.
            assertThat(traffic.failures())
                    .as(process.log())
                    .hasSizeLessThanOrEqualTo(VISITORS)
                    .allMatch(failure -> failure.contains("ended in an answer"));
        }
        all.forEach(Registration::close);
        origins.forEach(TestWebServer::close);
    }

    @Test
    void the_first_service_to_claim_a_port_keeps_it_in_every_generator() throws Exception {
        int port = FreePort.next();
        String older = service + "-a";
        // The age of the settings doesn't count, only the order of the claims.
        discovery.admin().updateSettings(older, old -> new ServiceSettings(Map.of("balance", "random")));
        discovery.admin().updateSettings(service, old -> new ServiceSettings(Map.of("port", "127.0.0.1:" + port)));
        try (Registration first = discovery.register(offer(a));
                Registration second = discovery.register(offer(b, older))) {
            process.awaitServers(service, Set.of("a"));
            process.awaitServers(older, Set.of("b"));
            assertThat(visit(port)).containsExactly("a");

            discovery.admin().updateSettings(older, old -> new ServiceSettings(Map.of("port", "" + port)));
            process.awaitStatus("cannot use port :" + port + ": frontend " + service);
            assertThat(visit(port)).containsExactly("a");
            assertThat(process.command("explain", older)).contains("conflict: cannot use port");
            assertThat(process.command("status")).endsWith("ended with 1");
            // A new installation without any state has the same result.
            assertThat(process.newcomer(folder.resolve("second")))
                    .contains("+    bind 127.0.0.1:" + port)
                    .doesNotContain("+    bind :" + port);

            discovery.admin().updateSettings(service, old -> ServiceSettings.EMPTY);
            process.awaitStatus("\"conflicts\": {}");
            awaitVisit(port, "b");
            assertThat(first.state()).isEqualTo(second.state());
        }
        discovery.admin().updateSettings(older, old -> ServiceSettings.EMPTY);
    }

    /** Retries, because the old HAProxy process may still accept connections for a moment after a reload. */
    private static void awaitVisit(int port, String name) throws IOException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        Set<String> found = visit(port);
        while (!found.equals(Set.of(name)) && System.nanoTime() < end) {
            found = visit(port);
        }
        assertThat(found).containsExactly(name);
    }

    private static Set<String> visit(int port) throws IOException {
        Set<String> names = new HashSet<>();
        for (int each = 0; each < 24; each++) {
            try (TestHttpClient client = new TestHttpClient(port)) {
                names.add(client.get("/"));
            }
        }
        return names;
    }

    @Test
    void a_client_cannot_claim_to_use_tls() throws Exception {
        int port = FreePort.next();
        discovery.admin().updateSettings(service, old -> new ServiceSettings(Map.of("port", "127.0.0.1:" + port)));
        try (Registration first = discovery.register(offer(a))) {
            process.awaitServers(service, Set.of("a"));
            for (int entrance : List.of(process.port(), port)) {
                try (TestHttpClient client = new TestHttpClient(entrance, service)) {
                    assertThat(client.get("/proto", "X-Forwarded-Proto: https")).isEqualTo("null");
                }
            }
            assertThat(first.instance().id()).isEqualTo("a");
        }
        discovery.admin().updateSettings(service, old -> ServiceSettings.EMPTY);
    }

    @Test
    void a_port_in_use_does_not_block_other_services() throws Exception {
        String other = service + "-other";
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Registration first = discovery.register(offer(a))) {
            process.awaitServers(service, Set.of("a"));
            discovery
                    .admin()
                    .updateSettings(service, old -> new ServiceSettings(Map.of("port", "" + taken.getLocalPort())));
            process.awaitStatus("cannot use port :" + taken.getLocalPort() + ": HAProxy cannot listen on the address");
            Registration second = discovery.register(offer(b, other));
            process.awaitServers(other, Set.of("b"));
            second.close();
            assertThat(first.instance().id()).isEqualTo("a");
        }
        discovery.admin().updateSettings(service, old -> ServiceSettings.EMPTY);
    }

    @Test
    void an_unresolvable_host_does_not_block_other_services() throws Exception {
        String other = service + "-other";
        try (Registration lost = discovery.register(offer(b, other).withHost("no-such-host.invalid"));
                Registration odd =
                        discovery.register(offer(b, other).withId("odd").withHost("it's"))) {
            lost.registered().join();
            odd.registered().join();
            Registration first = discovery.register(offer(a));
            process.awaitServers(service, Set.of("a"));
            first.close();
        }
    }

    @Test
    void a_template_error_only_blocks_updates() throws Exception {
        try (Registration first = discovery.register(offer(a));
                Traffic traffic = traffic(Set.of("a"))) {
            Files.writeString(template, TEMPLATE + "{% block more %}\n{{ nonsense }}\n{% endblock %}\n");
            process.awaitStatus("own.cfg:3:4: unknown variable");
            Registration second = discovery.register(offer(b));
            second.registered().join();
            assertThat(process.visit(service)).containsExactly("a");

            Files.writeString(template, TEMPLATE + "{% block more %}\nbackend nonsense\n{% endblock %}\n");
            process.awaitServers(service, Set.of("a", "b"));
            process.awaitStatus("\"healthy\": true");
            second.close();
            assertThat(traffic.failures()).isEmpty();
            assertThat(first.instance().id()).isEqualTo("a");
        }
    }

    @Test
    void bad_settings_of_one_service_do_not_stop_the_others() throws Exception {
        discovery.admin().updateSettings("spoilt", old -> new ServiceSettings(Map.of("balance", "nonsense")));
        try (Registration first = discovery.register(offer(a))) {
            process.awaitServers(service, Set.of("a"));
            process.awaitStatus("\"spoilt\"");
            assertThat(process.command("generations"))
                    .contains("rejected the new settings of [spoilt]", "balance only supports");
            discovery.admin().updateSettings("spoilt", old -> ServiceSettings.EMPTY);
            process.awaitStatus("\"heldSettings\": []");
            assertThat(first.instance().id()).isEqualTo("a");
        }
    }

    @Test
    void commands_inspect_explain_and_roll_back() throws Exception {
        try (Registration first = discovery.register(offer(a))) {
            process.awaitServers(service, Set.of("a"));
            Registration second = discovery.register(offer(b));
            process.awaitServers(service, Set.of("a", "b"));
            assertThat(process.command("check")).endsWith("accepted\nended with 0");
            assertThat(process.command("run", "--dry-run")).contains("plan:").endsWith("ended with 0");
            assertThat(process.command("explain", service))
                    .contains("/instances/a @" + first.registered().join(), "server a 127.0.0.1:" + a.port());

            second.close();
            process.awaitServers(service, Set.of("a"));
            assertThat(process.command("rollback", "100000")).endsWith("ended with 1");
            assertThat(process.command("rollback")).endsWith("until 'resume'\nended with 0");
            process.awaitStatus("\"pinnedTo\"");
            assertThat(process.command("resume")).endsWith("ended with 0");
            process.awaitServers(service, Set.of("a"));
            process.awaitStatus("\"healthy\": true");
            assertThat(process.command("status")).endsWith("ended with 0");
        }
    }

    @Test
    void a_hook_may_fail() throws Exception {
        try (Registration first = discovery.register(offer(a))) {
            process.awaitServers(service, Set.of("a"));
            process.awaitLog("the hook failed: no hook today");
            assertThat(first.instance().id()).isEqualTo("a");
        }
    }

    @Test
    void files_can_be_generated_once_for_any_program_but_not_from_the_saved_copy_alone() throws Exception {
        Path list = folder.resolve("list");
        Path from = Files.writeString(folder.resolve("list.txt"), """
                {% for one in instances("%s") %}
                {{ one.address }}
                {% endfor %}
                """.replace("%s", service));
        try (Registration first = discovery.register(offer(a))) {
            first.registered().join();
            assertThat(runOnce(from, list, cluster.endpoint(), "30s")).isZero();
            assertThat(Path.of(list + ".read")).hasContent("127.0.0.1:" + a.port() + "\n");

            // The saved copy is used after 3 seconds.
            assertThat(runOnce(from, list, "127.0.0.1:1", "4s")).isOne();
            assertThat(list).hasContent("127.0.0.1:" + a.port() + "\n");
        }
    }

    private static int runOnce(Path from, Path list, String endpoint, String patience) {
        String[] words = {
            "run",
            "--once",
            TemplateProcess.credentials(folder, endpoint),
            "--patience=" + patience,
            "--home=" + folder.resolve("other"),
            "--template=" + from + ":" + list,
            "--check=grep -q 127 {file}",
            "--reload=cp " + list + " " + list + ".read"
        };
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        return HaproxyTemplateCommands.execute(words, nowhere, nowhere);
    }

    private Traffic traffic(Set<String> servers) throws InterruptedException {
        process.awaitServers(service, servers);
        return Traffic.start(process.port(), service, VISITORS);
    }
}
