package dev.pharos.agent;

import static dev.pharos.agent.TestAgent.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.agent.ApiClient.Answer;
import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.testservers.ServerProcesses;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Consul's and Eureka's API while members and agents fail. */
@Timeout(300)
final class ConsulAndEurekaFaultsTest {
    private static final String HEALTH = "health/service/orders?passing";

    private final ApiClient consul = ApiClient.consul();
    private final ApiClient eureka = ApiClient.eureka();

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void reads_go_on_without_the_cluster_and_no_heartbeat_gets_404() throws Exception {
        TestAgent agent = TestAgent.in(folder);
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"))) {
            AgentLifecycle running = agent.start(cluster.endpoint(), consul.flag(), eureka.flag());
            try (running) {
                await(() -> consul.put("agent/service/register", "{'Name':'orders','Port':1,'Check':{'TTL':'1h'}}"));
                consul.put("agent/check/pass/service:orders", "");
                eureka.must("POST", "apps/ORDERS", ApiClient.eurekaInstance("orders", "e", "10.0.0.1", ""));
                cluster.member(0).stop();
            }
            ApiClient blank = ApiClient.consul();
            AgentLifecycle fresh = TestAgent.in(folder.resolve("fresh")).start(cluster.endpoint(), blank.flag());
            AgentLifecycle restarted = agent.start(cluster.endpoint(), consul.flag(), eureka.flag());
            try (fresh;
                    restarted) {
                CompletableFuture<Answer> withoutView = blank.start("GET", HEALTH, "");
                CompletableFuture<Answer> heartbeat = eureka.start("PUT", "apps/ORDERS/unknown", "");
                Answer stale = consul.get(HEALTH);
                assertThat(stale.at("Service.ID")).containsExactly("orders", "e");
                assertThat(stale.headers().firstValue("X-Consul-KnownLeader")).contains("false");
                assertThat(eureka.get("apps").at("applications.apps__hashcode")).containsExactly("UP_2_");
                consul.put("agent/check/fail/service:orders", "");
                assertThat(List.of(withoutView.join(), heartbeat.join()))
                        .map(Answer::status)
                        .containsOnly(503);

                cluster.member(0).start();
                assertThat(consul.get(HEALTH + "&index=" + stale.index()).at("Service.ID"))
                        .containsExactly("e");
                await(() -> eureka.put("apps/ORDERS/e", ""));
            }
        }
    }

    @Test
    @Tag("long")
    void a_cluster_that_got_users_while_nobody_asked_is_not_open_in_an_outage() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"), "--bcrypt-cost=4");
                RawClient direct = RawClient.connect(cluster.endpoint())) {
            AgentLifecycle running =
                    TestAgent.in(folder).start(cluster.endpoint(), consul.flag(), "--user=root:secret");
            try (running) {
                await(() -> consul.get("catalog/services").json());
                direct.enableAuth();
                await(() -> assertThat(folder.resolve("data/without-users")).doesNotExist());
                cluster.member(0).stop();
                assertThat(consul.send("PUT", "agent/service/register", "{'Name':'a'}")
                                .status())
                        .isEqualTo(403);
            }
        }
    }

    @Test
    @Tag("long")
    void large_keys_and_registrations_do_not_end_a_small_agent() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"))) {
            Process agent = TestAgent.in(folder).startProcess(cluster.endpoint(), consul.flag());
            try {
                await(() -> consul.put("kv/large/a", "a".repeat(500_000)));
                consul.put("kv/large/b", "b".repeat(500_000));
                for (int i = 0; i < 1000; i++) {
                    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), consul.port())) {
                        String request =
                                "GET /v1/kv/large/?recurse&tag=" + i + " HTTP/1.1\r\nAccept-Encoding: gzip\r\n\r\n";
                        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
                    }
                    consul.send(
                            "PUT",
                            "agent/service/register",
                            "{'Name':'a','ID':'%d','Tags':['%s']}".formatted(i, "<".repeat(15_000)));
                }
                consul.put("agent/service/register", "{'Name':'modest'}");
                for (String path :
                        List.of("agent/services", "health/service/a", "catalog/node/box", "kv/large/?recurse")) {
                    await(() -> consul.get(path).json());
                }
            } finally {
                agent.destroyForcibly().waitFor();
            }
        }
    }

    /** Follows a path as clients do, and goes to the other agent after an error. */
    private record Follower(List<Answer> answers, AtomicBoolean isOver) {
        void follow(List<ApiClient> agents, String path) {
            long index = 0;
            for (int failures = 0; !isOver.get(); ) {
                try {
                    Answer answer = agents.get(failures % 2).get(path + "&wait=1m&index=" + index);
                    assertThat(answer.json().toString()).isNotEmpty();
                    answers.add(answer);
                    index = answer.index();
                } catch (CompletionException | AssertionError away) {
                    failures++;
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
                }
            }
        }

        void awaitText(String text) {
            await(() -> assertThat(answers.get(answers.size() - 1).body()).contains(text));
        }
    }

    @Test
    @Tag("long")
    @Tag("campaign")
    void blocking_queries_miss_nothing_when_the_leader_and_an_agent_are_killed() throws Exception {
        List<ApiClient> apis = List.of(consul, ApiClient.consul());
        List<TestAgent> agents = List.of(TestAgent.in(folder.resolve("a")), TestAgent.in(folder.resolve("b")));
        List<Process> processes = new ArrayList<>();
        AtomicBoolean isOver = new AtomicBoolean();
        Follower services = new Follower(new CopyOnWriteArrayList<>(), isOver);
        Follower keys = new Follower(new CopyOnWriteArrayList<>(), isOver);
        int rounds = Campaigns.length(6, 12);
        try (ServerProcesses members = new ServerProcesses(folder.resolve("cluster"), 3);
                Client client = Client.connect(members.endpoints())) {
            String urls = String.join(",", members.endpoints());
            await(() -> client.kv().put("discovery/orders/instances/a", TestSite.instance("first")));
            client.kv().put("app/a", "");
            for (int i = 0; i < 2; i++) {
                processes.add(agents.get(i).startProcess(urls, apis.get(i).flag()));
            }
            new Thread(() -> services.follow(apis, HEALTH)).start();
            new Thread(() -> keys.follow(apis, "kv/app/?keys")).start();
            for (int round = 0; round < rounds; round++) {
                int victim = round % 3 == 0 ? members.awaitLeader() : round % 3 - 1;
                String name = "round-" + round + ".";
                if (round % 3 == 0) {
                    members.kill(victim);
                } else {
                    processes.get(victim).destroyForcibly().waitFor();
                }
                await(() -> client.kv().put("discovery/orders/instances/a", TestSite.instance(name)));
                await(() -> client.kv().put("app/" + name, ""));
                services.awaitText(name);
                keys.awaitText(name);
                client.kv().delete("app/" + name);
                keys.awaitText("[\"app/a\"]");
                if (round % 3 == 0) {
                    members.start(victim);
                } else {
                    processes.set(
                            victim,
                            agents.get(victim)
                                    .startProcess(urls, apis.get(victim).flag()));
                    await(() -> apis.get(victim).get(HEALTH).json());
                }
            }
            assertThat(services.answers())
                    .noneMatch(answer -> answer.body().equals("[]"))
                    .hasSizeLessThan(3 * rounds);
            assertThat(keys.answers()).hasSizeLessThan(4 * rounds);
        } finally {
            isOver.set(true);
            processes.forEach(Process::destroyForcibly);
        }
    }
}
