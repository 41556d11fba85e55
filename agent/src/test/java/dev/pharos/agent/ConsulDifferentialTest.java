package dev.pharos.agent;

import static dev.pharos.agent.TestAgent.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.agent.ApiClient.Answer;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Campaigns;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends the same random requests to Consul 1.7 and to an agent, and compares the answers. */
@Timeout(900)
@Tag("nightly")
final class ConsulDifferentialTest {
    private static final Set<String> INDEXES = Set.of("CreateIndex", "ModifyIndex");

    private final long seed = Campaigns.seed(System.nanoTime());
    private final Random random = new Random(seed);
    private final ApiClient theirs = ApiClient.consul();
    private final ApiClient ours = ApiClient.consul();

    /** The last answers of Consul and of the agent, by path. */
    private final Map<String, List<Answer>> last = new HashMap<>();

    private final List<String> history = new ArrayList<>();

    @Test
    void the_answers_are_those_of_consul(@TempDir Path folder) throws Exception {
        Process consul = TestAgent.startConsul(folder, -1, theirs.port());
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("server"))) {
            AgentLifecycle agent = TestAgent.in(folder).start(cluster.endpoint(), ours.flag());
            try (agent) {
                await(() -> assertThat(theirs.get("health/service/consul").at("Checks.Status"))
                        .isNotEmpty());
                // The agent shows the checks of its node only while that has an instance.
                both("PUT", "agent/service/register", "{'Name':'first'}");
                compareFields();
                for (int round = 0; round < 1000; round++) {
                    change();
                    IntStream.range(0, 6).forEach(each -> read(randomRead()));
                }
            }
        } catch (AssertionError failure) {
            throw new AssertionError(
                    "with -Dpharos.seed=" + seed + ", after "
                            + history.subList(Math.max(0, history.size() - 4), history.size()) + failure.getMessage(),
                    failure);
        } finally {
            consul.destroyForcibly().waitFor();
        }
    }

    /** Typed clients reject an answer that lacks a field, even where the values must differ from Consul's. */
    private void compareFields() {
        both(
                "PUT",
                "agent/service/register",
                "{'Name':'typed','Address':'10.0.0.1','Port':1,'Tags':['t'],'Check':{'TTL':'1h'}}");
        both("PUT", "kv/typed", "v");
        await(() -> assertThat(theirs.get("health/checks/typed").at("CheckID")).isNotEmpty());
        List<String> missing = new ArrayList<>();
        for (String path : List.of(
                "agent/self",
                "agent/members",
                "agent/services",
                "agent/checks",
                "agent/service/typed",
                "agent/health/service/id/typed",
                "agent/health/service/name/typed",
                "catalog/nodes",
                "catalog/node/box",
                "catalog/node-services/box",
                "catalog/service/typed",
                "health/service/typed",
                "health/checks/typed",
                "health/node/box",
                "health/state/any",
                "kv/typed")) {

            Set<String> expected = fieldsOf(theirs.get(path));
            expected.removeAll(fieldsOf(ours.get(path)));
            expected.forEach(field -> missing.add(path + ": " + field));
        }
        assertThat(missing).isEmpty();
        both("PUT", "agent/service/deregister/typed", "");
    }

    private static Set<String> fieldsOf(Answer answer) {
        Stream<String> headers = answer.headers().map().keySet().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .filter(name -> name.startsWith("x-consul"));
        return Stream.concat(headers, fieldsOf(JsonParser.parseString(answer.body()), ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Leaves out maps whose keys are data, or internals of Consul. */
    private static Stream<String> fieldsOf(JsonElement json, String path) {
        if (json instanceof JsonObject object && !path.matches(".*/(DebugConfig|Stats|Tags|Meta)")) {
            return object.entrySet().stream()
                    .filter(field -> !field.getKey().equals("consul"))
                    .flatMap(field -> Stream.concat(
                            Stream.of(path + "/" + field.getKey()),
                            fieldsOf(field.getValue(), path + "/" + field.getKey())));
        }
        return json instanceof JsonArray array
                ? array.asList().stream().flatMap(item -> fieldsOf(item, path))
                : Stream.empty();
    }

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private String id() {
        return any("a", "b", "c", "d");
    }

    private String key() {
        return any("k/a", "k/b", "k/a/x", "k/a/y%20z", "k/", "kk");
    }

    private void change() {
        String id = id();
        switch (random.nextInt(10)) {
            case 0, 1, 2 -> both("PUT", "agent/service/register", registration(id));
            case 3 -> both("PUT", "agent/service/deregister/" + id, "");
            case 4, 5 -> {
                String status = any("pass", "warn", "fail");
                both(
                        "PUT",
                        "agent/check/" + status + "/service:" + id + any("", "", ":1", ":2") + "?note=" + status,
                        "");
            }
            case 6 ->
                both(
                        "PUT",
                        any("agent/service/maintenance/" + id, "agent/service/maintenance/" + id, "agent/maintenance")
                                + any(
                                        "?enable=true",
                                        "?enable=true&reason=r",
                                        "?enable=false",
                                        "?enable=false",
                                        "?enable=false",
                                        ""),
                        "");
            case 7 -> both("DELETE", "kv/" + key() + any("", "?recurse", "?cas=0", "?cas=INDEX"), "");
            default ->
                both(
                        "PUT",
                        "kv/" + key() + any("?", "?cas=0", "?cas=INDEX", "?cas=1")
                                + any("", "", "&flags=5", "&flags=18446744073709551615"),
                        any("", "1", "2"));
        }
    }

    /** An id keeps its name, because Consul leaves the old one in the checks for a while. */
    private String registration(String id) {
        return "{'ID':'" + id + "','" + any("Name", "name") + "':'" + (id.compareTo("c") < 0 ? "Web" : "db") + "'"
                + any("", ",'Port':80", ",'port':81")
                + any("", ",'Address':'10.0.0.1'", ",'Address':'fd00::1'", ",'Address':'host.example'")
                + Map.of("a", "", "b", ",'Tags':['y','X']", "c", ",'Tags':['x','r=`a b`','x']", "d", ",'Tags':[]")
                        .get(id)
                + any("", ",'Meta':{'k':'v'}", ",'Meta':{'k':'w','node':'n','health':''}")
                + any(
                        "",
                        "",
                        ",'Weights':{'Passing':3,'Warning':1}",
                        ",'enable_tag_override':false",
                        ",'TaggedAddresses':{'wan':{'Address':'10.9.9.9','Port':1}}")
                + any(
                        "",
                        ",'Check':{'TTL':'1h'}",
                        ",'Check':{'ttl':'1h','Status':'passing','Notes':'n'}",
                        ",'Checks':[{'TTL':'1h','Name':'one'},{'TTL':'1h','Status':'warning'}]")
                + any("", "", "", "", "", "", "", "", ",'Unknown':1", ",'Weights':{'Passing':0}")
                + "}";
    }

    private void both(String method, String path, String body) {
        history.add(method + " " + path + " " + body);
        List<Answer> answers = Stream.of(theirs, ours)
                .map(api -> {
                    Answer current = path.contains("INDEX") ? api.get(path.replaceFirst("\\?.*", "")) : null;
                    String index = current == null || current.status() != 200
                            ? "1"
                            : current.at("ModifyIndex").get(0);
                    return api.send(method, path.replace("INDEX", index), body);
                })
                .toList();
        assertThat(summary(answers.get(1))).isEqualTo(summary(answers.get(0)));
    }

    private String randomRead() {
        String name = any("web", "Web", "DB", "none");
        return any(
                "health/service/" + name
                        + any(
                                "",
                                "?passing",
                                "?passing=false",
                                "?tag=x",
                                "?tag=x&tag=Y",
                                "?stale",
                                "?dc=dc1",
                                "?stale&consistent",
                                "?index=-1",
                                "?dc=x",
                                "?node-meta=a:b"),
                "health/service/" + name + "?filter="
                        + URLEncoder.encode(
                                any(
                                        filter(),
                                        "not " + filter(),
                                        filter() + " and " + filter(),
                                        "(" + filter() + " or " + filter() + ") and " + filter()),
                                StandardCharsets.UTF_8),
                "health/checks/" + name,
                "health/state/" + any("any", "passing", "warning", "critical"),
                "health/node/" + any("box", "none"),
                "catalog/service/" + name + any("", "?tag=X", "?filter=ServicePort==80"),
                any(
                        "catalog/services",
                        "catalog/nodes",
                        "catalog/node/box",
                        "catalog/node/none",
                        "catalog/node-services/box",
                        "catalog/datacenters"),
                any(
                        "agent/services",
                        "agent/checks",
                        "agent/service/" + id(),
                        "agent/health/service/id/" + id() + "?format=text"),
                "kv/" + key() + any("", "?raw", "?recurse", "?keys", "?keys&separator=/"),
                "kv/" + key() + any("", "?raw", "?recurse", "?keys", "?keys&separator=/"));
    }

    private String filter() {
        return any(
                "Service.Port == 80",
                "Service.Port != 80",
                "Service.Meta.k == v",
                "Service.Meta[\"k\"] != \"v\"",
                "x in Service.Tags",
                "Service.Tags not contains `y`",
                "k in Service.Meta",
                "Service.Tags is empty",
                "Checks.Status == critical",
                "Checks.Status != passing",
                "\"10.\" in Service.Address",
                "Node.Node == box");
    }

    /** Consul's catalog follows its agent after a moment. */
    private void read(String path) {
        await(() -> {
            List<Answer> now = List.of(theirs.get(path), ours.get(path));
            assertThat(summary(now.get(1))).as(path).isEqualTo(summary(now.get(0)));
            List<Answer> before = last.put(path, now);
            if (before != null && now.get(0).index() > 0) {
                boolean hasChanged = now.get(1).status() != before.get(1).status()
                        || !now.get(1).body().equals(before.get(1).body());
                long rise = now.get(1).index() - before.get(1).index();
                // An index may rise without a change. Ours does so beyond Consul's for empty results, nodes and lists
                // of checks.
                boolean isRight = hasChanged
                        ? rise > 0
                        : rise == 0
                                || (rise > 0
                                        && (now.get(0).index() > before.get(0).index()
                                                || now.get(0).body().length() < 8
                                                || path.matches(".*/(node|state|checks).*")));
                if (!isRight) {
                    history.add("WRONG INDEX of " + path);
                }
            }
        });
        assertThat(history.get(history.size() - 1)).doesNotStartWith("WRONG");
    }

    private static String summary(Answer answer) {
        String text = answer.body().strip();
        boolean isJson = answer.headers().firstValue("Content-Type").orElse("").contains("json") && !text.isEmpty();
        return answer.status()
                + (answer.index() > 0 && answer.status() < 500 ? " with an index " : " ")
                + (answer.status() != 200 ? "" : isJson ? plain(JsonParser.parseString(text), "") : text);
    }

    /** Leaves out what must differ: indexes, the node's id, Consul's own service, and the order of fields. */
    private static Object plain(JsonElement json, String field) {
        if (json instanceof JsonObject object) {
            Map<String, Object> fields = new TreeMap<>();
            object.asMap()
                    .forEach((name, value) -> fields.put(
                            name,
                            INDEXES.contains(name) || (name.equals("ID") && object.has("Datacenter"))
                                    ? ""
                                    : plain(value, name)));
            fields.replace("ContentHash", "");
            // Both write a new output to the catalog only with other changes, and not with the same ones.
            fields.computeIfPresent(
                    "Output", (name, value) -> object.get("ModifyIndex").getAsLong() > 0 ? null : value);
            fields.computeIfPresent("consul", (name, value) -> field.equals("Services") ? null : value);
            return fields;
        }
        if (json instanceof JsonArray array) {
            Stream<String> items = array.asList().stream()
                    .map(item -> plain(item, "").toString())
                    .filter(item -> !item.contains("Service=\"consul\""));
            return (Set.of("Web", "db").contains(field) ? items.sorted() : items).toList();
        }
        return json.isJsonNull() && field.equals("Meta") ? "{}" : json.toString();
    }
}
