package dev.pharos.agent;

import static dev.pharos.agent.TestAgent.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.pharos.agent.ApiClient.Answer;
import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Type;

/** Consul's API on one agent, and what the other APIs make of its instances. */
@Timeout(120)
final class ConsulTest {
    private static final String REGISTER = "agent/service/register";

    private static LocalCluster cluster;
    private static Client client;
    private static TestAgent agent;
    private static AgentLifecycle running;
    private static final ApiClient CONSUL = ApiClient.consul();
    private static final ApiClient EUREKA = ApiClient.eureka();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = LocalCluster.start(folder.resolve("server"));
        client = Client.connect(cluster.endpoint());
        agent = TestAgent.in(folder);
        running = agent.start(cluster.endpoint(), "--allow-check-hosts=127.0.0.1", CONSUL.flag(), EUREKA.flag());
        await(() -> CONSUL.get("catalog/services?consistent").json());
    }

    @AfterAll
    static void stop() {
        running.close();
        client.close();
        cluster.close();
    }

    private static void awaitParked(int queries) {
        await(() -> assertThat(agent.call("GET", "/metrics", "").body())
                .contains("consul_blocked_queries " + queries + "\n"));
    }

    @Test
    void an_instance_of_any_origin_is_seen_by_all_with_its_weight_tags_health_and_drain() throws Exception {
        client.kv().put("discovery/mixed/instances/own", "{host:'10.0.0.1',ports:{http:80},weight:200,tags:[t]}");
        CONSUL.put(
                REGISTER,
                "{'name':'mixed','id':'c','address':'10.0.0.2','port':80,'tags':['t'],"
                        + "'weights':{'passing':3,'warning':1},'check':{'ttl':'1h','status':'passing'}}");
        EUREKA.must(
                "POST",
                "apps/MIXED",
                ApiClient.eurekaInstance("mixed", "e", "10.0.0.3", ",'metadata':{'weight':'4','tags':'t'}"));

        Answer health = CONSUL.get("health/service/MIXED?passing&tag=T");
        assertThat(health.at("Service.ID")).containsExactly("own", "c", "e");
        assertThat(health.at("Service.Weights.Passing")).containsExactly("2", "3", "4");
        Answer app = EUREKA.get("vips/mixed");
        assertThat(app.at("applications.application.instance.ipAddr"))
                .containsExactly("10.0.0.2", "10.0.0.3", "10.0.0.1");
        assertThat(app.at("applications.application.instance.metadata.weight")).containsExactly("3", "4", "2");
        assertThat(app.at("applications.application.instance.metadata.tags")).containsOnly("t");
        await(() -> assertThat(agent.lookUp("t.mixed.service.pharos", Type.SRV))
                .map(srv -> srv.split(" ", -1)[1])
                .containsExactly("200", "300", "400"));

        CONSUL.put("agent/check/fail/service:c", "");
        EUREKA.put("apps/MIXED/e/status?value=OUT_OF_SERVICE", "");
        assertThat(EUREKA.get("apps/mixed").at("application.instance.status"))
                .containsExactly("DOWN", "OUT_OF_SERVICE", "UP");
        assertThat(CONSUL.get("health/checks/mixed").at("CheckID"))
                .containsExactly("service:own", "service:c", "_service_maintenance:e");
        agent.awaitAnswer("mixed.service.pharos", Type.A, "10.0.0.1");

        client.kv().put("discovery/mixed/overrides/own", "{status:draining}");
        assertThat(CONSUL.get("catalog/service/mixed?consistent").at("ServiceID"))
                .containsExactly("c", "e");
        assertThat(EUREKA.get("apps/mixed/own").at("instance.status")).containsExactly("OUT_OF_SERVICE");
        EUREKA.must("DELETE", "apps/MIXED/own/status", "");
        assertThat(CONSUL.get("health/service/mixed?passing").at("Service.ID")).containsExactly("own");
    }

    @Test
    void an_index_rises_exactly_with_the_changes_of_its_result() {
        String health = "health/service/indexed?stale";
        CompletableFuture<Answer> arrival = CONSUL.next(health);
        awaitParked(1);
        CONSUL.put(REGISTER, "{'Name':'indexed','Port':1,'Check':{'TTL':'1h'}}");
        assertThat(arrival.join().at("Checks.Status")).containsExactly("passing", "critical");

        long names = CONSUL.get("catalog/services").index();
        CompletableFuture<Answer> passing = CONSUL.next(health);
        CONSUL.put("agent/check/pass/service:indexed?note=first", "");
        assertThat(passing.join().at("Checks.Output")).contains("first");
        assertThat(CONSUL.get("catalog/services").index()).isEqualTo(names);

        long revision = client.kv().put("unrelated", "").revision();
        CONSUL.put("agent/check/pass/service:indexed?note=second", "");
        CONSUL.put(REGISTER, "{'Name':'unrelated'}");
        assertThat(client.kv()
                        .get("discovery/indexed/instances/box:indexed")
                        .orElseThrow()
                        .modRevision())
                .isLessThan(revision);
        long index = passing.join().index();
        for (long asked : List.of(index, 2 * index)) {
            assertThat(CONSUL.get(health + "&wait=20ms&index=" + asked))
                    .returns(index, Answer::index)
                    .returns(passing.join().body(), Answer::body);
        }

        CompletableFuture<Answer> departure = CONSUL.next(health);
        CONSUL.put("agent/service/deregister/indexed", "");
        assertThat(departure.join().body()).isEqualTo("[]");
        assertThat(departure.join().index()).isGreaterThan(index);
    }

    @Test
    void the_index_of_keys_rises_with_deletions_and_not_with_other_writes() {
        CONSUL.put("kv/app/old", "1");
        CONSUL.put("kv/app/new?flags=18446744073709551615", "2");
        Answer first = CONSUL.get("kv/app/?recurse");
        assertThat(first.at("Flags")).containsExactly("18446744073709551615", "0");
        CONSUL.put("kv/app/old", "1");
        CONSUL.put("kv/other", "1");
        assertThat(CONSUL.get("kv/app/?recurse&wait=20ms&index=" + first.index())
                        .index())
                .isEqualTo(first.index());

        List<CompletableFuture<Answer>> waiting =
                List.of(CONSUL.next("kv/app/?recurse"), CONSUL.next("kv/app/old?raw"));
        awaitParked(2);
        long deletion = client.kv().delete("app/old").revision();
        assertThat(waiting.get(0).join().at("Key")).containsExactly("app/new");
        assertThat(waiting.get(1).join().status()).isEqualTo(404);
        assertThat(waiting).allMatch(answer -> answer.join().index() >= deletion);

        long put = client.kv().put("app/new", "3").revision();
        assertThat(CONSUL.get("kv/app/new"))
                .returns(put, Answer::index)
                .returns(List.of("0"), answer -> answer.at("Flags"));
        assertThat(CONSUL.put("kv/app/new?cas=" + (put - 1), "4")).isEqualTo("false");
        assertThat(CONSUL.put("kv/app/new?cas=" + put, "4")).isEqualTo("true");
    }

    @Test
    void one_change_answers_a_crowd() throws IOException {
        String request = "GET /v1/health/service/crowded?index="
                + CONSUL.get("health/service/crowded").index() + " HTTP/1.1\r\n\r\n";
        List<Socket> crowd = new ArrayList<>();
        try {
            for (int i = 0; i < 2000; i++) {
                crowd.add(new Socket(InetAddress.getLoopbackAddress(), CONSUL.port()));
                crowd.get(i).getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
                crowd.get(i).setSoTimeout(60_000);
            }
            awaitParked(crowd.size());
            client.kv().put("discovery/crowded/instances/a", TestSite.instance("10.0.0.1"));
            for (Socket each : crowd) {
                assertThat(each.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
            }
        } finally {
            for (Socket each : crowd) {
                each.close();
            }
        }
    }

    @Test
    @Tag("long")
    void a_watch_ends_soon_after_its_queries() {
        ApiClient member = new ApiClient(URI.create(cluster.clientUrl()).getPort(), "/", CONSUL.headers());
        IntStream.range(0, 50).forEach(key -> CONSUL.get("kv/quiet/" + key + "?wait=1ms&index=999999"));
        await(() -> assertThat(member.get("metrics").body()).containsPattern("mvcc_watcher_total [12]?\\d\n"));
    }

    @Test
    void an_index_from_another_agent_is_kept_unless_a_key_has_gone_since() {
        client.kv().put("moved/gone", "");
        client.kv().put("kept/a", "");
        long index = client.kv().put("moved/a", "").revision();
        client.kv().delete("moved/gone");

        assertThat(CONSUL.get("kv/kept/?recurse&wait=20ms&index=" + index).index())
                .isEqualTo(index);
        assertThat(CONSUL.get("kv/moved/?recurse&index=" + index).at("Key")).containsExactly("moved/a");
    }

    @Test
    void checks_run_and_an_expired_ttl_removes_nothing() throws Exception {
        HttpServer program = HttpServer.create(TestAgent.loopback(0), 0);
        program.createContext("/", exchange -> {
            exchange.sendResponseHeaders(
                    exchange.getRequestMethod().equals("POST")
                            ? Integer.parseInt(exchange.getRequestHeaders().getFirst("X-Code"))
                            : 500,
                    -1);
            exchange.close();
        });
        program.start();
        io.grpc.Server grpc = io.grpc.netty.NettyServerBuilder.forAddress(TestAgent.loopback(0))
                .build()
                .start();
        try {
            CONSUL.put(REGISTER, """
                    {'Name':'checked','Port':1,'Checks':[{'TTL':'10ms','Status':'passing'},
                     {'HTTP':'http://127.0.0.1:%1$d/','Method':'POST','Header':{'X-Code':['429']},'Interval':'1s'},
                     {'TCP':'127.0.0.1:%1$d','Interval':'1s'}, {'GRPC':'%2$s','Interval':'1s'},
                     {'GRPC':'127.0.0.1:%3$d','Interval':'1s','Status':'passing'}]}""".formatted(
                            program.getAddress().getPort(), cluster.endpoint().replace("http://", ""), grpc.getPort()));
            await(() -> assertThat(CONSUL.get("health/checks/checked").at("Status"))
                    .containsExactly("critical", "warning", "passing", "passing", "critical"));
        } finally {
            CONSUL.put("agent/service/deregister/checked", "");
            program.stop(0);
            grpc.shutdownNow();
        }
    }

    @Test
    void the_agent_describes_itself_like_a_client_agent() {
        assertThat(new ApiClient(CONSUL.port(), "/", CONSUL.headers()).get("").status())
                .isEqualTo(200);
        assertThat(CONSUL.get("agent/self").at("Stats.consul.server")).containsExactly("false");
        assertThat(CONSUL.get("agent/members?wan=1").at("Name"))
                .containsExactly(CONSUL.get("agent/members").at("Name").get(0) + "."
                        + CONSUL.get("agent/self").at("Config.Datacenter").get(0));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            PUT    | agent/service/register | {'Name':'a','Check':{'Args':['id']}}                | 501 | --services-dir
            PUT    | agent/service/register | {'Name':'a','Connect':{'Native':true}}               | 501 | Connect
            PUT    | agent/service/register | {'Name':'a','Connect':{'sidecar_service':{}}}        | 501 | Connect
            PUT    | agent/check/register   | {'Name':'a','TTL':'1s','ServiceID':'none'}           | 500 | not exist
            PUT    | agent/service/register | {'Name':'a','Prot':1}                                | 400 | Prot
            PUT    | agent/service/register | {'Name':'a','Check':{'HTTP':'file:/','Interval':1}} | 400 | URL
            PUT    | agent/service/register | {'Name':'a/b'}                                       | 400 | slash
            GET    | agent/service/register |                                                      | 405 | PUT
            PUT    | session/create         |                                                      | 501 | etcdctl lock
            PUT    | kv/lock?acquire=1      |                                                      | 501 | etcdctl lock
            DELETE | kv/?recurse            |                                                      | 400 | all services
            GET    | health/service/a?filter=Service.Nmae==a         | | 400 | Service.Nmae
            GET    | health/service/a?filter=Service.ID+matches+a    | | 400 | not matches
            GET    | health/service/a?wait=5                         | | 400 | unit
            GET    | health/service/a?dc=moon                        | | 500 | No path to datacenter
            """)
    void what_is_not_understood_is_rejected_with_advice(
            String method, String path, String body, int status, String advice) {
        Answer answer = CONSUL.send(method, path, body == null ? "" : body);
        assertThat(answer.status()).as(answer.body()).isEqualTo(status);
        assertThat(answer.body()).contains(advice);
    }

    @Test
    @Tag("nightly")
    void a_service_is_removed_when_it_was_critical_for_long_enough() {
        CONSUL.put(REGISTER, "{'Name':'doomed','Check':{'TTL':'1s','DeregisterCriticalServiceAfter':'1s'}}");
        assertThat(CONSUL.next("health/service/doomed?wait=100s").join().body()).isEqualTo("[]");
    }

    @Test
    @Tag("long")
    void another_site_is_read_from_its_copy_and_never_seems_empty(@TempDir Path folder) throws Exception {
        ApiClient consul = ApiClient.consul();
        try (TestSite a = TestSite.embedded(folder, "a");
                TestSite b = TestSite.embedded(folder, "b")) {
            a.export("orders", "10.1.0.1");
            a.put("config/colour", "red");
            b.startAgent("--import=a=" + a.endpoints(), "--import-prefix=a=config/", consul.flag());
            await(() -> {
                Answer answer = consul.get("health/service/orders?dc=a");
                assertThat(answer.body()).isNotEqualTo("[]");
                assertThat(answer.at("Node.Datacenter")).containsExactly("a");
            });
            assertThat(consul.get("catalog/datacenters").body()).isEqualTo("[\"b\",\"a\"]");
            await(() ->
                    assertThat(consul.get("kv/config/?recurse&dc=a").at("Key")).containsExactly("config/colour"));
            assertThat(consul.send("PUT", "kv/config/colour?dc=a", "").body()).contains("its home");
            assertThat(consul.get("kv/other?dc=a").status()).isEqualTo(503);

            CompletableFuture<Answer> failover = consul.next("health/service/orders?passing");
            b.put("discovery/orders/settings", "{failover:a}");
            assertThat(failover.join().at("Service.Address")).containsExactly("10.1.0.1");
            assertThat(consul.get("health/service/orders?dc=b").body()).isEqualTo("[]");
        }
    }
}
