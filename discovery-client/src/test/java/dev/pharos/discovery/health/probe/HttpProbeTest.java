package dev.pharos.discovery.health.probe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.pharos.testkit.await.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class HttpProbeTest {
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private HttpProbe get(String path) {
        return HttpProbe.get("http://127.0.0.1:" + server.getAddress().getPort() + path);
    }

    private HttpProbe respondingWith(int code, String body) {
        String path = "/" + code;
        server.createContext(path, exchange -> {
            byte[] bytes = body.getBytes(UTF_8);
            exchange.sendResponseHeaders(code, bytes.length == 0 ? -1 : bytes.length);
            try (OutputStream out = exchange.getResponseBody()) {
                out.write(bytes);
            }
        });
        return get(path);
    }

    @Test
    void codes_from_200_to_299_pass() throws Exception {
        assertThat(respondingWith(200, "{}").check()).isEqualTo(ProbeResult.passing("HTTP status 200"));
        assertThat(respondingWith(204, "").check().health()).isEqualTo(Health.PASSING);
        assertThat(respondingWith(302, "").check())
                .isEqualTo(ProbeResult.failing("HTTP status 302 (redirects are not followed)"));
        assertThat(respondingWith(429, "").check().health()).isEqualTo(Health.DEGRADED);
    }

    @Test
    void the_beginning_of_an_error_response_is_the_reason() throws Exception {
        HttpProbe probe = respondingWith(503, "{\n  \"database\": \"away\"\n}" + " ".repeat(1000));
        assertThat(probe.check()).isEqualTo(ProbeResult.failing("HTTP status 503: { \"database\": \"away\" }"));
    }

    @Test
    void the_body_can_be_kept_out_of_all_results() throws Exception {
        for (int status : new int[] {200, 429, 503}) {
            HttpProbe probe = respondingWith(status, "secret").withoutBodyInResults();
            assertThat(probe.withExpectedBody("UP").check().reason())
                    .contains("HTTP status " + status)
                    .doesNotContain("secret");
        }
    }

    @Test
    void status_codes_can_be_configured() throws Exception {
        assertThat(respondingWith(401, "").withHealthyStatuses(401, 403).check().health())
                .isEqualTo(Health.PASSING);
        assertThat(respondingWith(200, "").withHealthyStatuses(401).check().health())
                .isEqualTo(Health.FAILING);
        assertThat(respondingWith(503, "").withDegradedStatuses(503).check().health())
                .isEqualTo(Health.DEGRADED);
    }

    @Test
    void the_body_can_be_checked() throws Exception {
        HttpProbe probe = respondingWith(200, "{\"status\":\"DOWN\"}");
        assertThat(probe.withExpectedBody("\"DOWN\"").check().health()).isEqualTo(Health.PASSING);
        assertThat(probe.withExpectedBody("\"UP\"").check())
                .isEqualTo(ProbeResult.failing(
                        "HTTP status 200, but the body does not contain \"\"UP\"\": {\"status\":\"DOWN\"}"));
    }

    @Test
    void only_the_beginning_of_an_endless_response_is_read() throws Exception {
        server.createContext("/stream", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            try (OutputStream out = exchange.getResponseBody()) {
                while (true) {
                    out.write(new byte[1024]);
                }
            }
        });
        assertThat(get("/stream").check().health()).isEqualTo(Health.PASSING);
    }

    @Test
    void an_interruption_ends_the_wait_for_a_body_and_closes_the_connection() throws Exception {
        try (ServerSocket stalling = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<?> check = new FutureTask<>(HttpProbe.get("http://127.0.0.1:" + stalling.getLocalPort())::check);
            Thread thread = new Thread(check);
            thread.start();
            try (Socket socket = stalling.accept()) {
                socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
                assertThat(socket.getInputStream().read()).isEqualTo('G');
                socket.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx".getBytes(UTF_8));
                // The interruption must work at any moment, but only a later one reaches the wait for the body.
                assertThatThrownBy(() -> check.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);

                thread.interrupt();

                assertThatThrownBy(() -> check.get(1, TimeUnit.MINUTES)).hasCauseInstanceOf(InterruptedException.class);
                try {
                    socket.getInputStream().readAllBytes();
                } catch (SocketException reset) {
                    // A connection that is closed with unread bytes is reset.
                }
            }
        }
    }

    @Test
    void headers_are_sent() throws Exception {
        server.createContext("/who", exchange -> {
            boolean isKnown = "me".equals(exchange.getRequestHeaders().getFirst("X-Who"))
                    && "pharos-health".equals(exchange.getRequestHeaders().getFirst("User-Agent"));
            exchange.sendResponseHeaders(isKnown ? 200 : 403, -1);
            exchange.close();
        });
        assertThat(get("/who").check().health()).isEqualTo(Health.FAILING);
        assertThat(get("/who")
                        .withHeader("X-Who", "you")
                        .withHeader("X-Who", "me")
                        .check()
                        .health())
                .isEqualTo(Health.PASSING);
    }

    @Test
    void a_refused_connection_is_a_failure() throws Exception {
        HttpProbe probe = get("/");
        server.stop(0);
        assertThat(probe.check())
                .isEqualTo(ProbeResult.failing(
                        "cannot connect to 127.0.0.1:" + server.getAddress().getPort()));
    }

    @Test
    void an_invalid_url_is_rejected_at_once() {
        assertThatThrownBy(() -> HttpProbe.get("localhost:8080")).isInstanceOf(IllegalArgumentException.class);
    }
}
