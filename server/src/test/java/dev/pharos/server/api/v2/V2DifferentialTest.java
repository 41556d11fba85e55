package dev.pharos.server.api.v2;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.pharos.server.api.v2.V2Client.Events;
import dev.pharos.server.api.v2.V2Client.Reply;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same v2 requests to Pharos and to a real etcd, and compares statuses, headers and bodies, byte for byte
 * except for times and ids.
 */
@Timeout(600)
@Tag("long")
class V2DifferentialTest {

    private static final long SEED = Campaigns.seed(1);
    private static final int STEPS = Campaigns.length(1_500, 5_000);
    private static final Pattern TTL = Pattern.compile("\"ttl\":(-?\\d+)");
    private static final List<String> VALUES =
            List.of("", "one", "two", "a+b", "%3Cb%3E%26%22%5C%0A", "%C3%A4%E2%80%A8%F0%9F%98%80");
    private static final List<String> INVALID = List.of(
            "ttl=x",
            "ttl=-1",
            "ttl=%2B5",
            "prevIndex=1.5",
            "waitIndex=",
            "recursive=yes",
            "sorted=2",
            "dir=",
            "stream=x",
            "quorum=x",
            "prevValue=",
            "prevExist=maybe",
            "refresh=x",
            "refresh=true",
            "noValueOnSuccess=x",
            "wait=x");

    private final Random random = new Random(SEED);
    private LocalCluster cluster;
    private EtcdProcess process;
    private V2Client pharos;
    private V2Client etcd;

    @BeforeEach
    void start(@TempDir(factory = MemoryFolder.class) Path folder) throws InterruptedException {
        EtcdProcess.requireInstalled();
        Prerequisites.appliesOnlyIf(!EtcdProcess.isAtLeast36(), "This etcd has no v2 API.");
        process = EtcdProcess.builder(folder.resolve("etcd"))
                .flags("--enable-v2", "--heartbeat-interval=10", "--election-timeout=100")
                .start();
        cluster = LocalCluster.start(folder.resolve("pharos"), "--bcrypt-cost=4");
        pharos = V2Client.at(cluster.clientUrl());
        etcd = V2Client.at(process.clientUrl());
        for (V2Client server : List.of(pharos, etcd)) {
            Await.until("the cluster version", () -> server.get("/keys").index() == 3);
        }
    }

    @AfterEach
    void stop() {
        if (process != null) {
            process.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Tag("campaign")
    void random_requests_for_keys_get_the_same_responses_and_events() throws Exception {
        String all = "/keys/?wait=true&recursive=true&stream=true";
        try (Events ours = pharos.watch(all);
                Events theirs = etcd.watch(all)) {
            List<JsonObject> events = new ArrayList<>();
            for (int step = 0; step < STEPS; step++) {
                randomRequest();
                if (step % 50 == 49) {
                    compareEvents(ours, theirs, events);
                    watchThePast(events);
                }
            }
            expireSome();
            compareEvents(ours, theirs, events);
            assertThat(events.stream()
                            .map(event -> event.get("action").getAsString())
                            .distinct())
                    .hasSize(7);
        }
        assertThat(same("GET", "/keys/?recursive=true&sorted=true", "").body()).contains("\"nodes\"");
    }

    private void randomRequest() {
        String key = "/keys" + randomPath();
        StringJoiner form = new StringJoiner("&");
        StringJoiner query = new StringJoiner("&", "?", "").add("sorted=true");
        String method = pick(List.of("PUT", "PUT", "PUT", "PUT", "POST", "DELETE", "DELETE", "GET", "GET", "HEAD"));
        boolean isRefresh = maybe(10, form, "refresh=true&ttl=7000");
        maybe(isRefresh ? 5 : 90, form, "value=" + pick(VALUES));
        maybe(20, random.nextBoolean() ? form : query, "ttl=" + pick(List.of("", "5000", "9000")));
        maybe(15, query, "dir=" + pick(List.of("true", "1", "F")));
        maybe(25, query, "prevExist=" + random.nextBoolean());
        maybe(12, query, "prevValue=" + pick(VALUES.subList(1, VALUES.size())));
        maybe(method.equals("DELETE") ? 12 : 40, query, "recursive=true");
        maybe(10, query, "quorum=true");
        maybe(5, query, "noValueOnSuccess=true");
        maybe(4, query, pick(INVALID));
        maybe(2, form, pick(List.of("value=%zz", "x=%1", "wait=true")));
        if (random.nextInt(8) == 0) {
            Reply current = same("GET", key + "?sorted=true", "");
            JsonObject node = current.status() == 200 ? current.node() : new JsonObject();
            long index = node.has("modifiedIndex") ? node.get("modifiedIndex").getAsLong() : 1;
            query.add("prevIndex=" + (index + random.nextInt(3) / 2));
        }
        same(method, key + query, method.startsWith("P") ? form.toString() : "");
    }

    private String randomPath() {
        StringBuilder path = new StringBuilder();
        for (int depth = pick(List.of(0, 1, 1, 2, 2, 2, 2, 2, 3, 3, 3, 3, 4)); depth > 0; depth--) {
            path.append('/').append(pick(List.of("a", "a", "a", "b", "b", "b", "c-d", "c%20+", "_h")));
        }
        return path + (random.nextInt(10) == 0 ? "/" : "");
    }

    private boolean maybe(int percent, StringJoiner parameters, String parameter) {
        boolean isChosen = random.nextInt(100) < percent;
        if (isChosen) {
            parameters.add(parameter);
        }
        return isChosen;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void compareEvents(Events ours, Events theirs, List<JsonObject> events) throws Exception {
        long last = same("PUT", "/keys/marker", "").index();
        JsonObject event;
        do {
            event = theirs.next();
            assertThat(withoutTimes(String.valueOf(ours.next()))).isEqualTo(withoutTimes(event.toString()));
            events.add(event);
        } while (event.getAsJsonObject("node").get("modifiedIndex").getAsLong() < last);
    }

    /** Asks for the key of an earlier event from a little before it. Some are older than the history. */
    private void watchThePast(List<JsonObject> events) {
        for (int i = 0; i < 5; i++) {
            JsonObject node = pick(events).getAsJsonObject("node");
            long index = Math.max(1, node.get("modifiedIndex").getAsLong() - random.nextInt(20));
            String key = node.get("key").getAsString().replace(" ", "%20");
            same("GET", "/keys" + key + "?wait=true&waitIndex=" + index, "");
        }
    }

    private void expireSome() {
        same("PUT", "/keys/expires/child", "value=1&ttl=5000");
        for (V2Client server : List.of(pharos, etcd)) {
            server.put("/keys/expires", "prevExist=true&ttl=0").ok();
            Await.until("the expiry", () -> server.get("/keys/expires").status() == 404);
        }
        same("GET", "/keys/expires/child", "");
    }

    @Test
    void the_history_ends_at_the_same_index() {
        for (int i = 0; i < 1010; i++) {
            same("PUT", "/keys/k", "value=" + i);
        }
        for (int index = 12; index < 16; index++) {
            assertThat(same("GET", "/keys/k?wait=true&waitIndex=" + index, "").errorCode())
                    .isEqualTo(index < 14 ? 401 : 0);
        }
    }

    @Test
    void users_and_roles_get_the_same_responses() {
        for (String line : authRequests()) {
            String[] words = (line + " ").split(" ", 4);
            String[] login = words[0].split(":", -1);
            same(
                    line,
                    server -> (login.length == 2 ? server.as(login[0], login[1]) : server)
                            .call(words[1], words[2], words[3].strip()));
        }
    }

    private static List<String> authRequests() {
        try (var in = V2DifferentialTest.class.getResourceAsStream("auth-requests.txt")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    @Test
    void members_and_statistics_get_the_same_responses() {
        for (String path : List.of("/members/x", "/nothing", "/stats/nothing")) {
            same("GET", path, "");
        }
        for (String path : List.of("/keys/a", "/members", "/machines", "/stats/self", "/auth/enable")) {
            same("PATCH", path, "");
        }
        same("DELETE", "/members/123", "");
        same("PUT", "/members/123", "{'peerURLs':['http://127.0.0.1:1']}");
        same("POST", "/members", "peerURLs=x");
        for (String path : List.of("/members", "/members/leader", "/stats/self", "/stats/leader", "/stats/store")) {
            assertThat(shape(pharos.get(path))).isEqualTo(shape(etcd.get(path)));
        }
    }

    /** Returns the JSON with a placeholder for each value. */
    private static String shape(Reply reply) {
        return reply.ok().body().replaceAll("([:\\[])\"[^\"]*\"", "$1text").replaceAll(":\\d+", ":number");
    }

    private Reply same(String method, String path, String body) {
        return same(method + " " + path + " " + body, server -> server.call(method, path, body));
    }

    private Reply same(String description, Function<V2Client, Reply> request) {
        Reply expected = request.apply(etcd);
        assertThat(comparable(request.apply(pharos)))
                .as("seed %d: %s", SEED, description)
                .isEqualTo(comparable(expected));
        return expected;
    }

    private static String comparable(Reply reply) {
        StringBuilder text = new StringBuilder().append(reply.status());
        for (String name : List.of("Content-Type", "Allow", "X-Etcd-Index")) {
            text.append(' ').append(reply.headers().allValues(name));
        }
        for (String name : List.of("X-Raft-Index", "X-Raft-Term")) {
            text.append(' ').append(reply.headers().firstValueAsLong(name).isPresent());
        }
        return text + " " + withoutTimes(reply.body());
    }

    private static String withoutTimes(String json) {
        String masked = json.replaceAll("\"expiration\":\"\\d{4}-\\d\\d-\\d\\dT[\\d:]{8}(\\.\\d*[1-9])?Z\"", "expires");
        return TTL.matcher(masked).replaceAll(ttl -> "ttl " + Math.round(Long.parseLong(ttl.group(1)) / 1000.0));
    }
}
