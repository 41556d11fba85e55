package dev.pharos.server.api.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The data of the console and Prometheus' discovery, as programs see them. The browser's side is in console-tests. */
@Timeout(120)
class ConsolePagesTest {
    private static final String INSTANCE =
            "{\"host\":\"::1\",\"ports\":{\"grpc\":9,\"http\":80},\"tags\":[\"a\"],\"metadata\":{\"my.team\":\"x\"}}";

    private static LocalCluster cluster;
    private static ConsoleClient client;

    @BeforeAll
    static void start(@TempDir Path folder) throws InterruptedException {
        cluster = LocalCluster.start(folder);
        client = ConsoleClient.at(cluster.clientUrl());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static JsonElement json(String text) {
        return JsonParser.parseString(text);
    }

    @Test
    void a_level_has_its_keys_and_its_folders_with_their_counts_now_and_earlier() {
        Stream.of("tree/a", "tree/a/1", "tree/a/2/deep", "tree/a0", "tree/gone/1")
                .forEach(key -> client.put(key, ""));
        long before = client.put("tree//empty", "");
        client.call("kv/deleterange", "{'key':'%s'}", ConsoleClient.base64("tree/gone/1"));
        client.put("tree/a/3", "");
        client.put("tree/new/1", "");

        assertThat(client.page("keys?prefix=tree/").get("entries"))
                .isEqualTo(json("[{prefix:'tree//',count:1},{key:'tree/a'},{prefix:'tree/a/',count:3},"
                        + "{key:'tree/a0'},{prefix:'tree/new/',count:1}]"));
        assertThat(client.page("keys?prefix=tree/&revision=" + before).get("entries"))
                .isEqualTo(json("[{prefix:'tree//',count:1},{key:'tree/a'},{prefix:'tree/a/',count:2},"
                        + "{key:'tree/a0'},{prefix:'tree/gone/',count:1}]"));
    }

    @Test
    void an_undo_reverts_one_revision_or_resets_the_folder_to_it() {
        client.put("undo/a", "good");
        long mistake = client.put("undo/a", "bad");
        client.put("undo/b", "later");
        String page = "undo?prefix=undo/&revision=" + mistake;

        assertThat(client.page(page + "&only=true").get("steps"))
                .isEqualTo(json("[{key:'undo/a',action:'REVERT',modRevision:" + mistake + ",value:'Z29vZA=='}]"));
        assertThat(client.page(page).get("steps"))
                .isEqualTo(json("[{key:'undo/b',action:'DELETE',modRevision:" + (mistake + 1) + ",value:''}]"));
    }

    @Test
    void long_lists_and_long_keys_continue_on_the_next_page_without_a_gap() {
        List<String> keys = IntStream.range(1000, 1300)
                .mapToObj(number -> "long/" + number + "x".repeat(number < 1150 ? 0 : 12_000))
                .toList();
        keys.forEach(key -> client.put(key, "Needle"));

        for (String view :
                List.of("keys?prefix=long/", "search?text=LONG/1", "search?prefix=long/&text=needle&values=true")) {
            List<String> listed = new ArrayList<>();
            for (JsonElement next = new JsonPrimitive(""); next != null; ) {
                JsonObject page = client.page(view + "&from=" + next.getAsString());
                assertThat(page.toString().length()).isLessThan(1_200_000);
                page.getAsJsonArray("entries")
                        .forEach(entry ->
                                listed.add(entry.getAsJsonObject().get("key").getAsString()));
                next = page.get("next");
            }
            assertThat(listed.equals(keys)).as(view).isTrue();
        }
    }

    @Test
    void the_sites_have_their_links_and_their_shares_of_the_calls() {
        SiteKeys site = new SiteKeys("far");
        SiteLink.Confirmation now = new SiteLink.Confirmation(Instant.now(), 7, Duration.ZERO);
        String report = new SiteLink.Report("box", "", Duration.ofMinutes(10), Optional.of(now), "", "").encode();
        client.put("sites/far/spread/orders/instances/x", INSTANCE);
        client.put(site.reportKey("spread/"), report);
        client.put(site.usableKey("spread/"), "");
        client.put("spread/orders/instances/y", INSTANCE);
        client.put("spread/orders/settings", "{failover:far,min-instances:4}");

        JsonObject page = client.page("sites?registry=spread");

        assertThat(page.get("links").toString()).contains("\"state\":\"stale\"", "no agent has reported");
        client.put(site.freshKey("spread/"), "");
        assertThat(client.page("sites?registry=spread").get("services"))
                .isEqualTo(json("[{name:orders,isExported:false,sites:[{site:'',share:0.25,available:1,drained:false},"
                        + "{site:far,share:0.75,available:1,drained:false,link:current}]}]"));
    }

    @Test
    void a_lease_that_has_ended_is_found_in_the_past() {
        client.call("lease/grant", "{'ID':-255,'TTL':600}");
        long revision = client.put("job/-ff", "", -255);
        assertThat(client.page("leases?lease=-ff").toString()).contains("\"ttl\":600", "\"expires\":");
        client.call("lease/revoke", "{'ID':-255}");

        assertThat(client.page("leases?lease=-ff").getAsJsonArray("leases")).isEmpty();
        assertThat(client.page("leases?lease=-ff&revision=" + revision).toString())
                .contains("job/-ff");
        assertThat(client.page("coordination?revision=" + revision).toString())
                .contains("\"fencingToken\":" + revision);
    }

    @Test
    void malformed_values_in_the_registry_break_no_page() {
        for (String value : List.of(
                "", "null", "[]", "{\"host\":{}}", "{\"host\":\"h\",\"status\":\"odd\"}", "[".repeat(100_000))) {
            Stream.of(
                            "junk/s/instances/i",
                            "junk/s/overrides/i",
                            "junk/s/settings",
                            "pharos.haproxy/junk/p/status",
                            "pharos.haproxy/junk/status")
                    .forEach(key -> client.put(key, value));
            assertThat(client.page("services?registry=junk&service=s").toString())
                    .contains("\"status\":\"malformed\"");
            assertThat(client.page("overview?registry=junk").toString()).contains("service-unavailable");
            assertThat(client.page("haproxy?registry=junk").getAsJsonArray("proxies"))
                    .isEmpty();
            assertThat(client.get("/sd/prometheus?registry=junk").body()).isEqualTo("[]\n");
        }
    }

    @Test
    void bad_requests_are_explained() {
        assertThat(client.get("/ui/api/nothing").body()).contains("valid pages are access, bundle");
        assertThat(client.get("/ui/api/keys?revision=x").body()).contains("revision must be an integer");
        assertThat(client.get("/ui/api/keys?revision=99999999").body())
                .contains("does not exist; this member is at revision");
        assertThat(client.get("/ui/api/keys?time=noon").body()).contains("use the format 2026-12-25T12:03:00Z");
        assertThat(client.get("/ui/api/keys?time=2001-01-01T00:00:00Z").statusCode())
                .isEqualTo(410);
        assertThat(client.get("/ui/api/leases?lease=xyz").body()).contains("hexadecimal digits");
        assertThat(client.get("/ui/api/keys?" + "a=1&".repeat(101)).statusCode())
                .isEqualTo(414);
        assertThat(client.get("/sd/prometheus?services=typo").statusCode()).isEqualTo(400);
        assertThat(client.get("/ui/api/search").statusCode()).isEqualTo(400);
        assertThat(client.send("POST", "/ui/api/keys", "").statusCode()).isEqualTo(405);
    }

    @Test
    void files_are_compressed_and_revalidated() {
        assertThat(client.get("/ui").headers().firstValue("Location")).hasValue("ui/");
        assertThat(client.with("Accept", "text/html").get("/").headers().firstValue("Location"))
                .hasValue("ui/");
        assertThat(client.get("/").statusCode()).isEqualTo(404);
        HttpResponse<String> page = client.with("Accept-Encoding", "gzip, br").get("/ui/");
        assertThat(page.headers().firstValue("Content-Encoding")).hasValue("gzip");
        assertThat(client.with(
                                "If-None-Match",
                                page.headers().firstValue("ETag").orElseThrow())
                        .get("/ui/")
                        .statusCode())
                .isEqualTo(304);
        assertThat(client.get("/ui/%2e%2e/ConsoleFiles.class").statusCode()).isEqualTo(404);
    }

    @Test
    @Tag("long")
    void a_stream_skips_states_but_ends_at_the_newest() {
        try (Stream<String> stream = client.follow("keys?key=counter")) {
            IntStream.rangeClosed(1, 200).forEach(number -> client.put("counter", "v" + number));
            long versions = stream.takeWhile(line -> !line.contains("\"version\":200"))
                    .filter(line -> line.contains("\"current\""))
                    .count();
            assertThat(versions).isLessThan(199);
        }
    }

    @Test
    void browsers_that_do_not_read_use_up_only_the_budget_of_the_console() throws IOException {
        client.put("large", "x".repeat(1_400_000));
        long revision = client.put("large", "y".repeat(1_400_000));
        String view = "/ui/api/keys?key=large&version=" + revision;
        List<Socket> idle = new ArrayList<>();
        try {
            do {
                idle.add(client.sendRaw(view, "localhost", "application/json"));
            } while (ConsoleClient.statusOf(idle.get(idle.size() - 1)) == 200 && idle.size() < 200);
            assertThat(idle).hasSizeLessThan(200);
            assertThat(client.call("kv/range", "{'key':'%s'}", ConsoleClient.base64("large"))
                            .has("kvs"))
                    .isTrue();
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
        Await.until("the memory is free again", () -> client.get(view).statusCode() == 200);
    }

    @Test
    @Tag("long")
    void a_stream_that_is_not_read_is_closed_and_forgotten() throws IOException {
        client.put("unread", "x".repeat(1_400_000));
        long revision = client.put("unread", "y".repeat(1_400_000));
        try (Stream<String> stream = client.follow("access");
                Socket idle = client.sendRaw(
                        "/ui/api/keys?key=unread&version=" + revision, "localhost", "text/event-stream")) {
            assertThat(ConsoleClient.statusOf(idle)).isEqualTo(200);
            assertThat(stream.dropWhile(line -> !line.contains("\"openPages\":2"))
                            .anyMatch(line -> line.contains("\"openPages\":1")))
                    .isTrue();
        }
    }

    @Test
    void a_filter_never_turns_waiters_into_holders() {
        for (long lease = 0x101; lease <= 0x102; lease++) {
            client.call("lease/grant", "{'ID':%d,'TTL':600}", lease);
            for (String folder : lease == 0x101
                    ? List.of("pool/claims", "data/read", "data/write", "nest/inner")
                    : List.of("pool/claims", "pool/queue", "data/read", "data/write", "nest")) {
                client.put("%s/%x.1".formatted(folder, lease), folder.startsWith("pool") ? "1 pid 1" : "pid 1", lease);
            }
        }

        assertThat(holders("oo")).containsExactly("pool [true, false]");
        assertThat(holders("a")).containsExactly("data [true, false]");
        assertThat(holders("write")).isEmpty();
        client.put("data/102.2", "pid 1", 0x102);
        assertThat(holders("data")).containsExactly("data [true, false, false]");
        client.put("apps/a/topics/prices/w/billing/102.3", "", 0x102);
        assertThat(holders("billing")).isEmpty();
        assertThat(holders("nest")).containsExactly("nest [false]", "nest/inner [true]");
    }

    private static List<String> holders(String filter) {
        return client.page("coordination?filter=" + filter).getAsJsonArray("locks").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(lock -> lock.get("name").getAsString() + " "
                        + lock.getAsJsonArray("contenders").asList().stream()
                                .map(each -> each.getAsJsonObject().get("isHolder"))
                                .toList())
                .toList();
    }

    @Test
    @Tag("long")
    void crafted_files_and_instances_of_a_proxy_cost_little() throws IOException {
        String ports = IntStream.rangeClosed(1, 16)
                .mapToObj(port -> "\"p" + port + "\":" + port)
                .collect(Collectors.joining(","));
        long revision = 0;
        for (int i = 0; i < 100; i++) {
            client.put("crafted/s/instances/" + i, "{\"host\":\"a\",\"ports\":{\"p\":1}}");
            revision = client.put(
                    "crafted/t/instances/" + i,
                    "{\"host\":\"" + i + "h".repeat(100_000) + "\",\"ports\":{" + ports + "}}");
        }
        ByteArrayOutputStream files = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(files)) {
            out.write(("{\"f\":\"" + "b".repeat(500_000) + "\\n " + "a:1 ".repeat(300_000) + "\\n a:1\"}")
                    .getBytes(UTF_8));
        }
        client.call(
                "kv/put",
                "{'key':'%s','value':'%s'}",
                ConsoleClient.base64("pharos.haproxy/crafted/p/generations/1"),
                Base64.getEncoder().encodeToString(files.toByteArray()));
        client.put(
                "pharos.haproxy/crafted/p/status",
                "{generations:[{number:1,time:'2026-01-01T00:00:00Z',revision:" + revision + ",how:''}]}");

        JsonObject sources = client.page("haproxy?registry=crafted")
                .getAsJsonObject("generation")
                .getAsJsonObject("sources");
        assertThat(sources.getAsJsonObject("f").keySet()).isSubsetOf("3");
    }

    @Test
    void a_proxy_says_what_its_services_do_without() {
        client.put("pharos.haproxy/tenants/p/status", "{generations:[],conflicts:['orders: it is left out']}");

        assertThat(client.page("haproxy?registry=tenants").get("proxies").toString())
                .contains("\"conflicts\":[\"orders: it is left out\"]");
    }

    @Test
    void prometheus_gets_targets_with_labels_and_overrides() {
        client.put("discovery/orders/instances/one", INSTANCE);
        client.put("discovery/orders/overrides/one", "{\"status\":\"draining\"}");
        client.put("discovery/orders/instances/portless", "{\"host\":\"h\"}");
        client.put("discovery/orders-old/instances/two", INSTANCE);

        assertThat(json(client.get("/sd/prometheus?service=orders").body())).isEqualTo(json("""
                [{targets: ['[::1]:80'], labels: {
                  __meta_pharos_service: 'orders', __meta_pharos_instance: 'one', __meta_pharos_status: 'draining',
                  __meta_pharos_weight: '100', __meta_pharos_zone: '', __meta_pharos_version: '',
                  __meta_pharos_tags: ',a,', __meta_pharos_metadata_my_team: 'x',
                  __meta_pharos_port_name: 'http'}}]"""));
        assertThat(client.get("/sd/prometheus?service=orders&port=grpc").body()).contains("[::1]:9");
        assertThat(json(client.get("/sd/prometheus?service=orders&service=orders-old")
                                .body())
                        .getAsJsonArray())
                .hasSize(2);
        assertThat(json(client.get("/sd/prometheus").body()).getAsJsonArray()).hasSize(2);
        assertThat(client.get("/sd/prometheus?service=unknown").body()).isEqualTo("[]\n");
    }

    @Test
    @Tag("long")
    void a_huge_service_is_truncated_and_hides_no_other(@TempDir Path folder) throws InterruptedException {
        try (LocalCluster own = LocalCluster.start(folder)) {
            ConsoleClient console = ConsoleClient.at(own.clientUrl());
            console.put("discovery/orders/instances/one", INSTANCE);
            String huge = INSTANCE.replace("\"x\"", "\"" + "x".repeat(60_000) + "\"");
            for (int i = 0; i < 420; i++) {
                console.put("discovery/aaa/instances/" + i, huge);
            }

            Map<String, Boolean> isTruncated = new HashMap<>();
            for (JsonElement target : json(console.get("/sd/prometheus").body()).getAsJsonArray()) {
                JsonObject labels = target.getAsJsonObject().getAsJsonObject("labels");
                isTruncated.put(
                        labels.get("__meta_pharos_service").getAsString(), labels.has("__meta_pharos_truncated"));
            }
            assertThat(isTruncated).isEqualTo(Map.of("aaa", true, "orders", false));
            assertThat(console.get("/sd/prometheus?service=aaa").statusCode()).isEqualTo(503);
            assertThat(console.page("services").toString()).contains("orders");
        }
    }

    @Test
    @Tag("long")
    void a_member_without_a_quorum_gives_prometheus_no_list_but_still_shows_its_pages(@TempDir Path folder)
            throws InterruptedException {
        try (LocalCluster three = LocalCluster.start(folder, 3)) {
            ConsoleClient alone = ConsoleClient.at(three.leader().clientUrl());
            alone.put("discovery/orders/instances/one", INSTANCE);
            three.followers().forEach(LocalServer::stop);

            assertThat(alone.get("/sd/prometheus?service=orders").statusCode()).isEqualTo(503);
            assertThat(alone.get("/sd/prometheus?service=unknown").statusCode()).isEqualTo(503);
            assertThat(alone.page("services").toString()).contains("orders");
        }
    }
}
