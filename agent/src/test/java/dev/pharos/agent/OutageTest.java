package dev.pharos.agent;

import static dev.pharos.agent.RawClient.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pharos.agent.RawClient.WatchStream;
import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.proto.mvccpb.Event;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Type;

/** The cluster goes away and comes back. */
@Timeout(240)
@Tag("long")
class OutageTest {
    private static final String NAME = "orders.service.pharos";

    @Test
    void answers_continue_say_that_they_are_stale_and_survive_a_restart(@TempDir Path folder) throws Exception {
        TestAgent agent = TestAgent.in(folder);
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"));
                Client client = Client.connect(cluster.endpoint())) {
            client.kv().put("discovery/orders/instances/a", "{host:'10.0.0.1',ports:{p:1}}");
            AgentLifecycle first = agent.start(cluster.endpoint());
            try (first) {
                agent.awaitAnswer(NAME, Type.A, "10.0.0.1");
                Instant end = Instant.now().plusSeconds(17);
                Set<Integer> healths = new HashSet<>();
                TestAgent.await(() -> {
                    healths.add(agent.call("GET", "/health", "").statusCode());
                    assertThat(Instant.now()).isAfter(end);
                });
                assertThat(healths)
                        .as("the health of an idle agent, for longer than it takes to be stale")
                        .containsExactly(200);
                assertThat(agent.explain(NAME)).isEmpty();
                cluster.member(0).stop();
                Set<List<String>> answers = new HashSet<>();
                TestAgent.await(() -> {
                    answers.add(agent.lookUp(NAME, Type.A));
                    assertThat(agent.explain(NAME)).contains("STALE_ANSWER", "last responded");
                });
                assertThat(answers).containsExactly(List.of("10.0.0.1"));
                assertThat(agent.lookUp("new.service.pharos", Type.A)).containsExactly("SERVFAIL");
                assertThat(agent.call("GET", "/health", "").statusCode()).isEqualTo(503);
            }
            checkRestartsWithoutCluster(agent, cluster.endpoint());

            AgentLifecycle last = agent.start(cluster.endpoint());
            try (last) {
                cluster.member(0).start();
                TestAgent.await(() -> client.kv().put("discovery/orders/instances/b", "{host:'10.0.0.2',ports:{p:1}}"));
                agent.awaitAnswer(NAME, Type.A, "10.0.0.1", "10.0.0.2");
                TestAgent.await(() -> assertThat(agent.explain(NAME)).isEmpty());
            }
        }
    }

    private static void checkRestartsWithoutCluster(TestAgent agent, String endpoint) throws IOException {
        AgentLifecycle fromDisk = agent.start(endpoint);
        try (fromDisk) {
            agent.awaitAnswer(NAME, Type.A, "10.0.0.1");
            assertThat(agent.explain(NAME)).contains("last responded");
        }
        AgentLifecycle strict = agent.start(endpoint, "--dns-max-stale=15s");
        try (strict) {
            TestAgent.await(() -> assertThat(agent.explain(NAME)).contains("last responded"));
            assertThat(agent.lookUp(NAME, Type.A)).containsExactly("SERVFAIL");
        }
        TestAgent fresh = TestAgent.in(agent.folder().resolve("fresh"));
        AgentLifecycle withoutCopy = fresh.start(endpoint);
        try (withoutCopy) {
            assertThat(fresh.explain(NAME)).contains("has not responded yet");
            assertThat(fresh.lookUp(NAME, Type.A)).containsExactly("SERVFAIL");
        }
    }

    @Test
    @Tag("etcd")
    void reads_and_dns_go_on_while_etcd_is_killed_under_load_and_a_watch_resumes_exactly(@TempDir Path data)
            throws Exception {
        EtcdProcess.requireInstalled();
        TestAgent agent = TestAgent.in(data);
        try (EtcdProcess etcd = EtcdProcess.start(Files.createDirectory(data.resolve("etcd")));
                AgentLifecycle running = new AgentLifecycle();
                RawClient local = RawClient.connect("127.0.0.1:" + agent.etcdPort())) {
            running.own(agent.start(etcd.endpoint(), "--follow=app/"));
            local.put("discovery/orders/instances/1", "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":80}}");
            agent.awaitAnswer("orders.service.pharos", Type.A, "10.0.0.1");
            WatchStream watch = local.watch(prefix("app/"));
            CompletableFuture<Throwable> load = CompletableFuture.supplyAsync(() -> catchThrowable(() -> {
                while (true) {
                    local.put("app/a", "x");
                }
            }));
            TestAgent.await(() -> {
                assertThat(local.getSerializable("app/a")).isEqualTo("x");
                assertThat(TestProxy.metric(agent.httpPort(), "pharos_agent_proxy_local_reads_total"))
                        .isGreaterThan(20);
            });

            etcd.kill();

            assertThat(load.get()).hasMessageStartingWith("UNAVAILABLE");
            assertThat(local.getSerializable("app/a")).isEqualTo("x");
            assertThatThrownBy(() -> local.get("app/a")).hasMessageStartingWith("UNAVAILABLE");
            assertThat(agent.lookUp("orders.service.pharos", Type.A)).containsExactly("10.0.0.1");

            etcd.start();
            TestAgent.await(() -> local.get("app/a"));
            long last = local.put("app/a", "y");
            long version = 0;
            for (long revision = 0; revision < last; ) {
                for (Event event : watch.next().getEventsList()) {
                    assertThat(event.getKv().getVersion()).isEqualTo(++version);
                    revision = event.getKv().getModRevision();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_instances_of_another_cluster_are_not_preserved(boolean isReachable, @TempDir Path folder)
            throws Exception {
        TestAgent agent = TestAgent.in(folder);
        try (LocalCluster staging = LocalCluster.start(folder.resolve("staging"));
                LocalCluster production = LocalCluster.start(folder.resolve("production"));
                Client client = Client.connect(staging.endpoint())) {
            for (String id : List.of("a", "b", "c")) {
                client.kv()
                        .put(
                                "discovery/orders/instances/" + id,
                                "{host:'127.0.0.1',ports:{p:" + agent.httpPort() + "}}");
            }
            AgentLifecycle first = agent.start(staging.endpoint());
            try (first) {
                agent.awaitAnswer(NAME, Type.A, "127.0.0.1");
            }

            if (!isReachable) {
                production.member(0).stop();
            }
            AgentLifecycle second = agent.start(production.endpoint());
            try (second) {
                assertThat(agent.lookUp(NAME, Type.A)).doesNotContain("127.0.0.1");
                if (!isReachable) {
                    production.member(0).start();
                }
                agent.awaitAnswer(NAME, Type.A, "NXDOMAIN");
            }
        }
    }

    @Test
    void without_a_network_the_agent_starts_but_advertises_no_loopback_address(@TempDir Path folder) throws Exception {
        Path services = Files.createDirectory(folder.resolve("services.d"));
        Files.writeString(services.resolve("orders.yaml"), "port: 8080");

        Process agent = new ProcessBuilder(withoutNetwork(folder, "--services-dir=" + services))
                .redirectErrorStream(true)
                .start();

        try (BufferedReader log = agent.inputReader()) {
            assertThat(log.lines()
                            .filter(line -> line.contains("orders.yaml"))
                            .findFirst()
                            .orElse("no line"))
                    .contains("its service is not registered", "set --advertise-host");
        } finally {
            agent.destroy();
            agent.waitFor();
        }
    }

    @Test
    void without_a_network_the_consul_api_does_not_start(@TempDir Path folder) throws Exception {
        assertThat(TestAgent.run(
                        withoutNetwork(folder, "--consul-addr=127.0.0.1:8500").toArray(String[]::new)))
                .contains("set --advertise-host");
    }

    private static List<String> withoutNetwork(Path folder, String flag) throws IOException, InterruptedException {
        return Prerequisites.withoutNetwork(
                TestJvm.program(AgentMain.class.getName()),
                "--endpoints=192.0.2.7:2379",
                "--listen-addr=off",
                "--data-dir=" + folder,
                flag);
    }
}
