package dev.pharos.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testservers.TestApplications;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Type;

/** Programs are registered through files and the API. A listening socket stands for each. */
@Timeout(180)
@Tag("long")
class RegistrationTest {
    private static LocalCluster cluster;
    private static Client client;
    private static String credentials;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start(@TempDir Path data) throws InterruptedException {
        cluster = LocalCluster.start(data.resolve("server"), "--bcrypt-cost=4");
        credentials = TestAgent.addApplication(
                data, cluster.endpoint(), "agent", Map.of(Grant.REGISTERS, List.of("legacy", "steady")));
        client = TestAgent.operator(cluster.endpoint());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    private static ServerSocket program() throws IOException {
        return new ServerSocket(0, 1000, InetAddress.getLoopbackAddress());
    }

    /** Collects every value that a consumer could see; a deletion is an empty one. */
    private static Watcher record(String service, List<String> values) {
        return client.watch(
                WatchOptions.prefix("discovery/" + service + "/"),
                batch -> batch.events()
                        .forEach(event -> values.add(event.keyValue().value().toUtf8())));
    }

    @Test
    void a_file_is_followed_through_a_change_a_mistake_a_failure_and_its_removal() throws Exception {
        TestAgent agent = TestAgent.in(folder);
        List<String> values = new CopyOnWriteArrayList<>();
        ServerSocket program = program();
        String definition = "name: legacy\nport: %d\nversion: 1.10\ntags: [%%s]\n".formatted(program.getLocalPort())
                + "checks: [{tcp: '127.0.0.1:%d', interval: 100ms}]".formatted(program.getLocalPort());
        AgentLifecycle running = agent.start(cluster.endpoint(), credentials);
        Watcher watcher = record("legacy", values);
        try (program;
                running;
                watcher) {
            agent.define("legacy.yaml", definition.formatted("old"));
            agent.awaitAnswer("old.legacy.service.pharos", Type.A, "127.0.0.1");
            assertThat(agent.lookUp("box.node.pharos", Type.A)).containsExactly("127.0.0.1");
            agent.define("legacy.yaml", definition.formatted("new"));
            agent.awaitAnswer("new.legacy.service.pharos", Type.A, "127.0.0.1");

            Files.move(folder.resolve("services.d/legacy.yaml"), folder.resolve("services.d/renamed.yaml"));
            TestAgent.await(() ->
                    assertThat(agent.call("GET", "/v1/services", "").body()).contains("renamed"));
            agent.define("renamed.yaml", "prot: 1");
            TestAgent.await(
                    () -> assertThat(agent.call("GET", "/v1/services", "").body())
                            .contains("unknown field \\\"prot\\\"", "registered"));
            assertThat(values).allMatch(value -> value.contains("\"status\":\"up\"") && value.contains("\"1.10\""));

            program.close();
            TestAgent.await(() -> assertThat(
                            agent.lookUp("why.legacy.service.pharos", Type.TXT).toString())
                    .contains("excluded, failing (tcp"));
            Files.delete(folder.resolve("services.d/renamed.yaml"));
            TestAgent.await(() -> assertThat(values).last().isEqualTo(""));
        }
    }

    @Test
    void an_invalid_file_is_listed_with_its_mistake() throws Exception {
        TestAgent agent = TestAgent.in(folder);
        Map<String, String> rejections = Map.of(
                "{}",
                "has no port",
                "port: http",
                "port of the definition must be a whole number",
                "port: 70000",
                "between 1 and 65535",
                "{port: 1, ttl: 5}",
                "a duration such as",
                "{port: 1, name: a/b}",
                "slash",
                "{port: 1, checks: [{tcp: nowhere}]}",
                "HOST:PORT",
                "{port: 1, checks: [{http: 'ftp://x'}]}",
                "ftp",
                "[".repeat(60_000),
                "neither YAML nor JSON");
        AgentLifecycle running = agent.start(cluster.endpoint(), credentials);
        try (running) {
            for (Map.Entry<String, String> rejection : rejections.entrySet()) {
                agent.define(rejection.getKey().hashCode() + ".yaml", rejection.getKey());
            }
            TestAgent.await(() ->
                    assertThat(agent.call("GET", "/v1/services", "").body()).contains(rejections.values()));
        }
    }

    @Test
    void programs_stay_registered_and_up_through_a_kill_and_a_restart_of_the_agent() throws Exception {
        TestAgent agent = TestAgent.in(folder);
        List<String> values = new CopyOnWriteArrayList<>();
        try (TestApplications applications = TestApplications.secure(cluster.endpoint())) {
            applications.add("steady", Preset.SERVICE, Map.of());
        }
        ApiClient consul = ApiClient.consul().as("steady:" + TestApplications.passwordOf("steady"));
        Process process = agent.startProcess(cluster.endpoint(), credentials, consul.flag());
        Watcher watcher = record("steady", values);
        try (watcher;
                ServerSocket program = program()) {
            agent.define("steady.json", "{\"id\": \"file\", \"port\": 1, \"checks\": [{\"command\": [\"true\"]}]}");
            TestAgent.await(() -> consul.put(
                    "agent/service/register",
                    "{'Name':'steady','Port':2,'Check':{'TCP':'127.0.0.1:%d','Interval':'1s','Status':'passing'}}"
                            .formatted(program.getLocalPort())));
            TestAgent.await(() -> assertThat(values).hasSize(2));
            assertThat(agent.startProcess(cluster.endpoint()).waitFor()).isEqualTo(1);
            assertThat(folder.resolve("log")).content().contains("another agent uses");

            process.destroyForcibly().waitFor();
            process = agent.startProcess(cluster.endpoint(), credentials, consul.flag());
            TestAgent.await(() -> assertThat(values).hasSize(4));
            process.destroy();
            process.waitFor();
            process = agent.startProcess(cluster.endpoint(), credentials, consul.flag());
            TestAgent.await(() -> assertThat(values).hasSize(6));
            assertThat(values).allMatch(value -> value.contains("\"status\":\"up\""));

            TestAgent.await(() -> consul.put("agent/service/deregister/steady", ""));
            agent.awaitAnswer("steady.service.pharos", Type.SRV, "1 100 1 7f000001.addr.dc1.pharos.");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void a_rejection_shows_everywhere_and_the_own_check_still_counts() throws Exception {
        TestAgent agent = TestAgent.in(folder);
        ServerSocket program = program();
        try (program;
                LocalCluster small = LocalCluster.start(folder.resolve("small"), "--quota-backend-bytes=200000");
                Client direct = Client.connect(small.endpoint())) {
            AgentLifecycle running = agent.start(small.endpoint());
            try (running) {
                agent.define(
                        "orders.yaml",
                        "{port: %1$d, checks: [{tcp: '127.0.0.1:%1$d', interval: 100ms}]}"
                                .formatted(program.getLocalPort()));
                agent.awaitAnswer("orders.service.pharos", Type.A, "127.0.0.1");
                assertThatThrownBy(() -> direct.kv().put("flood", "x".repeat(200_000)))
                        .hasMessageContaining("space exceeded");

                program.close();

                agent.awaitAnswer("orders.service.pharos", Type.A, "NXDOMAIN");
                assertThat(agent.lookUp("why.orders.service.pharos", Type.TXT).toString())
                        .contains("this agent's check");
                TestAgent.await(() ->
                        assertThat(agent.call("GET", "/health", "").body()).contains("orders", "space exceeded"));
                assertThat(agent.call("GET", "/v1/services", "").body()).contains("\"rejected\"", "space exceeded");
                assertThat(agent.call("GET", "/metrics", "").body()).contains("\npharos_agent_rejections 1");

                Futures.await(direct.rpc()
                        .maintenance()
                        .alarm(
                                AlarmRequest.newBuilder()
                                        .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                                        .setAlarm(AlarmType.NOSPACE)
                                        .setMemberID(small.server().memberId())
                                        .build(),
                                Duration.ofMinutes(1)));
                TestAgent.await(
                        () -> assertThat(agent.call("GET", "/health", "").statusCode())
                                .isEqualTo(200));
            }
        }
    }

    @Test
    void the_last_valid_definition_outlasts_a_restart() throws Exception {
        TestAgent agent = TestAgent.in(folder);
        try (ServerSocket program = program()) {
            for (String text : List.of("name: legacy\nport: " + program.getLocalPort(), "prot: 1")) {
                agent.define("legacy.yaml", text);
                AgentLifecycle running = agent.start(cluster.endpoint(), credentials);
                try (running) {
                    awaitRegistered(agent);
                }
            }
        } finally {
            client.kv().delete(Delete.prefix("discovery/legacy/"));
        }
    }

    @Test
    void the_last_valid_definition_outlasts_a_start_before_its_directory_is_mounted() throws Exception {
        TestAgent agent = TestAgent.in(folder);
        Path services = folder.resolve("services.d");
        Path unmounted = folder.resolve("unmounted");
        try (ServerSocket program = program()) {
            String valid = "# caf\u00e9\nname: legacy\nport: " + program.getLocalPort();
            Files.writeString(services.resolve("legacy.yaml"), valid, StandardCharsets.ISO_8859_1);
            AgentLifecycle first = agent.start(cluster.endpoint(), credentials);
            try (first) {
                awaitRegistered(agent);
            }
            agent.define("legacy.yaml", "prot: 1");
            Files.move(services, unmounted);

            AgentLifecycle second = agent.start(cluster.endpoint(), credentials);
            try (second) {
                // The agent scans its directory right after the start, long before it has loaded the registry.
                agent.awaitAnswer("unknown.service.pharos.", Type.A, "NXDOMAIN");
                Files.move(unmounted, services);
                awaitRegistered(agent);
            }
        } finally {
            client.kv().delete(Delete.prefix("discovery/legacy/"));
        }
    }

    private static void awaitRegistered(TestAgent agent) {
        TestAgent.await(
                () -> assertThat(agent.call("GET", "/v1/services", "").body()).contains("\"registered\""));
    }
}
