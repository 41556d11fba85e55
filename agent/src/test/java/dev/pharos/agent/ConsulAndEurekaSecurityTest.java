package dev.pharos.agent;

import static dev.pharos.agent.TestAgent.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.agent.ApiClient.Answer;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Campaigns;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What strangers and other tenants can do at the ports of Consul's and Eureka's API. The agent is root. */
@Timeout(900)
@Tag("long")
final class ConsulAndEurekaSecurityTest {
    private static final String REGISTER = "agent/service/register";
    private static final ApiClient CONSUL = ApiClient.consul();
    private static final ApiClient EUREKA = ApiClient.eureka();

    private static final List<String> VALID = """
            PUT agent/service/register {'Name':'f','ID':'f','Port':1,'Tags':['a'],'Meta':{'a':'b'},\
            'Weights':{'Passing':2,'Warning':1},'TaggedAddresses':{'wan':{'Address':'a','Port':2}},\
            'Checks':[{'TTL':'1h','Status':'passing','Notes':'n','Timeout':'1s','Header':{'a':['b']}}]}
            PUT agent/check/register {'Name':'fc','ServiceID':'f','TTL':'1h','DeregisterCriticalServiceAfter':'1h'}
            PUT agent/check/update/fc {'Status':'warning','Output':'o'}
            PUT agent/service/maintenance/f?enable=true&reason=r
            GET health/service/f?passing=false&tag=a&filter=not+(a+in+Service.Tags+or+Service.Meta%5B%22a%22%5D+!=+b)
            GET catalog/node/box?filter=TaggedAddresses.wan.Port==2+and+Tags+is+not+empty&stale
            PUT kv/fuzz/a?flags=1&cas=0
            GET kv/fuzz/?keys&separator=/&wait=1ms
            POST apps/F {'instance':{'instanceId':'e','app':'f','hostName':'h','ipAddr':'10.0.0.1','status':'UP',\
            'port':{'$':80,'@enabled':'true'},'dataCenterInfo':{'name':'MyOwn'},'leaseInfo':{'durationInSecs':90},\
            'metadata':{'weight':'2','a':'b'},'countryId':1}}
            POST apps/F <instance><hostName>h</hostName><app>f</app><ipAddr>i</ipAddr><port enabled='true'>1</port>\
            <dataCenterInfo><name>Amazon</name><metadata><a>b</a></metadata></dataCenterInfo></instance>
            PUT apps/F/e/status?value=DOWN&lastDirtyTimestamp=1
            PUT apps/F/e/metadata?a=b
            GET apps/F/e
            """.lines().toList();
    private static final List<String> PATH_PIECES =
            List.of("|/|%00|%FF|%22|-1|(|..|&|99999999999999999999|+not+|.".split("\\|"));
    private static final List<String> BODY_PIECES =
            List.of(("|null|[]|{}|[null]|{'a':[]}|-1|1e999|0|''|' '|'\\ud800'|'\\u0000'|true|<a>|&#0;|'9999999999999h'|"
                            + "[".repeat(99))
                    .split("\\|"));

    private static LocalCluster cluster;
    private static RawClient direct;
    private static AgentLifecycle running;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = LocalCluster.start(folder.resolve("server"), "--bcrypt-cost=4");
        direct = RawClient.connect(cluster.endpoint());
        direct.put("secret", "classified");
        direct.put("discovery/classified/instances/a", TestSite.instance("10.0.0.1"));
        direct.addUser("orders", "discovery/orders/");
        direct.addUser("revoked", "discovery/classified/");
        direct.addUser("app", "app/");
        direct.enableAuth();
        running = TestAgent.in(folder).start(cluster.endpoint(), "--user=root:secret", CONSUL.flag(), EUREKA.flag());
        await(() -> CONSUL.as("root:secret").get("catalog/services").json());
    }

    @AfterAll
    static void stop() {
        running.close();
        direct.close();
        cluster.close();
    }

    @Test
    void a_stranger_gets_nothing() {
        for (String token : List.of("", "b1gs33cr3t", "root:wrong")) {
            for (String path : List.of("kv/secret", "catalog/services", "agent/services")) {
                assertThat(CONSUL.as(token).get(path).status()).isEqualTo(403);
            }
            assertThat(CONSUL.as(token).send("PUT", REGISTER, "{'Name':'a'}").status())
                    .isEqualTo(403);
            assertThat(EUREKA.as(token).get("apps").headers().firstValue("WWW-Authenticate"))
                    .isPresent();
        }
    }

    @Test
    void a_user_has_only_its_own_keys() {
        ApiClient app = CONSUL.with("Authorization", "Bearer app:secret");
        app.put("kv/app/a?flags=7", "1");
        assertThat(CONSUL.get("kv/app/?recurse&token=app:secret").at("Flags")).containsExactly("7");
        long index = CONSUL.as("root:secret").get("kv/secret").index();
        for (String path : List.of("kv/secret", "kv/secret?stale&wait=1ms&index=" + index, "kv/?keys")) {
            assertThat(app.get(path).status()).as(path).isEqualTo(403);
        }
        assertThat(app.send("DELETE", "kv/secret", "").status()).isEqualTo(403);
    }

    @Test
    void a_user_has_only_its_own_services() {
        ApiClient orders = CONSUL.as("orders:secret");
        CONSUL.as("root:secret").put(REGISTER, "{'Name':'classified','ID':'theirs','Check':{'TTL':'1h'}}");
        orders.put(REGISTER, "{'Name':'orders'}");
        EUREKA.as("orders:secret").must("POST", "apps/ORDERS", ApiClient.eurekaInstance("orders", "e", "10.0.0.2", ""));
        EUREKA.as("orders:secret").put("apps/ORDERS/e", "");

        for (String path :
                List.of("catalog/services", "health/state/any", "catalog/node/box", "agent/services", "agent/checks")) {
            assertThat(CONSUL.as("root:secret").get(path).body()).as(path).contains("classified");
            assertThat(orders.get(path).json().toString()).as(path).doesNotContain("classified");
        }
        assertThat(EUREKA.as("orders:secret").get("apps/delta").at("applications.application.name"))
                .containsExactly("ORDERS");
        assertThat(List.of(
                        orders.get("health/service/classified"),
                        orders.send("PUT", REGISTER, "{'Name':'classified'}"),
                        orders.send("PUT", "agent/service/deregister/theirs", ""),
                        orders.send("PUT", "agent/maintenance?enable=true", ""),
                        EUREKA.as("orders:secret").get("apps/CLASSIFIED"),
                        EUREKA.as("orders:secret").send("PUT", "apps/CLASSIFIED/a/status?value=OUT_OF_SERVICE", ""),
                        EUREKA.as("app:secret").send("DELETE", "apps/ORDERS/e", "")))
                .allSatisfy(
                        answer -> assertThat(answer.status()).as(answer.body()).isEqualTo(403));
        assertThat(orders.send("PUT", "agent/check/pass/service:theirs", "").body())
                .contains("does not have associated TTL");
        assertThat(CONSUL.as("root:secret").get("health/state/critical").at("ServiceID"))
                .contains("theirs");
    }

    @Test
    void a_revocation_reaches_the_view() {
        ApiClient revoked = CONSUL.as("revoked:secret");
        assertThat(revoked.get("health/service/classified").status()).isEqualTo(200);
        CompletableFuture<Answer> names = revoked.next("catalog/services?stale");
        direct.as("root").revoke("revoked");
        assertThat(revoked.get("kv/discovery/classified/?keys").status()).isEqualTo(403);
        await(() ->
                assertThat(revoked.get("health/service/classified").status()).isEqualTo(403));
        await(() -> assertThat(names).isDone());
        assertThat(revoked.get("catalog/services").body()).doesNotContain("classified");
    }

    @Test
    void a_user_can_forge_neither_a_virtual_address_nor_a_check_of_the_node() {
        String instance = ApiClient.eurekaInstance("orders", "vip", "10.6.6.6", ",'secureVipAddress':'classified'");
        assertThat(EUREKA.as("orders:secret")
                        .send("POST", "apps/ORDERS", instance)
                        .body())
                .contains("eureka-vips");
        CONSUL.as("root:secret").put(REGISTER, "{'Name':'victim'}");
        Map<String, String> origins = Map.of(
                "vip",
                instance.replace("'instance'", "'eureka'"),
                "node",
                "{'consul':{'Service':{'Name':'orders'},'Checks':[{'CheckID':'_node_maintenance',"
                        + "'Status':'critical','OfNode':true}]}}");
        origins.forEach((id, origin) -> direct.as("orders")
                .put(
                        "discovery/orders/instances/" + id,
                        "{host:h,status:failing,metadata:{node:box},origin:'" + origin.replace('\'', '"') + "'}"));

        assertThat(CONSUL.as("root:secret").get("health/node/box?consistent").at("CheckID"))
                .contains("_of_node:orders:_node_maintenance")
                .doesNotContain("_node_maintenance");
        assertThat(EUREKA.as("root:secret").get("svips/classified").body())
                .contains("10.0.0.1")
                .doesNotContain("ORDERS");
        direct.as("root").put("discovery/orders/settings", "{eureka-vips:classified}");
        await(() -> assertThat(EUREKA.as("root:secret").get("svips/classified").body())
                .contains("ORDERS"));
        direct.as("root").put("discovery/orders/settings", "{}");
    }

    @Test
    void web_pages_and_large_bodies_are_rejected() {
        assertThat(CONSUL.with("Origin", "https://evil.example")
                        .get("status/leader")
                        .status())
                .isEqualTo(403);
        assertThat(new ApiClient(
                                CONSUL.port(), "/v1/", List.of("User-Agent", "Gecko/1", "Sec-Fetch-Site", "cross-site"))
                        .get("status/leader")
                        .status())
                .isEqualTo(403);
        ApiClient app = CONSUL.as("app:secret");
        app.put("kv/app/large", "x".repeat(512 << 10));
        assertThat(app.send("PUT", "kv/app/large", "x".repeat(1 << 20)).status())
                .isEqualTo(413);
        app.must("DELETE", "kv/app/large", "");
    }

    /** Mutates valid requests. Each must get an answer that was meant, and all lists must stay readable. */
    @Test
    @Tag("campaign")
    void no_request_causes_a_failure() {
        long seed = Campaigns.seed(1);
        Random random = new Random(seed);
        for (int round = 0; round < Campaigns.length(1_500, 20_000); round++) {
            List<String> request =
                    List.of(VALID.get(random.nextInt(VALID.size())).split(" ", 3));
            boolean hasBody = request.size() > 2;
            String path = hasBody ? request.get(1) : mutate(request.get(1), PATH_PIECES, random);
            String body = hasBody ? mutate(request.get(2), BODY_PIECES, random) : "";
            Answer answer = (request.get(1).startsWith("apps") ? EUREKA : CONSUL)
                    .as("root:secret")
                    .send(request.get(0), path, body);
            assertThat(answer.status() == 503 || answer.body().contains("the request failed"))
                    .as("%s %s: %s, with -Dpharos.seed=%d", path, body, answer.body(), seed)
                    .isFalse();
        }
        assertThat(CONSUL.as("root:secret").get("health/state/any").at("CheckID"))
                .contains("fc");
        assertThat(EUREKA.as("root:secret").get("apps").at("applications.application.name"))
                .contains("F");
    }

    private static String mutate(String text, List<String> pieces, Random random) {
        List<MatchResult> tokens = Pattern.compile("'[^']*'|%..|\\w+|\\{[^{}]*}|\\[[^\\[\\]]*]|[/&<>]")
                .matcher(text)
                .results()
                .toList();
        MatchResult token = tokens.get(random.nextInt(tokens.size()));
        return random.nextInt(8) == 0
                ? text
                : text.substring(0, token.start())
                        + pieces.get(random.nextInt(pieces.size()))
                        + text.substring(token.end());
    }
}
