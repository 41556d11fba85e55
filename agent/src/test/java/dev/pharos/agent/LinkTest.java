package dev.pharos.agent;

import static dev.pharos.agent.TestAgent.await;
import static dev.pharos.agent.TestSite.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink.State;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.testkit.tls.TestCertificate;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.TestApplications;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/** The site b imports from the site a, through a line that can be cut. */
@Timeout(180)
final class LinkTest {
    private static final String SERVICES = "discovery/";
    private static final String CONFIG = "config/";

    @TempDir
    Path folder;

    private TestSite a;
    private TestSite b;
    private FaultInjectingProxy line;
    private String credentials;

    @BeforeEach
    void start() throws InterruptedException {
        a = TestSite.embedded(folder, "a");
        b = TestSite.embedded(folder, "b", "--quota-backend-bytes=8000000", "--bcrypt-cost=4");
        credentials = b.addImporter("agent", "a");
        line = FaultInjectingProxy.forServer(a.endpoints());
    }

    @AfterEach
    void stop() {
        b.close();
        line.close();
        a.close();
    }

    private TestAgent link(String... flags) throws IOException {
        Stream<String> usual = Stream.of(credentials, "--import=a=" + line.endpoint(), "--import-prefix=a=config/");
        return b.startAgent(Stream.concat(usual, Stream.of(flags)).toArray(String[]::new));
    }

    private List<String> changesOf(String prefix, long after) {
        List<String> changes = new CopyOnWriteArrayList<>();
        try (Watcher watcher = b.client.watch(
                WatchOptions.prefix("sites/a/" + prefix).fromRevision(after + 1),
                batch -> batch.events().forEach(event -> {
                    String key = event.key().toUtf8();
                    boolean drains = event.keyValue().value().toUtf8().contains("draining");
                    changes.add((event.isDelete() ? "delete " : drains ? "drain " : "put ")
                            + key.substring(key.lastIndexOf('/') + 1));
                }))) {
            watcher.syncAsync().join();
        }
        return changes;
    }

    @Test
    void only_readable_records_of_exported_services_and_configuration_without_leases_are_copied() throws IOException {
        a.export("orders", "10.0.0.1");
        a.put("discovery/orders/instances/bad", "{");
        a.put("discovery/secret/instances/one", instance("10.0.0.9"));
        a.put("sites/c/discovery/far/settings", "{\"export\":\"true\"}");
        a.put("config/colour", "red");
        a.client
                .kv()
                .put(Put.of("config/lock/1", "").withLease(a.client.leases().grant(Duration.ofHours(1))));

        link();
        b.awaitState("a", SERVICES, State.CURRENT);
        b.awaitState("a", CONFIG, State.CURRENT);

        assertThat(b.read("sites/a/").keySet().stream().filter(key -> !key.startsWith(".link/")))
                .containsExactly("config/colour", "discovery/orders/instances/10.0.0.1", "discovery/orders/settings");
        assertThat(b.link("a", SERVICES).orElseThrow().report().skipped())
                .startsWith("discovery/orders/instances/bad cannot be decoded");
        assertThat(b.link("a", CONFIG).orElseThrow().report().skipped()).startsWith("config/lock/1 has a lease");

        long before = b.put("mark", "");
        a.export("secret");
        a.client.kv().delete("discovery/orders/settings");

        await(() ->
                assertThat(b.read("sites/a/discovery/")).containsOnlyKeys("secret/instances/one", "secret/settings"));
        assertThat(changesOf("discovery/orders/instances/", before))
                .containsExactly("drain 10.0.0.1", "delete 10.0.0.1");
        await(() -> assertThat(b.link("a", SERVICES).orElseThrow().report().skipped())
                .isEmpty());
    }

    @Test
    void a_write_to_a_copy_is_rejected_with_the_name_of_its_home() throws IOException {
        b.put("sites/a/before", "any key may have such a name while there is no link");
        link();
        b.awaitState("a", CONFIG, State.CURRENT);

        for (Operation write : List.of(
                Put.of("sites/a/config/x", ""),
                Delete.prefix("sites/a/"),
                Delete.prefix("sites"),
                Txn.of(Put.of("sites/a/y", "")))) {
            assertThatThrownBy(() -> b.client.kv().commit(Txn.of(write)))
                    .hasMessageContaining("change the originals in site a");
        }
        assertThatThrownBy(() -> b.put("sites/a/config/x", "")).hasMessageContaining("change the originals in site a");
        b.put("sites/other/x", "");
    }

    @Test
    void an_agent_of_another_application_replaces_the_leases_that_it_may_not_renew() throws IOException {
        link();
        b.awaitState("a", SERVICES, State.CURRENT);
        b.stopAgents();
        String marker = new SiteKeys("a").usableKey(SERVICES);
        long lease = b.client.kv().get(marker).orElseThrow().lease();

        credentials = b.addImporter("successor", "a");
        link();

        await(() -> assertThat(b.client.kv().get(marker).orElseThrow().lease()).isNotEqualTo(lease));
        b.awaitState("a", SERVICES, State.CURRENT);
    }

    @Test
    void the_next_agent_replays_what_was_missed_and_keeps_the_step_of_draining() throws IOException {
        a.export("orders", "one", "two");
        link();
        b.awaitState("a", SERVICES, State.CURRENT);
        b.stopAgents();
        long before = b.put("mark", "");
        a.put("discovery/orders/instances/short", instance("h").replace("}}", "},\"status\":\"draining\"}"));
        a.client.kv().delete("discovery/orders/instances/short");
        a.client.kv().delete("discovery/orders/instances/one");

        link();

        b.awaitCopy(a, SERVICES);
        assertThat(changesOf(SERVICES, before)).containsExactly("drain short", "delete short", "delete one");
    }

    @Test
    @Tag("long")
    void a_broken_link_marks_its_answers_and_after_a_compaction_writes_only_the_differences() throws Exception {
        a.export("orders", "stays", "goes");
        a.export("pay", "10.1.0.1");
        b.put("discovery/pay/settings", "{\"failover\":\"a\"}");
        TestAgent agent = link();
        agent.awaitAnswer("pay.service.pharos", Type.A, "10.1.0.1");
        assertThat(agent.explain("pay.service.pharos")).isEmpty();
        b.awaitState("a", SERVICES, State.CURRENT);
        line.block();
        long before = b.put("mark", "");
        a.client.kv().delete("discovery/orders/instances/goes");
        a.export("orders", "stays", "comes");
        a.client.kv().compact(a.put("other", ""));
        for (String name : List.of("pay.service.pharos", "pay.service.a.pharos")) {
            await(() -> assertThat(agent.explain(name)).contains("STALE_ANSWER"));
            assertThat(agent.lookUp(name, Type.A)).containsExactly("10.1.0.1");
        }
        assertThat(agent.call("GET", "/health", "").body()).contains("stale: the copy of discovery/ from the site a");
        List<String> reports = new CopyOnWriteArrayList<>();
        try (Watcher watcher = b.client.watch(
                WatchOptions.prefix(SiteKeys.LINKS),
                batch -> batch.events()
                        .forEach(event -> reports.add(event.keyValue().value().toUtf8())))) {
            watcher.ready().join();

            line.heal();

            b.awaitCopy(a, SERVICES);
            watcher.syncAsync().join();
        }
        assertThat(reports).noneMatch(report -> report.contains("compacted"));
        assertThat(changesOf(SERVICES, before)).containsExactly("put comes", "drain goes", "delete goes");
        await(() -> assertThat(agent.explain("pay.service.pharos")).isEmpty());
    }

    @Test
    @Tag("long")
    void a_restored_source_is_noticed_although_it_has_the_same_id_and_a_higher_revision() throws Exception {
        a.put("config/kept", "old");
        a.backUp();
        a.put("config/kept", "lost");
        link();
        b.awaitCopy(a, CONFIG);
        line.block();
        a.restore();
        IntStream.range(0, 5).forEach(i -> a.put("other", ""));

        line.heal();

        await(() -> assertThat(b.read("sites/a/config/")).containsEntry("kept", "old"));
    }

    @Test
    @Tag("long")
    void a_restored_source_is_noticed_if_it_has_only_deleted_another_key() throws Exception {
        Stream.of("x", "y", "z").forEach(key -> a.put(CONFIG + key, ""));
        a.backUp();
        a.client.kv().delete("config/x");
        link();
        b.awaitCopy(a, CONFIG);
        b.stopAgents();
        a.restore();
        a.client.kv().delete("config/y");

        link();

        b.awaitCopy(a, CONFIG);
    }

    @Test
    @Tag("long")
    void many_services_may_be_exported_at_once() throws IOException {
        IntStream.range(0, 20).forEach(i -> a.put("discovery/s" + i + "/instances/one", instance("h")));
        link();
        b.awaitState("a", SERVICES, State.CURRENT);

        a.client
                .kv()
                .commit(Txn.of(IntStream.range(0, 20)
                        .mapToObj(i -> Put.of("discovery/s" + i + "/settings", "{export:true}"))
                        .toArray(Operation[]::new)));

        b.awaitCopy(a, SERVICES);
    }

    @Test
    @Tag("long")
    void another_source_with_the_same_id_is_rejected() throws Exception {
        a.backUp();
        a.put("config/colour", "red");
        link();
        b.awaitCopy(a, CONFIG);
        b.stopAgents();
        a.restore();
        a.put("config/colour", "wrong");

        b.startAgent(credentials, "--import=a=" + a.endpoints(), "--import-prefix=a=config/");

        b.awaitProblem("a", CONFIG, "two sources have the name a");
    }

    @Test
    @Tag("long")
    void one_revision_may_have_ten_thousand_changes() throws IOException {
        link();
        for (int i = 0; i < 100; i++) {
            String prefix = "config/" + i + "/";
            a.client
                    .kv()
                    .commit(Txn.of(IntStream.range(0, 100)
                            .mapToObj(key -> Put.of(prefix + key, "v"))
                            .toArray(Operation[]::new)));
        }
        b.awaitCopy(a, CONFIG);

        a.client.kv().delete(Delete.prefix(CONFIG));

        b.awaitCopy(a, CONFIG);
    }

    @Test
    @Tag("long")
    void a_broken_link_keeps_services_for_a_time_and_configuration_for_ever() throws IOException {
        a.export("orders", "10.0.0.1");
        a.put("config/colour", "red");
        b.put("discovery/orders/settings", "{\"failover\":\"a\"}");
        TestAgent agent = link("--import-max-stale=4s");
        agent.awaitAnswer("orders.service.pharos", Type.A, "10.0.0.1");
        agent.awaitAnswer("orders.service.a.pharos", Type.A, "10.0.0.1");
        assertThat(agent.lookUp("orders.service.b.pharos", Type.A)).containsExactly("NXDOMAIN");
        assertThat(agent.lookUp("why.orders.service.pharos", Type.TXT))
                .contains("\"site a: 100% of the calls, 1 available; current, confirmed within 10 s\"");
        await(() -> assertThat(agent.call("GET", "/metrics", "").body())
                .contains(
                        "pharos_agent_site_share{service=\"orders\",site=\"a\"} 1\n",
                        "pharos_agent_link_state{prefix=\"config/\",site=\"a\",state=\"current\"} 1\n"));

        line.dropResponses();

        agent.awaitAnswer("orders.service.pharos", Type.A, "NXDOMAIN");
        await(() -> assertThat(agent.lookUp("why.orders.service.a.pharos", Type.TXT))
                .anyMatch(text -> text.contains("site a: dropped, last confirmed")));
        await(() -> assertThat(b.read("sites/a/discovery/")).isEmpty());
        b.awaitState("a", CONFIG, State.STALE);
        assertThat(b.read("sites/a/config/")).containsEntry("colour", "red");

        line.heal();

        agent.awaitAnswer("orders.service.pharos", Type.A, "10.0.0.1");
    }

    @Test
    @Tag("long")
    void a_deletion_that_is_too_large_for_the_feed_empties_the_copy() throws Exception {
        a.put("config/colour", "red");
        // A link leaves out keys of this length, but their deletion is in its feed.
        for (int i = 0; i < 130; i++) {
            a.put("config/" + i + "x".repeat(100_000), "");
        }
        link();
        Await.until(() -> b.read("sites/a/config/").containsKey("colour"));

        a.client.kv().delete(Delete.prefix("config/"));

        Await.until(() -> b.read("sites/a/config/").isEmpty());
    }

    @Test
    @Tag("long")
    void an_empty_source_is_copied_only_after_an_operator_has_accepted_it() throws Exception {
        a.backUp();
        a.put("config/colour", "red");
        link();
        b.awaitCopy(a, CONFIG);

        a.restore();

        b.awaitProblem("a", CONFIG, "pharos sites accept a");
        assertThat(b.read("sites/a/config/")).containsEntry("colour", "red");
        b.client.kv().delete(Delete.prefix(new SiteKeys("a").checkpointPrefix()));
        b.awaitCopy(a, CONFIG);
    }

    @Test
    @Tag("long")
    void wrong_sources_are_rejected_and_the_agent_with_the_right_one_takes_over() throws Exception {
        try (TestSite other = TestSite.embedded(folder, "other")) {
            other.put("config/colour", "wrong");
            a.put("config/colour", "red");
            credentials = b.addImporter("agent", "self", "both");
            link(
                    "--import=self=" + b.endpoints(),
                    "--import-user=self=agent:" + TestApplications.passwordOf("agent"),
                    "--import=both=" + a.endpoints() + "," + other.endpoints());
            b.awaitProblem("self", SERVICES, "a site cannot import itself");
            b.awaitProblem("both", SERVICES, "belong to different clusters");
            b.awaitCopy(a, CONFIG);
            b.stopAgents();

            b.startAgent(credentials, "--import=a=" + other.endpoints(), "--import-prefix=a=config/");

            b.awaitProblem("a", CONFIG, "two sources have the name a");
            assertThat(b.read("sites/a/config/")).containsEntry("colour", "red");
            a.put("config/colour", "green");
            link();
            b.awaitCopy(a, CONFIG);
        }
    }

    @Test
    @Tag("long")
    void a_source_that_sends_too_much_stops_only_itself() throws IOException {
        a.export("greedy");
        link("--import-max-bytes=2000000");
        String large = instance("h").replace("}}", "},\"zone\":\"" + "z".repeat(50_000) + "\"}");
        IntStream.range(0, 50).forEach(i -> a.put("discovery/greedy/instances/" + i, large));
        a.export("orders", "one");
        b.awaitCopy(a, "discovery/orders/");
        await(() -> assertThat(b.link("a", SERVICES).orElseThrow().report().skipped())
                .contains("a quarter of"));
        IntStream.range(0, 48).forEach(i -> a.client.kv().delete("discovery/greedy/instances/" + i));
        b.awaitCopy(a, SERVICES);
        a.put("config/huge", "x".repeat(1_572_700));
        await(() ->
                assertThat(b.link("a", CONFIG).orElseThrow().report().skipped()).contains("is too large"));
        a.client.kv().delete("config/huge");

        IntStream.range(0, 3).forEach(i -> a.put("config/" + i, "x".repeat(800_000)));
        b.awaitProblem("a", CONFIG, "--import-max-bytes");
        a.client.kv().delete("config/2");
        b.awaitCopy(a, CONFIG);

        await(() -> {
            a.put("config/0", UUID.randomUUID() + "x".repeat(800_000));
            assertThat(b.link("a", CONFIG).orElseThrow().problem()).contains("80% of its quota");
        });
        b.put("own", "x".repeat(500_000));
    }

    @Test
    @Tag("long")
    void unreadable_records_take_no_room_from_readable_ones() throws IOException {
        IntStream.range(0, 8).forEach(i -> a.put("discovery/orders/instances/junk" + i, "{".repeat(100_000)));
        a.export("orders", "one");
        a.put("discovery/private/instances/junk", "{");

        link("--import-max-bytes=2000000");
        b.awaitState("a", SERVICES, State.CURRENT);

        assertThat(b.read("sites/a/discovery/")).containsOnlyKeys("orders/instances/one", "orders/settings");
        assertThat(b.link("a", SERVICES).orElseThrow().report().skipped()).endsWith("(and 7 more)");
    }

    @Test
    @Tag("long")
    void settings_and_overrides_arrive_before_their_instances() throws IOException {
        a.export("orders", "one");
        a.put("discovery/orders/overrides/other", "{\"weight\":0}");

        link();
        b.awaitCopy(a, SERVICES);

        assertThat(changesOf(SERVICES, 0)).containsExactly("put other", "put settings", "put one");
    }

    @Test
    @SuppressWarnings("try") // The agent only needs to run.
    @Tag("long")
    void a_link_that_falls_behind_compares_the_states_instead_of_replaying_each_change() throws IOException {
        a.export("busy");
        try (FaultInjectingProxy slow = FaultInjectingProxy.forServer(b.endpoints());
                AgentLifecycle agent =
                        b.newAgent().start(slow.endpoint(), credentials, "--site=b", "--import=a=" + a.endpoints())) {
            b.awaitState("a", SERVICES, State.CURRENT);
            slow.delay(() -> Duration.ofMillis(100));
            // Each of the deletions needs a round trip to the link's own cluster: more than three minutes in all.
            for (int i = 0; i < 1000; i++) {
                a.put("discovery/busy/instances/one", instance("h"));
                a.client.kv().delete("discovery/busy/instances/one");
            }
            a.export("orders", "one");

            b.awaitCopy(a, SERVICES);
        }
    }

    @Test
    @Tag("long")
    @Tag("etcd")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses a POSIX shell")
    void it_imports_from_etcd_over_tls_with_a_user_that_only_reads() throws Exception {
        EtcdProcess.requireInstalled();
        TestCertificate certificate = TestCertificate.create(folder, "etcd");
        String url = EtcdProcess.freeUrl().replace("http:", "https:");
        try (EtcdProcess etcd = EtcdProcess.builder(Files.createDirectory(folder.resolve("etcd")))
                        .clientUrl(url)
                        .flags(
                                "--cert-file=" + certificate.file(),
                                "--key-file=" + certificate.key(),
                                "--bcrypt-cost=4")
                        .launch();
                Client root = ConnectionFlags.of(
                                Map.of(
                                        "endpoints",
                                        url,
                                        "cacert",
                                        certificate.file().toString()),
                                Map.of())
                        .builder()
                        .build()) {
            await(() -> root.kv().put("config/colour", "red"));
            String etcdctl = "ETCDCTL_API=3 " + Prerequisites.program("/usr/bin/etcdctl") + " --endpoints=" + url
                    + " --cacert=" + certificate.file();
            assertThat(TestAgent.run("sh", "-c", """
                    e() { %s "$@"; }
                    e user add root:secret && e role add root && e user grant-role root root &&
                    e user add b:secret && e role add b &&
                    e user grant-role b b && e role grant-permission b --prefix read config/ && e auth enable
                    """.formatted(etcdctl))).contains("Authentication Enabled");

            b.startAgent(
                    b.addImporter("agent", "e"),
                    "--import=e=" + url,
                    "--import-prefix=e=config/",
                    "--import-user=e=b",
                    "--import-cacert=e=" + certificate.file(),
                    "--import-password-file=e=" + Files.writeString(folder.resolve("password"), "secret"));

            b.awaitState("e", CONFIG, State.CURRENT);
            b.awaitProblem("e", SERVICES, "permission denied");
            etcd.stop();
            etcd.launch();
            await(() -> assertThat(TestAgent.run("sh", "-c", etcdctl + " --user=root:secret put config/colour green"))
                    .contains("OK"));
            await(() -> assertThat(b.read("sites/e/config/")).containsEntry("colour", "green"));
        }
    }
}
