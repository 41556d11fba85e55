package dev.pharos.server.api.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who gets what from the console. The user ada may read and write what begins with {@code open/}. */
@Timeout(120)
@Tag("long")
class ConsoleSecurityTest {
    private static final String CSRF = "X-Pharos-Csrf";
    private static final String PUT = "{\"key\":\"" + ConsoleClient.base64("open/new") + "\"}";
    private static final List<String> VIEWS = List.of(
            "overview?registry=hidden",
            "services?registry=hidden",
            "services?registry=hidden&service=s",
            "coordination",
            "keys",
            "keys?prefix=h",
            "search?text=e",
            "search?text=e&values=true",
            "sites",
            "sites?registry=hidden",
            "leases",
            "config",
            "leases?lease=1",
            "haproxy?registry=hidden",
            "access");

    private static LocalCluster cluster;
    private static ConsoleClient anonymous;
    private static ConsoleClient root;
    private static Path auditLog;
    private static long revision;

    @BeforeAll
    static void start(@TempDir Path folder) throws InterruptedException {
        auditLog = folder.resolve("audit.log");
        cluster = LocalCluster.start(
                folder.resolve("data"),
                "--bcrypt-cost=4",
                "--audit-log=" + auditLog,
                "--host-whitelist=*,console.example");
        anonymous = ConsoleClient.at(cluster.clientUrl());
        anonymous.call("lease/grant", "{'ID':1,'TTL':600}");
        anonymous.put("hidden/classified-lock/1", "", 1);
        anonymous.put("hidden/classified/instances/i", "{\"host\":\"h\",\"status\":\"failing\"}");
        anonymous.put("hidden/s/instances/classified", "{\"host\":\"h\"}");
        anonymous.put("pharos.haproxy/hidden/classified/status", "{\"generations\":[]}");
        anonymous.put("hidden/classified/settings", "{\"export\":\"true\"}");
        anonymous.put("sites.links/classified/report/hidden/", "");
        anonymous.put("hidden-classified", "classified");
        anonymous.put("config/classified/application.yml", "a: b");
        revision = anonymous.put("open/key", "value");
        for (String user : List.of("root", "ada", "bob", "classified")) {
            anonymous.call("auth/user/add", "{'name':'%s','password':'secret'}", user);
            anonymous.call("auth/role/add", "{'name':'%s'}", user);
            anonymous.call("auth/user/grant", "{'user':'%s','role':'%1$s'}", user);
            anonymous.call(
                    "auth/role/grant",
                    "{'name':'%s','perm':{'permType':'READWRITE','key':'%s','range_end':'%s'}}",
                    user,
                    ConsoleClient.base64("open/"),
                    ConsoleClient.base64("open0"));
        }
        anonymous.call("auth/enable", "{}");
        root = anonymous.with(
                "Authorization",
                anonymous
                        .call("auth/authenticate", "{'name':'root','password':'secret'}")
                        .get("token")
                        .getAsString());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static HttpResponse<String> logIn(String user, String password) {
        return anonymous
                .with(CSRF, "none")
                .send("POST", "/ui/session", "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(user, password));
    }

    private static String cookieOf(HttpResponse<String> login) {
        return login.headers().firstValue("Set-Cookie").orElseThrow().replaceFirst(";.*", "");
    }

    private static String csrfTokenOf(HttpResponse<String> login) {
        return JsonParser.parseString(login.body())
                .getAsJsonObject()
                .get("csrfToken")
                .getAsString();
    }

    private static ConsoleClient session(String user) {
        HttpResponse<String> login = logIn(user, "secret");
        return anonymous.with("Cookie", "other=1; " + cookieOf(login)).with(CSRF, csrfTokenOf(login));
    }

    @Test
    void without_credentials_there_are_only_the_files() {
        assertThat(anonymous.get("/ui/").statusCode()).isEqualTo(200);
        for (ConsoleClient stranger :
                List.of(anonymous, anonymous.as("nobody"), anonymous.with("Authorization", "forged.1"))) {
            assertThat(VIEWS).allMatch(view -> stranger.get("/ui/api/" + view).statusCode() == 401);
            assertThat(stranger.get("/sd/prometheus").statusCode()).isEqualTo(401);
        }
        assertThat(logIn("ada", "wrong").statusCode()).isEqualTo(401);
    }

    @Test
    void no_page_shows_what_the_roles_do_not_allow_now_or_in_the_past() {
        for (String view : VIEWS) {
            String past = view + (view.contains("?") ? "&" : "?") + "revision=" + revision;
            assertThat(root.page(view).toString()).as(view).contains("classified");
            assertThat(anonymous.as("ada").page(view).toString()).as(view).doesNotContain("classified", "hidden");
            assertThat(anonymous.as("ada").page(past).toString()).as(past).doesNotContain("classified", "hidden");
        }
        assertThat(anonymous
                        .as("ada")
                        .page("keys?key=hidden-classified")
                        .get("key")
                        .toString())
                .doesNotContain("current", "revision");
        assertThat(anonymous.as("ada").get("/ui/api/access?user=root&key=k").statusCode())
                .isEqualTo(403);
    }

    @Test
    void prometheus_is_rejected_instead_of_getting_a_part_of_the_instances() {
        HttpResponse<String> rejected = anonymous.as("ada").get("/sd/prometheus?registry=hidden");
        assertThat(rejected.statusCode()).isEqualTo(403);
        assertThat(rejected.body()).contains("may not read [hidden/");
        assertThat(anonymous.as("ada").get("/sd/prometheus?registry=open").statusCode())
                .isEqualTo(200);
    }

    @Test
    void a_session_needs_both_its_cookie_and_its_csrf_token() {
        HttpResponse<String> login = logIn("ada", "secret");
        assertThat(login.headers().firstValue("Set-Cookie").orElseThrow()).contains("HttpOnly", "SameSite=Strict");
        ConsoleClient cookie = anonymous.with("Cookie", cookieOf(login));
        ConsoleClient both = cookie.with(CSRF, csrfTokenOf(login));
        assertThat(both.send("POST", "/ui/v3/kv/put", PUT).statusCode()).isEqualTo(200);

        for (ConsoleClient half : List.of(
                cookie,
                cookie.with(CSRF, csrfTokenOf(logIn("ada", "secret"))),
                anonymous.with(CSRF, csrfTokenOf(login)),
                anonymous.with("Authorization", cookieOf(login).replaceFirst(".*?=", "")))) {
            assertThat(half.get("/ui/api/keys").statusCode()).isEqualTo(401);
            assertThat(half.send("POST", "/ui/v3/kv/put", PUT).statusCode()).isBetween(400, 403);
        }
        assertThat(both.with("Sec-Fetch-Site", "same-site")
                        .send("POST", "/ui/v3/kv/put", PUT)
                        .statusCode())
                .isEqualTo(403);
        assertThat(both.send("POST", "/v3/kv/put", PUT).statusCode()).isEqualTo(400);
    }

    @Test
    void other_origins_are_allowed_nothing() {
        for (String method : List.of("GET", "OPTIONS")) {
            HttpResponse<String> response =
                    root.with("Origin", "https://evil.example").send(method, "/ui/api/keys", "");
            assertThat(response.headers().firstValue("Access-Control-Allow-Origin"))
                    .isEmpty();
        }
        assertThat(anonymous.send("POST", "/ui/session", "{}").statusCode()).isEqualTo(403);
        assertThat(anonymous
                        .get("/ui/")
                        .headers()
                        .firstValue("Content-Security-Policy")
                        .orElseThrow())
                .contains("default-src 'none'", "frame-ancestors 'none'")
                .doesNotContain("unsafe");
    }

    @Test
    void only_names_that_nobody_else_controls_are_served() throws IOException {
        Map<String, Integer> statuses = Map.of(
                "localhost:1",
                200,
                "10.0.0.1",
                200,
                "[::1]:1",
                200,
                "[::1]",
                200,
                "Console.Example",
                200,
                "evil.example",
                421,
                "localhost.evil.example",
                421,
                "127.0.0.1.evil.example",
                421);
        for (Map.Entry<String, Integer> host : statuses.entrySet()) {
            try (Socket socket = anonymous.sendRaw("/ui/", host.getKey(), "*/*")) {
                assertThat(ConsoleClient.statusOf(socket)).as(host.getKey()).isEqualTo(host.getValue());
            }
        }
    }

    @Test
    void an_open_page_follows_the_permissions_and_ends_with_the_password() {
        try (Stream<String> stream = session("bob").follow("keys?key=open/key")) {
            Iterator<String> lines =
                    stream.filter(line -> line.contains("isReadable")).iterator();
            assertThat(lines.next()).contains("\"current\"");
            root.call("auth/user/revoke", "{'name':'bob','role':'bob'}");
            String line = lines.next();
            while (line.contains("\"current\"")) {
                line = lines.next();
            }
            root.call("auth/user/changepw", "{'name':'bob','password':'another'}");
            lines.forEachRemaining(later -> assertThat(later).doesNotContain("\"current\""));
        }
    }

    @Test
    void a_filter_is_short() {
        String filter = IntStream.range(0, 21).mapToObj(term -> "z" + term).collect(Collectors.joining("+"));

        assertThat(root.get("/ui/api/services?filter=" + filter).body()).contains("a filter is limited to 20 words");
    }

    @Test
    void one_user_cannot_take_all_open_pages() throws IOException {
        String token = anonymous
                .call("auth/authenticate", "{'name':'ada','password':'secret'}")
                .get("token")
                .getAsString();
        String headers = "text/event-stream\r\nAuthorization: " + token + "\r\nPadding: " + "x".repeat(30_000);
        List<Socket> pages = new ArrayList<>();
        try {
            int status = 200;
            while (status == 200 && pages.size() < 500) {
                pages.add(anonymous.sendRaw("/ui/api/keys", "localhost", headers));
                status = ConsoleClient.statusOf(pages.get(pages.size() - 1));
            }

            assertThat(status).isEqualTo(503);
            root.follow("keys").close();
        } finally {
            for (Socket page : pages) {
                page.close();
            }
        }
    }

    @Test
    void the_overview_warns_of_a_peer_port_that_needs_no_certificate() {
        Await.until("the overview warns", () -> root.page("overview").toString().contains("peer-port-open"));
    }

    @Test
    void logins_reads_and_changes_are_audited() throws IOException {
        ConsoleClient session = session("classified");
        session.page("keys?key=open/key");
        session.send("POST", "/ui/v3/kv/put", PUT);
        for (String call :
                List.of("etcdserverpb.Auth/Authenticate", "GET /ui/api/keys?key=open/key", "etcdserverpb.KV/Put")) {
            Await.until(
                    call + " is audited",
                    () -> Files.readAllLines(auditLog).stream()
                            .anyMatch(line -> line.contains("classified\"")
                                    && line.contains("127.0.0.1")
                                    && line.contains(call)));
        }
    }

    @Test
    void flags_turn_the_console_or_its_changes_off_and_metrics_urls_never_serve_it(@TempDir Path folder)
            throws Exception {
        try (LocalCluster off = LocalCluster.start(folder.resolve("off"), "--enable-console=false")) {
            assertThat(List.of("/ui/", "/ui/api/keys"))
                    .allMatch(
                            path -> ConsoleClient.at(off.clientUrl()).get(path).statusCode() == 404);
            assertThat(ConsoleClient.at(off.clientUrl()).get("/sd/prometheus").statusCode())
                    .isEqualTo(200);
            String metricsUrl = off.newMember(folder.resolve("unused")).clientUrl();
            try (LocalCluster readOnly = LocalCluster.start(
                    folder.resolve("on"),
                    "--console-read-only",
                    "--enable-prometheus-sd=false",
                    "--listen-metrics-urls=" + metricsUrl)) {
                ConsoleClient client = ConsoleClient.at(readOnly.clientUrl()).with(CSRF, "none");
                assertThat(client.page("keys").has("entries")).isTrue();
                assertThat(client.send("POST", "/ui/v3/kv/put", PUT).body()).contains("--console-read-only");
                assertThat(client.put("key", "value")).isPositive();
                assertThat(client.get("/sd/prometheus").statusCode()).isEqualTo(404);
                assertThat(ConsoleClient.at(metricsUrl).get("/health").statusCode())
                        .isEqualTo(200);
                assertThat(ConsoleClient.at(metricsUrl).get("/ui/").statusCode())
                        .isEqualTo(404);
            }
        }
    }
}
