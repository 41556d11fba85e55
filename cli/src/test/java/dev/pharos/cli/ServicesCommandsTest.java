package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.cli.pharos.CommandGroup;
import dev.pharos.cli.pharos.PharosProgram;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the short commands of {@code pharos services} in this JVM. */
@Timeout(120)
final class ServicesCommandsTest {
    @TempDir
    private static Path folder;

    private static LocalCluster cluster;
    private static Client client;

    @BeforeAll
    static void start() throws InterruptedException {
        cluster = LocalCluster.start(folder);
        client = Client.connect(cluster.endpoint());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static ProgramResult run(String... words) throws InterruptedException {
        return pharos(
                Map.of("ETCDCTL_ENDPOINTS", cluster.endpoint()),
                Stream.concat(Stream.of("services"), Stream.of(words)).toArray(String[]::new));
    }

    static ProgramResult pharos(Map<String, String> environment, String... words) throws InterruptedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        ProcessContext processContext =
                new ProcessContext(new ByteArrayInputStream(new byte[0]), out, err, environment, Set.of());
        int status = new PharosProgram(processContext).run(new ArrayList<>(List.of(words)));
        return new ProgramResult(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private static String runSuccessfully(String... words) throws InterruptedException {
        ProgramResult result = run(words);
        assertThat(result.err()).isEmpty();
        assertThat(result.status()).isZero();
        return result.out();
    }

    private static void put(String key, String value) {
        client.kv().put("discovery/" + key, value);
    }

    @BeforeEach
    void register_two_services() {
        client.kv().delete(Delete.prefix("discovery/"));
        put(
                "orders/instances/a",
                "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":80,\"admin\":81},\"zone\":\"z\u00fcrich\"}");
        put(
                "orders/instances/b",
                "{\"host\":\"10.0.0.2\",\"ports\":{\"http\":80},\"status\":\"warming\",\"weight\":50,"
                        + "\"version\":\"2\"}");
        put("payments/instances/c", "hello");
    }

    @Test
    void services_are_listed_with_the_states_of_their_instances() throws InterruptedException {
        assertThat(runSuccessfully("list")).isEqualTo("""
                SERVICE   INSTANCES  AVAILABLE  STATES
                orders    2          2          1 up, 1 warming
                payments  0          0          -
                """);
        assertThat(runSuccessfully("list", "--output", "json"))
                .startsWith("[{\"service\":\"orders\",\"instances\":2,\"available\":2,"
                        + "\"states\":{\"up\":1,\"warming\":1},\"settings\":{}},");
        assertThat(runSuccessfully("list", "orders")).isEqualTo("""
                ID  ADDRESS      STATUS   WEIGHT  ZONE    VERSION  AGE  NOTE
                a   10.0.0.1:80  up       100     z\u00fcrich  -        -    -
                b   10.0.0.2:80  warming  50      -       2        -    -
                """);
        assertThat(runSuccessfully("list", "payments")).contains("c   -        unreadable", "hello");
    }

    @Test
    void a_service_can_neither_control_the_terminal_nor_forge_a_row() throws InterruptedException {
        String control = "\u001b]52;c;aWQK\u0007\u009b2J";
        put(
                "orders/instances/x",
                "{host:h,zone:'" + control + "',version:'1\\nforged',metadata:{m:'" + control + "'}}");
        put("orders/instances/" + control, "unreadable" + control);
        put(control + "/instances/a", "{host:h}");

        for (String command : List.of("list", "list orders", "show orders x", "list orders --output json")) {
            ProgramResult result = run(command.split(" "));
            assertThat(result.out() + result.err())
                    .as(command)
                    .contains("52;c")
                    .doesNotContain("\u001b", "\u009b", "\nforged");
        }
    }

    @Test
    void an_instance_without_a_port_is_not_available() throws InterruptedException {
        put("portless/instances/a", "{\"host\":\"10.0.0.1\"}");
        assertThat(runSuccessfully("list")).contains("portless  1          0          1 up\n");
        assertThat(runSuccessfully("list", "portless")).contains("without a port\n");
        assertThat(runSuccessfully("show", "portless", "a")).contains("takes calls  no, without a port\n");
    }

    @Test
    void an_override_applies_until_it_is_reset() throws InterruptedException {
        assertThat(runSuccessfully("drain", "orders", "a", "--reason", "new disk", "--for", "2h"))
                .contains("draining  100", "operator: draining (new disk)");
        assertThat(runSuccessfully("show", "orders", "a"))
                .contains("status       draining (instance reports up)\n")
                .containsPattern("operator     draining \\(new disk\\), for another (1h59m|2h)\n")
                .contains("ports        http 80, admin 81\n", "takes calls  no\n", "lease        none");
        assertThat(runSuccessfully("weight", "orders", "a", "7", "-o", "json"))
                .contains("\"status\":\"draining\",\"weight\":7,", "\"itself\":{\"status\":\"up\",\"weight\":100}")
                .contains("\"adjustment\":{\"status\":\"draining\",\"weight\":7,\"reason\":\"new disk\"}");
        assertThat(runSuccessfully("offline", "orders", "a")).contains("maintenance  7 ");
        assertThat(runSuccessfully("reset", "orders", "a"))
                .contains("up      100")
                .doesNotContain("operator");
        assertThat(runSuccessfully("reset", "orders", "a")).contains("up      100");
    }

    @Test
    void a_weight_does_not_change_how_long_an_instance_is_out_of_service() throws InterruptedException {
        runSuccessfully("offline", "orders", "a", "--reason", "bad RAM");
        ProgramResult shortened = run("weight", "orders", "a", "50", "--for", "6s");
        assertThat(shortened.status()).isOne();
        assertThat(shortened.err()).contains("was set to maintenance", "without a time limit");
        assertThat(client.kv().get("discovery/orders/overrides/a").orElseThrow().lease())
                .isZero();

        runSuccessfully("drain", "orders", "a", "--for", "2h");
        runSuccessfully("weight", "orders", "a", "50");
        assertThat(runSuccessfully("show", "orders", "a")).containsPattern("for another (1h59m|2h)\n");
    }

    @Test
    void a_misspelled_setting_is_rejected_and_an_unknown_service_is_reported() throws InterruptedException {
        assertThat(run("settings", "orders", "self-preservaton=off").err())
                .isEqualTo("Error: unknown setting self-preservaton; did you mean self-preservation?\n");
        assertThat(client.kv().get("discovery/orders/settings")).isEmpty();
        assertThat(run("settings", "ordres", "mode=tcp").err()).startsWith("ordres has no instances.");
    }

    @Test
    void a_drain_says_if_no_consumer_can_acknowledge_it() throws InterruptedException {
        Await.until(
                () -> client.kv().get(Get.prefix("discovery.consumers/orders/")).count() == 0);
        assertThat(run("drain", "orders", "a", "--wait", "1ms").err()).contains("the command has only waited");
    }

    @Test
    void an_unknown_instance_is_rejected_unless_ahead_is_set() throws InterruptedException {
        ProgramResult typed = run("drain", "orders", "x");
        assertThat(typed.status()).isEqualTo(1);
        assertThat(typed.err()).isEqualTo("Error: the registry has no instance orders/x; known instances: a, b\n");
        assertThat(runSuccessfully("drain", "orders", "x", "--ahead")).contains("x   -        absent");
        assertThat(run("reset", "orders", "x"))
                .isEqualTo(new ProgramResult(0, "", "x is not registered; it gets calls when it registers\n"));
        assertThat(run("reset", "orders", "x").status()).isEqualTo(1);
        assertThat(run("list", "nobody").err())
                .isEqualTo("Error: the registry has no service nobody;"
                        + " if it had instances, see: pharos services events nobody\n");
    }

    @Test
    void settings_are_changed_one_by_one() throws InterruptedException {
        assertThat(runSuccessfully("settings", "orders")).isEmpty();
        assertThat(runSuccessfully("settings", "orders", "self-preservation=0.3", "mode=tcp"))
                .isEqualTo("mode=tcp\nself-preservation=0.3\n");
        assertThat(runSuccessfully("settings", "orders", "mode=", "x=1=2")).isEqualTo("self-preservation=0.3\nx=1=2\n");
        assertThat(runSuccessfully("settings", "orders", "-o", "json"))
                .isEqualTo("{\"self-preservation\":\"0.3\",\"x\":\"1=2\"}\n");
        assertThat(runSuccessfully("show", "orders"))
                .contains("settings   self-preservation=0.3, x=1=2\n", "consumers  0\n", "orders/b\n");
        ProgramResult wrong = run("settings", "orders", "self-preservation=30%");
        assertThat(wrong.status()).isEqualTo(128);
        assertThat(wrong.err())
                .isEqualTo("Error: self-preservation must be off or a fraction from 0 to 1, such as 0.3: 30%\n");
        assertThat(runSuccessfully("settings", "orders", "self-preservation=", "x="))
                .isEmpty();
    }

    @Test
    void programs_that_preserve_lost_instances_are_reported() throws InterruptedException {
        client.kv().put("discovery.consumers/orders/1", "57 preserving");
        client.kv().put("discovery.consumers/orders/2", "57");
        client.kv().put("discovery.consumers/gone/1", "57 preserving");
        put("orders/instances/lost", "{host:'10.0.0.9',ports:{http:80}}");
        client.kv().delete("discovery/orders/instances/lost");
        String summary = "1 of 2 consumers preserve instances that the registry has lost";
        assertThat(run("list", "orders").err()).startsWith("orders: " + summary + "; lost most recently: lost");
        assertThat(runSuccessfully("show", "orders")).contains("2; " + summary + "\n");
        assertThat(run("drain", "orders", "typo").err()).contains("known instances: a, b; " + summary);
        runSuccessfully("weight", "orders", "lost", "50");
        assertThat(run("reset", "orders", "lost").status()).isZero();
        runSuccessfully("drain", "orders", "lost");
        assertThat(client.kv().get("discovery/orders/overrides/lost")).isPresent();
        assertThat(run("list", "gone").err())
                .contains("Error: the registry has no service gone;", "; 1 of 1 consumers preserve");
        client.kv().delete(Delete.prefix("discovery.consumers/"));
    }

    @Test
    void a_drain_can_wait_for_all_followers() throws InterruptedException {
        try (DiscoveryClient consumer = DiscoveryClient.of(client, DiscoveryOptions.defaults())) {
            consumer.service("orders").ready().join();
            while (client.kv().get(Get.prefix("discovery.consumers/orders/")).count() == 0) {
                LockSupport.parkNanos(1_000_000);
            }
            runSuccessfully("drain", "orders", "a", "--wait", "60s");
            assertThat(runSuccessfully("drain", "orders", "a", "--wait", "60s")).contains("draining");
            runSuccessfully("weight", "orders", "a", "7");
            runSuccessfully("drain", "orders", "a", "--wait", "60s", "--reason", "again", "--ahead");
            ProgramResult ahead = run("drain", "orders", "not-started", "--wait", "60s", "--ahead");
            assertThat(ahead.status()).isZero();
            assertThat(ahead.err()).contains("did not wait");
            client.kv().put("discovery.consumers/orders/hanging", "1");
            assertThat(run("drain", "orders", "b", "--wait", "1ms").err()).isEqualTo("""
                            no instance of orders is available now
                            Error: the drain was applied, but not all 2 consumers of orders acknowledged it in time; \
                            see: pharos services callers orders
                            """);
            ProgramResult repeated = run("drain", "orders", "b", "--wait", "1ms");
            assertThat(repeated.status()).isOne();
            assertThat(repeated.err()).contains("not all 2 consumers");
            client.kv().put("discovery.consumers/orders/hanging", "1 preserving");
            assertThat(run("drain", "orders", "lost", "--wait", "1ms", "--ahead")
                            .status())
                    .isOne();
            client.kv().delete("discovery.consumers/orders/hanging");
        }
    }

    @Test
    void overrides_stop_the_calls_to_preserved_instances() throws IOException, InterruptedException {
        try (ServerSocket service = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress());
                DiscoveryClient consumer = DiscoveryClient.of(client)) {
            for (String id : List.of("a", "b", "c", "d")) {
                put(
                        "lost/instances/" + id,
                        "{\"host\":\"127.0.0.1\",\"ports\":{\"http\":%d}}".formatted(service.getLocalPort()));
            }
            ServiceView view = consumer.service("lost");
            Await.until(() -> view.snapshot().size() == 4);
            client.kv().delete(Delete.prefix("discovery/lost/instances/"));
            Await.until(() -> client.kv().get(Get.prefix("discovery.consumers/lost/")).keyValues().stream()
                    .anyMatch(ack -> ack.value().toUtf8().contains("preserving")));

            run("weight", "lost", "a", "0", "--ahead");
            run("weight", "lost", "b", "7", "--ahead");
            run("offline", "lost", "c", "--ahead");
            ProgramResult drain = run("drain", "lost", "d", "--ahead", "--wait", "30s");

            assertThat(view.snapshot().preserved()).containsExactly("b");
            assertThat(drain.status()).as(drain.err()).isZero();
        }
        // The commands of other tests would warn about this consumer.
        Get acks = Get.prefix("discovery.consumers/lost/");
        Await.until(() -> client.kv().get(acks).count() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_consumer_that_never_had_a_preserved_instance_acknowledges_its_drain(boolean hasSurvivor)
            throws IOException, InterruptedException {
        Get acks = Get.prefix("discovery.consumers/cut/");
        try (ServerSocket service = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress());
                DiscoveryClient earlier = DiscoveryClient.of(client);
                DiscoveryClient later = DiscoveryClient.of(client)) {
            String record = "{\"host\":\"127.0.0.1\",\"ports\":{\"http\":%d}}".formatted(service.getLocalPort());
            List.of("a", "b", "c", "d").forEach(id -> put("cut/instances/lost-" + id, record));
            if (hasSurvivor) {
                put("cut/instances/survivor", record);
            }
            earlier.service("cut").ready().join();
            client.kv().delete(Delete.prefix("discovery/cut/instances/lost-"));
            assertThat(later.service("cut").ready().join().preserved()).isEmpty();
            Await.until(() -> run("list", "cut").err().contains("1 of 2 consumers preserve"));

            ProgramResult drain = run("drain", "cut", "lost-d", "--wait", "30s");

            assertThat(drain.status()).as(drain.err()).isZero();
            assertThat(earlier.service("cut").snapshot().preserved()).hasSize(3).doesNotContain("lost-d");
            client.kv().put("discovery.consumers/cut/billing/frozen", "1 preserving from=77@billing-3:1");
            assertThat(run("callers", "cut").out()).contains("The drain waits for billing (77@billing-3).");
            client.kv().delete("discovery.consumers/cut/billing/frozen");
        }
        Await.until(() -> client.kv().get(acks).count() == 0);
    }

    @Test
    void an_invalid_command_line_is_rejected_with_a_reason() throws InterruptedException {
        assertThat(run("lits").err()).startsWith("Error: unknown command lits; ");
        assertThat(run("list", "--none").err()).startsWith("Error: unknown flag: --none; ");
        assertThat(run("drain", "orders").status()).isEqualTo(128);
        assertThat(run("weight", "orders", "a", "much").err())
                .isEqualTo("Error: the weight must be an integer: much\n");
        assertThat(run("weight", "orders", "a", "-1").status()).isEqualTo(128);
        assertThat(run("list", "-o", "xml").status()).isEqualTo(4);
        assertThat(run("register", "a", "b").status()).isEqualTo(128);
        assertThat(run("register", "a", "--port", "80").err())
                .isEqualTo("Error: a port must have the form NAME=VALUE, not \"80\"\n");
    }

    @ParameterizedTest
    @CsvSource({
        "services drain a/b c, a/b",
        "services reset a/b c, a/b",
        "services list a/b, a/b",
        "services watch a/b, a/b",
        "apps add a/b, a/b",
        "services list --site Far, Far",
        "services list --command-timeout soon, soon",
        "sites accept Far, Far",
        "top --once --window day, window",
        "quota set prefix x/ --keys many, many",
        "quota set prefix x/ --keys -1, must not be negative",
        "backup --once --to ftp://host, ftp://host",
        "restore --from none --data-dir none --initial-cluster m1=nowhere, nowhere"
    })
    void an_invalid_value_is_a_usage_error(String line, String reason) throws InterruptedException {
        ProgramResult result = pharos(Map.of("ETCDCTL_ENDPOINTS", cluster.endpoint()), line.split(" "));

        assertThat(result.status()).as(result.err()).isEqualTo(128);
        assertThat(result.err()).contains(reason);
    }

    @Test
    void stored_settings_that_are_unreadable_or_full_are_not_a_usage_error() throws InterruptedException {
        put("orders/settings", "hello");
        ProgramResult unreadable = run("settings", "orders", "mode=tcp");
        assertThat(unreadable.status()).isOne();
        assertThat(unreadable.err()).startsWith("Error: ").contains("hello");

        put("orders/settings", "{note:" + "x".repeat(64 * 1024 - 20) + "}");
        ProgramResult full = run("settings", "orders", "balance=leastconn");
        assertThat(full.status()).isOne();
        assertThat(full.err()).contains("a record may have");
    }

    @Test
    void every_command_has_a_help_page() throws InterruptedException {
        assertThat(runSuccessfully()).isEqualTo(runSuccessfully("--help")).contains("--endpoints", "--output", "drain");
        for (Command command : CommandGroup.services().commands()) {
            String name = command.syntax().path();
            assertThat(runSuccessfully("help", name))
                    .isEqualTo(runSuccessfully(name, "--help"))
                    .contains("pharos services " + name + " ");
        }
        assertThat(pharos(Map.of(), "completion", "bash").out())
                .contains("-F _pharos pharos", "'pharos services drain'", "'pharos cluster start'", "--secure");
        assertThat(pharos(Map.of(), "version").out()).containsPattern("^Pharos Version: [0-9]+\\.[0-9]+");
    }

    @Test
    void a_watch_without_a_server_fails() throws InterruptedException {
        ProgramResult result = run("watch", "--endpoints=127.0.0.1:1", "--command-timeout=1s");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("--endpoints");
    }

    private static ProgramResult sites(String... words) throws InterruptedException {
        return pharos(
                Map.of("ETCDCTL_ENDPOINTS", cluster.endpoint()),
                Stream.concat(Stream.of("sites"), Stream.of(words)).toArray(String[]::new));
    }

    @Test
    void a_site_is_drained_and_a_copy_is_removed() throws InterruptedException {
        SiteKeys site = new SiteKeys("far");
        SiteLink.Confirmation now = new SiteLink.Confirmation(Instant.now(), 7, Duration.ZERO);
        String report = new SiteLink.Report("box", "", Duration.ofMinutes(10), Optional.of(now), "", "").encode();
        client.kv().put("sites/far/config/kept/x", "");
        client.kv().put("sites/far/config/x", "");
        client.kv().put("sites/far/discovery/orders/instances/x", "{host:'10.1.0.1',ports:{http:80}}");
        Stream.of(site.reportKey("discovery/"), site.freshKey("discovery/"), site.usableKey("discovery/"))
                .forEach(key -> client.kv().put(key, report));
        assertThat(run("settings", "orders", "failover=Far").err())
                .contains("failover must be a list of up to 8 site names");
        assertThat(run("settings", "orders", "failover=far").status()).isZero();
        runSuccessfully("settings", "payments", "export=true");

        client.kv().delete(site.freshKey("discovery/"));
        assertThat(sites("drain").err()).contains("only 0% of the calls of orders", "nothing was drained");
        assertThat(runSuccessfully("settings", "orders")).isEqualTo("failover=far\n");
        client.kv().put(site.freshKey("discovery/"), "");

        ProgramResult drain = sites("drain", "--wait=0s", "--force");

        assertThat(drain.out()).isEqualTo("Drained: orders, payments\n");
        assertThat(drain.err()).contains("payments has no failover setting").doesNotContain("orders");
        assertThat(sites("list").out()).isEqualTo("""
                SITE  PREFIX      STATE    CONFIRMED   LAG  AGENT
                far   discovery/  current  within 10s  0ms  box

                SERVICE  SITE         CALLS  AVAILABLE  NOTE
                orders   (this site)  0%     2          drained
                orders   far          100%   1          -
                """);
        assertThat(run("list", "orders", "--site=far").out()).contains("10.1.0.1:80");
        assertThat(sites("undrain").out()).isEqualTo("Undrained: orders, payments\n");
        assertThat(runSuccessfully("settings", "orders")).isEqualTo("failover=far\n");
        client.kv().put(site.reportKey("config/kept/"), report);
        client.kv().put(site.reportKey("config/"), report);
        client.kv().put(site.reportKey("config/x"), report);
        assertThat(sites("remove", "far", "--prefix=config/x", "--yes").out()).startsWith("Removed only the link");
        assertThat(client.kv().get("sites/far/config/x")).isPresent();
        assertThat(sites("remove", "far", "--prefix=config/", "--yes").status()).isZero();
        assertThat(client.kv().get(Get.prefix("sites/far/config/")).keyValues())
                .extracting(pair -> pair.key().toUtf8())
                .containsExactly("sites/far/config/kept/x");
        assertThat(sites("list").out()).doesNotContain("config/ ");
        assertThat(sites("remove", "far").err()).contains("--yes");
        assertThat(sites("remove", "far", "--yes").status()).isZero();
        assertThat(client.kv().get(Get.prefix("sites")).count()).isZero();
    }

    @Test
    void a_flag_beats_its_variable() throws InterruptedException {
        assertThat(pharos(
                                Map.of("ETCDCTL_ENDPOINTS", "127.0.0.1:1"),
                                "services",
                                "list",
                                "--endpoints",
                                cluster.endpoint())
                        .out())
                .contains("orders");
    }

    @Test
    void a_reset_fails_if_the_instance_stays_in_maintenance() throws InterruptedException {
        put("orders/instances/a", "{host:'10.0.0.1',ports:{http:80},status:'maintenance'}");

        ProgramResult reset = run("reset", "orders", "a");

        assertThat(reset.status()).isOne();
        assertThat(reset.err()).contains("reports maintenance itself");
    }

    @Test
    void failover_without_a_minimum_causes_a_warning() throws InterruptedException {
        assertThat(run("settings", "orders", "failover=west").err()).contains("min-instances=NUMBER");
        runSuccessfully("settings", "orders", "min-instances=2");
    }
}
