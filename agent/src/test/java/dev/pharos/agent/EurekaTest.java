package dev.pharos.agent;

import static dev.pharos.agent.TestAgent.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.agent.ApiClient.Answer;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.formats.internal.ConsumerAck;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xml.sax.InputSource;

/** Two agents serve Eureka's API for one cluster. */
@Timeout(120)
final class EurekaTest {
    private static final ApiClient ONE = ApiClient.eureka();
    private static final ApiClient OTHER = ApiClient.eureka();

    private static LocalCluster cluster;
    private static Client client;
    private static List<AgentLifecycle> agents;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = LocalCluster.start(folder.resolve("server"));
        client = Client.connect(cluster.endpoint());
        agents = List.of(
                TestAgent.in(folder.resolve("one")).start(cluster.endpoint(), ONE.flag()),
                TestAgent.in(folder.resolve("other")).start(cluster.endpoint(), OTHER.flag()));
        await(() -> List.of(ONE.get("apps").json(), OTHER.get("apps").json()));
    }

    @AfterAll
    static void stop() {
        agents.forEach(AgentLifecycle::close);
        client.close();
        cluster.close();
    }

    private static void register(String app, String id, String more) {
        assertThat(ONE.send("POST", "apps/" + app, ApiClient.eurekaInstance(app, id, "10.0.0.1", more))
                        .status())
                .isEqualTo(204);
    }

    @Test
    void a_heartbeat_at_any_agent_writes_nothing_and_says_when_to_register_again() {
        register("beating", "a:1", ",'lastDirtyTimestamp':'5'");
        // Both agents have served all applications, so they announce once that they consume the new service.
        await(() -> assertThat(client.kv().get(Get.prefix("discovery.consumers/beating/")).keyValues().stream()
                        .mapToInt(
                                pair -> ConsumerAck.parse(pair.value().toUtf8()).consumers())
                        .sum())
                .isEqualTo(2));
        long revision = client.kv().get(Get.key("any")).revision();
        OTHER.put("apps/BEATING/a%3A1?status=UP&lastDirtyTimestamp=5", "");
        assertThat(client.kv().get(Get.key("any")).revision()).isEqualTo(revision);

        assertThat(OTHER.send("PUT", "apps/BEATING/a:1?lastDirtyTimestamp=6", "")
                        .status())
                .isEqualTo(404);
        client.leases()
                .revoke(client.kv()
                        .get("discovery/beating/instances/a:1")
                        .orElseThrow()
                        .lease());
        assertThat(OTHER.send("PUT", "apps/BEATING/a:1?lastDirtyTimestamp=5", "")
                        .status())
                .isEqualTo(404);
    }

    @Test
    void a_report_of_bad_health_beats_an_override_which_beats_up() {
        register("decided", "a", "");
        OTHER.put("apps/DECIDED/a/status?value=OUT_OF_SERVICE", "");
        for (String reported : List.of("DOWN", "UP")) {
            register("decided", "a", ",'status':'" + reported + "'");
            assertThat(ONE.get("apps/DECIDED/a").at("instance.status"))
                    .containsExactly(reported.equals("UP") ? "OUT_OF_SERVICE" : reported);
        }
        ONE.must("DELETE", "apps/DECIDED/a/status?value=UP", "");
        assertThat(ONE.get("instances/a").at("instance.overriddenStatus")).containsOnly("UNKNOWN");
    }

    @Test
    void a_client_that_applies_the_deltas_needs_no_full_fetch() {
        Map<String, String> known = new HashMap<>();
        apply(ONE.get("apps"), known);
        Random random = new Random(1);
        for (int round = 0; round < 40; round++) {
            String id = "churn-" + random.nextInt(6);
            if (random.nextInt(3) == 0) {
                ONE.send("DELETE", "apps/CHURN/" + id, "");
            } else {
                register("churn", id, random.nextBoolean() ? ",'status':'DOWN'" : "");
            }
            Answer delta = ONE.get("apps/delta");
            apply(delta, known);
            String counts = Stream.of("DOWN", "OUT_OF_SERVICE", "UP")
                    .filter(known::containsValue)
                    .map(status -> status + "_" + Collections.frequency(known.values(), status) + "_")
                    .collect(Collectors.joining());
            assertThat(delta.at("applications.apps__hashcode")).containsExactly(counts);
        }
    }

    /** While all changes are recent, a short delta differs from a full one only in listing them in their order. */
    @Test
    void only_the_client_that_has_fetched_before_gets_a_short_delta() throws Exception {
        register("ordered", "z-early", "");
        await(() -> ONE.get("apps/ORDERED/z-early").json());
        register("ordered", "a-late", "");
        await(() -> ONE.get("apps/ORDERED/a-late").json());
        ApiClient known = ONE.with("X-Forwarded-For", "10.0.1.7");
        known.get("apps");
        ONE.get("apps");

        assertThat(known.get("apps/delta").body()).containsSubsequence("host-z-early", "host-a-late");
        assertThat(ONE.with("X-Forwarded-For", "10.0.1.8").get("apps/delta").body())
                .containsSubsequence("host-a-late", "host-z-early");
        assertThat(fetchDeltaOnNewConnection()).containsSubsequence("host-a-late", "host-z-early");
    }

    @Test
    @Tag("nightly")
    @Timeout(400)
    void a_client_is_not_taken_for_another_one_behind_the_same_load_balancer() throws Exception {
        client.kv().put("discovery/quiet/instances/q", TestSite.instance("10.0.0.1"));
        await(() -> assertThat(ONE.get("apps").body()).contains("QUIET"));
        ApiClient regular = new ApiClient(
                ONE.port(), ONE.base(), List.of("Accept", "application/json", "X-Forwarded-For", "10.0.0.7"));
        // The change leaves the delta after three minutes.
        for (int part = 1; part <= 4; part++) {
            Instant end = Instant.now().plusSeconds(46);
            Await.until(() -> Stream.of(ONE, regular)
                                    .filter(each ->
                                            each.get("apps/delta").body().contains("QUIET"))
                                    .count()
                            == 0
                    || Instant.now().isAfter(end));
        }
        assertThat(regular.get("apps/delta").body()).doesNotContain("QUIET");

        assertThat(regular.with("X-Forwarded-For", "10.0.0.8").get("apps/delta").body())
                .contains("QUIET");
        assertThat(fetchDeltaOnNewConnection()).contains("QUIET");
    }

    private static String fetchDeltaOnNewConnection() throws IOException {
        try (Socket other = new Socket(InetAddress.getLoopbackAddress(), ONE.port())) {
            String request = String.join(
                    "\r\n", "GET /eureka/apps/delta HTTP/1.1", "Host: localhost", "Connection: close", "", "");
            other.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void apply(Answer answer, Map<String, String> known) {
        for (String text : answer.at("applications.application.instance")) {
            JsonObject instance = JsonParser.parseString(text).getAsJsonObject();
            boolean isDeleted = instance.get("actionType").getAsString().equals("DELETED");
            known.compute(
                    instance.get("app") + "/" + instance.get("instanceId"),
                    (id, old) -> isDeleted ? null : instance.get("status").getAsString());
        }
    }

    @Test
    void cancellations_are_no_mass_loss_and_leave_no_lease() {
        List<String> ids = List.of("x", "y", "z");
        ids.forEach(id -> register("leaving", id, ""));
        long lease =
                client.kv().get("discovery/leaving/instances/x").orElseThrow().lease();
        ids.forEach(id -> ONE.must("DELETE", "apps/LEAVING/" + id, ""));
        assertThat(ONE.get("apps/LEAVING").status()).isEqualTo(404);
        await(() -> assertThat(client.leases().find(lease)).isEmpty());
    }

    @Test
    void xml_has_no_entities_and_no_instance_can_spoil_the_list() throws Exception {
        String xml =
                "<instance><hostName>%s</hostName><app>old</app><ipAddr>10.0.0.1</ipAddr><port enabled='true'>81</port>"
                        + "<dataCenterInfo class='x'><name>MyOwn</name></dataCenterInfo><metadata/></instance>";
        assertThat(ONE.send(
                                "POST",
                                "v2/apps/OLD/",
                                "<!DOCTYPE a [<!ENTITY e SYSTEM 'file:///etc/hostname'>]>" + xml.formatted("&e;"))
                        .status())
                .isEqualTo(400);
        ONE.must("POST", "v2/apps/OLD/", xml.formatted("a&amp;b"));
        ONE.put("apps/OLD/a&b/metadata?%3Cx%20y=1&k=%00%3C&@class=evil", "");
        client.kv().put("discovery/forged/instances/<", "{host:h,origin:'{\"eureka\":{\"countryId\":[]}}'}");
        await(() -> ONE.get("apps/FORGED").json());
        assertThat(ONE.send("POST", "apps/FORGED", ApiClient.eurekaInstance("forged", "<", "10.0.0.1", ""))
                        .status())
                .isEqualTo(409);

        String all = ONE.with("Accept", "*/*").get("apps").body();
        assertThat(DocumentBuilderFactory.newDefaultInstance()
                        .newDocumentBuilder()
                        .parse(new InputSource(new StringReader(all)))
                        .getElementsByTagName("k")
                        .item(0)
                        .getTextContent())
                .isEqualTo("\uFFFD<");
        assertThat(all).contains("<port enabled=\"true\">81</port>").doesNotContain("evil");
    }
}
