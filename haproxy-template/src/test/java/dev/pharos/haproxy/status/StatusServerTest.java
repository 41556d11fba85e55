package dev.pharos.haproxy.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StatusServerTest {
    @ParameterizedTest
    @ValueSource(strings = {"Host: evil.example", "Host: localhost\r\nOrigin: http://evil.example"})
    void a_web_page_gets_no_status(String headers) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (StatusServer server = StatusServer.start(new InetSocketAddress(loopback, 0), () -> fail("a report"));
                Socket socket = new Socket(loopback, server.port())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(("GET /status HTTP/1.1\r\n" + headers + "\r\n\r\n").getBytes(UTF_8));
            assertThat(new String(socket.getInputStream().readNBytes(12), UTF_8))
                    .isEqualTo("HTTP/1.1 403");
        }
    }
}
