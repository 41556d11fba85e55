package dev.pharos.haproxy.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.sync.SyncStatus;
import dev.pharos.runtime.http.HttpService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StatusPagesTest {
    @ParameterizedTest
    @ValueSource(strings = {"Host: evil.example", "Host: localhost\r\nOrigin: http://evil.example"})
    void a_web_page_gets_no_status(String headers) throws IOException {
        try (HttpService server = serve()) {
            assertThat(get(server, "/status", headers)).startsWith("HTTP/1.1 403");
        }
    }

    @Test
    void metrics_have_help_and_no_value_before_there_is_one() throws IOException {
        try (HttpService server = serve()) {
            assertThat(get(server, "/metrics", "Host: localhost").lines())
                    .contains(
                            "# HELP haproxy_template_pinned 1 from a rollback until resume.",
                            "# TYPE haproxy_template_pinned gauge",
                            "haproxy_template_pinned 0",
                            "# TYPE haproxy_template_events_total counter",
                            "haproxy_template_events_total{event=\"failed\"} 0",
                            "haproxy_template_registry_age_seconds 1.5")
                    .noneMatch(line -> line.startsWith("haproxy_template_generation"));
        }
    }

    private static HttpService serve() throws IOException {
        SyncStatus status = new SyncStatus();
        StatusReport report = new StatusReport(
                Instant.now(), status.state(), Duration.ofMillis(1500), Duration.ZERO, Optional.empty());
        return new StatusPages(() -> report, status.metrics())
                .serve(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private static Socket connect(HttpService server) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout(20_000);
        return socket;
    }

    private static String get(HttpService server, String path, String headers) throws IOException {
        try (Socket socket = connect(server)) {
            socket.getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\n" + headers + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
