package dev.pharos.spring.samples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.pharos.server.embedded.LocalMemberAddress;
import dev.pharos.testkit.selection.Campaigns;
import java.io.IOException;
import java.io.StringReader;
import java.net.http.HttpResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;

/**
 * Spring's clients of Consul and Eureka use an agent unchanged, and the agent answers as Spring's Eureka server does.
 */
@Tag("nightly")
@Timeout(1200)
class AgentApisTest extends AgentFixture {
    private static final Pattern VARYING = Pattern.compile(
            "versions__delta|last(Renewal|Updated)Timestamp|(registration|eviction|serviceUp)Timestamp");

    private final long seed = Campaigns.seed(System.nanoTime());
    private final Random random = new Random(seed);

    private Program unchanged(String name, int port, boolean usesConsul) throws IOException {
        return app("unchanged", """
                spring.application.name=%s server.port=%d spring.cloud.consul.enabled=%b eureka.client.enabled=%b
                spring.config.import=optional:consul:127.0.0.1:%d
                spring.cloud.consul.host=127.0.0.1 spring.cloud.consul.port=%5$d
                spring.cloud.consul.config.enabled=%3$b spring.cloud.consul.discovery.hostname=127.0.0.1
                spring.cloud.consul.discovery.health-check-interval=1s spring.cloud.loadbalancer.cache.ttl=1s
                eureka.client.service-url.defaultZone=http://127.0.0.1:%d/eureka eureka.instance.hostname=localhost
                eureka.client.registry-fetch-interval-seconds=1 eureka.instance.lease-renewal-interval-in-seconds=1
                eureka.instance.lease-expiration-duration-in-seconds=20 logging.level.com.netflix.discovery=debug
                logging.level.org.springframework.cloud.endpoint.event=debug
                spring.cloud.consul.config.watch.wait-time=2
                """.formatted(name, port, usesConsul, !usesConsul, consul, eureka));
    }

    @Test
    void an_application_on_consul_and_one_on_eureka_call_each_other() throws Exception {
        int ordersPort = LocalMemberAddress.reservePort();
        int stockPort = LocalMemberAddress.reservePort();
        String orders = "http://127.0.0.1:" + ordersPort;
        String stock = "http://127.0.0.1:" + stockPort;
        send(consul, "PUT", "/v1/kv/config/orders/shop.days", "1", "*/*");
        Program onEureka = unchanged("stock", stockPort, false);
        Program onConsul = unchanged("orders", ordersPort, true);

        await().until(() -> get(orders + "/call/stock").equals(ordersPort + " nowhere 1, " + stockPort + " nowhere 0"));
        await().until(() -> get(stock + "/call/orders").endsWith(ordersPort + " nowhere 1"));
        send(consul, "PUT", "/v1/kv/config/application/shop.city", "Rome", "*/*");
        await().until(() -> get(orders + "/shop").endsWith("Rome 1"));
        onConsul.awaitOutput("Refresh keys changed");
        assertThat(get(orders + "/actuator/health")).contains("UP");

        onConsul.stop();
        await().until(() -> get(stock + "/instances/orders").equals("[]"));
        assertThat(onConsul.output()).containsOnlyOnce("Refresh keys changed");
        assertThat(onEureka.output()).contains("Got delta update").doesNotContain("Reconcile");
        // The first heartbeat may overtake the registration.
        assertThat(onEureka.output().lines())
                .filteredOn(line -> line.contains("Re-registering"))
                .hasSizeLessThan(2);
        onEureka.kill();
        await().until(() ->
                get("http://127.0.0.1:" + consul + "/v1/health/service/stock").equals("[]"));
    }

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    @Test
    void the_answers_are_those_of_springs_eureka_server() throws Exception {
        int real = LocalMemberAddress.reservePort();
        app(
                        "eureka",
                        "server.port=" + real
                                + " eureka.client.register-with-eureka=false eureka.client.fetch-registry=false"
                                + " eureka.server.use-read-only-response-cache=false eureka.instance.hostname=127.0.0.1"
                                + " eureka.client.service-url.defaultZone=http://127.0.0.1:" + real + "/eureka")
                .awaitOutput("Started Eureka Server");
        await().until(() -> get("http://127.0.0.1:" + real + "/eureka/apps").contains("<applications>"));
        Set<Integer> statuses = new HashSet<>();
        Deque<String> history = new ArrayDeque<>();
        for (int round = 0; round < 1000; round++) {
            String app = any("orders", "stock");
            String id = app + ":" + any("1", "2");
            List<String> change = randomChange(app, id);
            history.addFirst(change.toString());
            String read = any(
                    "apps",
                    "apps/",
                    "apps/" + app,
                    "apps/" + app + "/" + id,
                    "instances/" + id,
                    "vips/" + app,
                    "vips/none");
            for (List<String> request : List.of(change, List.of("GET", read, ""))) {
                // In the XML of a single instance, Spring's server shows the override OUT_OF_SERVICE as DOWN.
                String accept = request.get(1).contains(id)
                        ? "application/json"
                        : any("application/json", "application/xml", "*/*");
                HttpResponse<String> theirs =
                        send(real, request.get(0), "/eureka/" + request.get(1), request.get(2), accept);
                HttpResponse<String> ours =
                        send(eureka, request.get(0), "/eureka/" + request.get(1), request.get(2), accept);
                assertThat(summary(ours))
                        .as(
                                "%s with -Dpharos.seed=%d, after %s",
                                request.get(1),
                                seed,
                                history.stream()
                                        .filter(each -> each.contains(id))
                                        .limit(3)
                                        .toList())
                        .isEqualTo(summary(theirs));
                statuses.add(ours.statusCode());
            }
        }
        assertThat(statuses).contains(200, 204, 400, 404);
    }

    private List<String> randomChange(String app, String id) {
        String path = "apps/" + app.toUpperCase(Locale.ROOT) + "/" + id;
        String status = any("UP", "UP", "DOWN", "STARTING", "OUT_OF_SERVICE");
        String dirty = any("1", "2", "3");
        return switch (random.nextInt(10)) {
            case 0, 1, 2, 3 ->
                List.of(
                        "POST",
                        "apps/" + app.toUpperCase(Locale.ROOT),
                        ("{'instance':{'instanceId':'%s','app':'%s','ipAddr':'10.0.0.1','status':'%s',"
                                                + "'vipAddress':'%s','lastDirtyTimestamp':'%s',")
                                        .formatted(id, any(app, app, app, app, "other"), status, app, dirty)
                                + "'dataCenterInfo':{'@class':'com.netflix.appinfo."
                                + "InstanceInfo$DefaultDataCenterInfo','name':'MyOwn'},"
                                + "'leaseInfo':{'durationInSecs':" + any("3600", "7200")
                                + "},'port':{'$':80,'@enabled':'true'},"
                                + "'securePort':{'$':'443','@enabled':" + any("'false'", "true") + "}"
                                + any(
                                        ",'hostName':'a'",
                                        ",'hostName':'10.0.0.2'",
                                        ",'hostName':'b','homePageUrl':'http://b/?a&b'",
                                        "")
                                + any(
                                        ",'metadata':{}",
                                        ",'metadata':{'management.port':'81','zone':'<a>'}",
                                        ",'metadata':{'weight':'3'}")
                                + "}}");
            case 4 -> List.of("DELETE", path, "");
            case 5 -> List.of("PUT", path + "/status?lastDirtyTimestamp=" + dirty + "&value=" + status, "");
            case 6 -> List.of("DELETE", path + "/status?lastDirtyTimestamp=" + dirty + any("", "&value=UP"), "");
            case 7 -> List.of("PUT", path + "/metadata?colour=" + any("red", "blue"), "");
            default -> List.of("PUT", path + "?status=" + status + any("", "&lastDirtyTimestamp=" + dirty), "");
        };
    }

    private static String summary(HttpResponse<String> answer) throws Exception {
        if (answer.statusCode() != 200 || answer.body().isEmpty()) {
            return Integer.toString(answer.statusCode());
        }
        return answer.body().startsWith("{")
                ? plain(JsonParser.parseString(answer.body()))
                : plain(DocumentBuilderFactory.newDefaultInstance()
                        .newDocumentBuilder()
                        .parse(new InputSource(new StringReader(answer.body())))
                        .getDocumentElement());
    }

    /** Leaves out the servers' times, the order, and the Java type of an empty map. */
    private static String plain(JsonElement json) {
        Stream<String> parts = json.isJsonArray()
                ? json.getAsJsonArray().asList().stream().map(AgentApisTest::plain)
                : json.isJsonObject()
                        ? json.getAsJsonObject().entrySet().stream()
                                .filter(field ->
                                        !VARYING.matcher(field.getKey()).matches()
                                                && !field.getValue().toString().startsWith("\"java.util"))
                                .map(field -> field.getKey() + "=" + plain(field.getValue()))
                        : Stream.of(json.toString());
        return parts.sorted().toList().toString();
    }

    private static String plain(Element element) {
        List<String> parts = new ArrayList<>(List.of(
                element.getAttribute("enabled"), element.getAttribute("class").replaceFirst("^java.util.*", "")));
        for (Node child = element.getFirstChild(); child != null; child = child.getNextSibling()) {
            parts.add(
                    child instanceof Element inner
                            ? plain(inner)
                            : child.getTextContent().strip());
        }
        return VARYING.matcher(element.getTagName()).matches()
                ? ""
                : element.getTagName()
                        + parts.stream()
                                .filter(part -> !part.isEmpty())
                                .sorted()
                                .toList();
    }
}
