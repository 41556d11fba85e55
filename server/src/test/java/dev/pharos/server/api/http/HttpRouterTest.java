package dev.pharos.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.server.api.http.HttpRouter.Monitoring;
import dev.pharos.server.api.http.HttpRouter.PageContent;
import dev.pharos.server.network.RawConnection;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.http.ResponseSender;
import dev.pharos.server.observation.health.FakeMember;
import dev.pharos.wire.internal.FairBudget;
import io.grpc.Status;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HttpRouterTest {
    private final FakeMember member = new FakeMember();
    private final ResponseSender sender = new ResponseSender(new FairBudget(24 << 20));
    private final List<TestHttpServer> servers = new ArrayList<>();
    private final TestHttpServer server = serve(HttpRouter.forClients(
            monitoring(out -> out.write("up 1\n".getBytes(StandardCharsets.UTF_8))),
            Optional.empty(),
            policy(Set.of("*"), Set.of("*"))));

    @AfterEach
    void close() throws InterruptedException {
        for (TestHttpServer each : servers) {
            each.close();
        }
    }

    private Monitoring monitoring(PageContent metrics) {
        return new Monitoring(member, member, metrics, new FairExecutor(task -> new Thread(task).start(), 10), sender);
    }

    private static HttpAccessPolicy policy(Set<String> hosts, Set<String> origins) {
        return new HttpAccessPolicy(hosts, Set.of("advertised"), origins, session -> false);
    }

    private TestHttpServer serve(RequestHandler router) {
        TestHttpServer started = new TestHttpServer(router);
        servers.add(started);
        return started;
    }

    private void assertPage(String path, int status, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = server.get(path);
        assertThat(response.body()).as(path).isEqualTo(body);
        assertThat(response.statusCode()).as(path).isEqualTo(status);
    }

    private static <T> CompletableFuture<T> failed(String text) {
        return CompletableFuture.failedFuture(
                new CompletionException(Status.UNAVAILABLE.withDescription(text).asRuntimeException()));
    }

    @Test
    void a_member_without_problems_is_healthy() throws Exception {
        assertPage("/health", 200, "{\"health\":\"true\",\"reason\":\"\"}");
        assertPage("/health?serializable=true", 200, "{\"health\":\"true\",\"reason\":\"\"}");
        assertThat(server.get("/health").headers().firstValue("content-type")).contains("text/plain; charset=utf-8");
        assertThat(member.events()).containsOnly("health SUCCESS");
    }

    @Test
    void an_alarm_makes_a_member_unhealthy_unless_it_is_excluded() throws Exception {
        member.alarms = Set.of("NOSPACE");
        assertPage("/health", 503, "{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}\n");
        assertPage("/health?exclude=CORRUPT", 503, "{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}\n");
        assertPage("/health?exclude=NOSPACE", 200, "{\"health\":\"true\",\"reason\":\"\"}");
        member.alarms = Set.of("CORRUPT", "NOSPACE");
        assertPage("/health?exclude=NOSPACE", 503, "{\"health\":\"false\",\"reason\":\"ALARM CORRUPT\"}\n");
        assertPage("/health?exclude=NOSPACE&exclude=CORRUPT", 200, "{\"health\":\"true\",\"reason\":\"\"}");
        member.alarms = Set.of("STRANGE");
        assertPage("/health", 503, "{\"health\":\"false\",\"reason\":\"ALARM UNKNOWN\"}\n");
        assertThat(member.events()).contains("health ERROR", "health SUCCESS");
    }

    @Test
    void without_a_leader_only_the_serializable_check_succeeds() throws Exception {
        member.leader = false;
        assertPage("/health", 503, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}\n");
        assertPage("/health?serializable=true", 200, "{\"health\":\"true\",\"reason\":\"\"}");
        assertPage("/health?serializable=false", 503, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}\n");
    }

    @Test
    void a_failed_read_is_reported() throws Exception {
        member.linearizable = failed("etcdserver: request timed out");
        assertPage("/health", 503, "{\"health\":\"false\",\"reason\":\"RANGE ERROR:etcdserver: request timed out\"}\n");
        assertPage("/health?serializable=true", 200, "{\"health\":\"true\",\"reason\":\"\"}");
    }

    @Test
    void a_slow_check_does_not_block_other_requests() throws Exception {
        CompletableFuture<Void> slow = new CompletableFuture<>();
        member.linearizable = slow;
        try (RawConnection waiting = server.connect()) {
            waiting.send("GET /health HTTP/1.1\r\nHost: x\r\n\r\n");
            for (int i = 0; i < 10; i++) {
                assertPage("/livez", 200, "ok\n");
            }
            slow.complete(null);
            assertThat(waiting.readThrough("}")).endsWith("{\"health\":\"true\",\"reason\":\"\"}");
        }
    }

    @Test
    void probes_list_their_checks() throws Exception {
        assertPage("/livez", 200, "ok\n");
        assertPage("/readyz", 200, "ok\n");
        assertPage("/livez?verbose", 200, "[+]serializable_read ok\nok\n");
        assertPage(
                "/readyz?verbose=1",
                200,
                "[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\n[+]non_learner ok\nok\n");
        assertPage(
                "/readyz?verbose&exclude=data_corruption&exclude=non_learner&exclude=unknown",
                200,
                "[+]serializable_read ok\n[+]linearizable_read ok\nok\n");
        assertPage("/readyz/linearizable_read?verbose", 200, "[+]linearizable_read ok\nok\n");
        assertPage("/livez/serializable_read", 200, "ok\n");
        assertPage("/readyz/unknown", 404, "404 page not found\n");
        assertPage("/livez/linearizable_read", 404, "404 page not found\n");
        assertThat(member.events()).contains("livez serializable_read SUCCESS", "readyz non_learner SUCCESS");
    }

    @Test
    void failed_probes_list_all_checks() throws Exception {
        member.linearizable = failed("etcdserver: request timed out");
        member.learner = true;
        member.alarms = Set.of("CORRUPT");
        assertPage("/readyz", 503, """
                [-]data_corruption failed: alarm activated: CORRUPT
                [+]serializable_read ok
                [-]linearizable_read failed: etcdserver: request timed out
                [-]non_learner failed: not supported for learner

                """);
        assertPage("/readyz/non_learner", 503, "[-]non_learner failed: not supported for learner\n\n");
        assertPage("/readyz?exclude=data_corruption&exclude=linearizable_read&exclude=non_learner", 200, "ok\n");
        assertPage("/livez", 200, "ok\n");
        assertThat(member.events()).contains("readyz linearizable_read ERROR");
    }

    @Test
    void monitoring_pages_allow_only_get() throws Exception {
        for (String path : List.of("/health", "/livez", "/readyz/non_learner", "/version")) {
            HttpResponse<String> response = server.post(path, "x");
            assertThat(response.statusCode()).isEqualTo(405);
            assertThat(response.body()).isEqualTo("Method Not Allowed\n");
            assertThat(response.headers().firstValue("Allow")).contains("GET");
        }
    }

    @Test
    void versions_metrics_and_variables_are_served() throws Exception {
        assertPage(
                "/version", 200, "{\"etcdserver\":\"3.6.4\",\"etcdcluster\":\"not_decided\",\"storage\":\"unknown\"}");
        assertPage("/metrics", 200, "up 1\n");
        assertThat(server.get("/version").headers().firstValue("content-type")).contains("application/json");
        assertThat(server.get("/metrics").headers().firstValue("content-type"))
                .contains("text/plain; version=0.0.4; charset=utf-8");
        assertThat(server.get("/debug/vars").body()).contains("\"cmdline\"", "\"memstats\"", "file_descriptor_limit");
    }

    @Test
    void metrics_that_cannot_be_written_return_an_error() throws Exception {
        TestHttpServer broken = serve(HttpRouter.forMonitoring(
                monitoring(out -> {
                    throw new IOException("planted");
                }),
                Set.of()));
        assertThat(broken.get("/metrics").statusCode()).isEqualTo(500);
        TestHttpServer busy = serve(HttpRouter.forMonitoring(
                new Monitoring(member, member, out -> {}, new FairExecutor(Runnable::run, 0), sender), Set.of()));
        assertThat(busy.get("/metrics").statusCode()).isEqualTo(503);
    }

    @Test
    void a_client_that_does_not_read_large_metrics_is_disconnected_for_the_next_scraper() throws Exception {
        // More than half of the budget, and more than the kernel buffers.
        byte[] page = new byte[16 << 20];
        TestHttpServer large = serve(HttpRouter.forMonitoring(monitoring(out -> out.write(page)), Set.of()));
        try (RawConnection stalled = large.connect()) {
            stalled.send("GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
            assertThat(stalled.readThrough("\r\n\r\n")).startsWith("HTTP/1.1 200");

            assertThat(large.get("/metrics").body().length()).isEqualTo(page.length);

            assertThat(stalled.readToEnd().length()).isLessThan(page.length);
        }
    }

    @Test
    void unknown_paths_return_404() throws Exception {
        for (String path : List.of("/", "/nope", "/health/", "/v3/kv/range", "/v3beta/kv/range", "/debug/pprof/")) {
            assertPage(path, 404, "404 page not found\n");
        }
    }

    @Test
    void a_monitoring_listener_serves_only_monitoring_pages() throws Exception {
        TestHttpServer monitoring = serve(HttpRouter.forMonitoring(monitoring(out -> {}), Set.of()));
        assertThat(monitoring.get("/health").statusCode()).isEqualTo(200);
        assertThat(monitoring.get("/readyz").statusCode()).isEqualTo(200);
        assertThat(monitoring.get("/metrics").statusCode()).isEqualTo(200);
        assertThat(monitoring.get("/version").statusCode()).isEqualTo(404);
        assertThat(monitoring.get("/health").headers().map()).doesNotContainKey("access-control-allow-origin");
    }

    @Test
    void all_origins_can_be_allowed() throws Exception {
        for (String path : List.of("/health", "/nope")) {
            assertThat(server.get(path).headers().map())
                    .containsEntry("access-control-allow-origin", List.of("*"))
                    .containsEntry("access-control-allow-methods", List.of("POST, GET, OPTIONS, PUT, DELETE"))
                    .containsEntry("access-control-allow-headers", List.of("accept, content-type, authorization"));
        }
        HttpResponse<String> options =
                server.send(server.request("/v3/kv/put").method("OPTIONS", HttpRequest.BodyPublishers.noBody()));
        assertThat(options.statusCode()).isEqualTo(200);
        assertThat(options.body()).isEmpty();
    }

    @Test
    void allowed_origins_can_be_restricted() throws Exception {
        TestHttpServer strict = serve(HttpRouter.forClients(
                monitoring(out -> {}), Optional.empty(), policy(Set.of(), Set.of("http://good"))));
        assertThat(strict.send(strict.request("/health").header("Origin", "http://good"))
                        .headers()
                        .firstValue("access-control-allow-origin"))
                .contains("http://good");
        assertThat(strict.send(strict.request("/health").header("Origin", "http://bad"))
                        .headers()
                        .firstValue("access-control-allow-origin"))
                .isEmpty();
    }

    @Test
    void by_default_other_sites_and_foreign_host_names_are_rejected_on_every_port() throws Exception {
        Monitoring monitoring = monitoring(out -> {});
        for (RequestHandler router : List.of(
                HttpRouter.forClients(monitoring, Optional.empty(), policy(Set.of(), Set.of())),
                HttpRouter.forMonitoring(monitoring, Set.of("advertised")))) {
            TestHttpServer plain = serve(router);
            for (String own : List.of(
                    "localhost:1",
                    "a.localhost",
                    "10.0.0.1",
                    "[::1]:1",
                    "Advertised",
                    "localhost:1\r\nOrigin: http://localhost:1",
                    "localhost\r\nSec-Fetch-Site: cross-site\r\nSec-Fetch-Dest: document")) {
                assertThat(getWithHost(plain, own))
                        .as(own)
                        .startsWith("HTTP/1.1 200")
                        .doesNotContain("Access-Control");
            }
            for (String page : List.of("Origin: http://localhost:2", "Origin: null", "Sec-Fetch-Site: same-site")) {
                assertThat(getWithHost(plain, "localhost:1\r\n" + page))
                        .as(page)
                        .startsWith("HTTP/1.1 403");
            }
            assertThat(getWithHost(plain, "rebound.example")).startsWith("HTTP/1.1 421");
        }
    }

    @Test
    void allowed_hosts_can_be_restricted() throws Exception {
        TestHttpServer strict = serve(HttpRouter.forClients(
                monitoring(out -> {}), Optional.empty(), policy(Set.of("good", "::1"), Set.of("*"))));
        assertThat(getWithHost(strict, "good:2379")).startsWith("HTTP/1.1 200");
        assertThat(getWithHost(strict, "good")).startsWith("HTTP/1.1 200");
        assertThat(getWithHost(strict, "[::1]:2379")).startsWith("HTTP/1.1 200");
        for (String bad : List.of("", "GOOD", "good:1:2", "[good]", "good.", "x@good")) {
            assertThat(getWithHost(strict, bad))
                    .as(bad)
                    .startsWith(bad.contains("@") ? "HTTP/1.1 400" : "HTTP/1.1 421");
        }
        assertThat(getWithHost(strict, "good\r\nHost: bad")).startsWith("HTTP/1.1 400");
        assertThat(getWithHost(strict, "bad:2379"))
                .startsWith("HTTP/1.1 421 Misdirected Request")
                .contains("--host-whitelist \"localhost,127.0.0.1,bad\"")
                .doesNotContain("Access-Control");
    }

    @Test
    void an_absolute_url_takes_precedence_over_the_host_header() throws Exception {
        TestHttpServer strict = serve(
                HttpRouter.forClients(monitoring(out -> {}), Optional.empty(), policy(Set.of("good"), Set.of("*"))));
        for (String address :
                List.of("http://bad/health", "http://good@bad:1/health", "http://bad?http://good/health")) {
            try (RawConnection client = strict.connect()) {
                client.send("GET " + address + " HTTP/1.1\r\nHost: good\r\nConnection: close\r\n\r\n");
                assertThat(client.readToEnd()).as(address).startsWith("HTTP/1.1 421");
            }
        }
        try (RawConnection client = strict.connect()) {
            client.send("GET http://good/health HTTP/1.1\r\nHost: bad\r\nConnection: close\r\n\r\n");
            assertThat(client.readToEnd()).startsWith("HTTP/1.1 200");
        }
    }

    private static String getWithHost(TestHttpServer server, String host) throws IOException {
        try (RawConnection client = server.connect()) {
            return client.send("GET /health HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n")
                    .readToEnd();
        }
    }
}
