package dev.pharos.client.internal.program;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.internal.program.HttpService.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HttpServiceTest {
    private final HttpService server = new HttpService(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            connection -> {},
            request -> CompletableFuture.supplyAsync(
                    () -> Reply.text(200, request.path() + " " + request.body()),
                    CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS)));

    HttpServiceTest() throws IOException {}

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void a_client_that_has_ended_its_side_gets_its_answer() throws IOException {
        assertThat(send("PUT http://localhost/a%20b?c HTTP/1.1\r\nContent-Length: 2\r\n\r\nhi"))
                .startsWith("HTTP/1.1 200")
                .endsWith("/a b hi\n");
    }

    @Test
    void a_connection_gets_one_answer_whatever_it_sends() throws IOException {
        assertThat(send("PUT / HTTP/1.1\r\nExpect: x\r\n\r\n".repeat(10))).containsOnlyOnce("HTTP/1.1");
    }

    @Test
    void bad_requests_get_a_reason() throws IOException {
        assertThat(send("GET /%zz HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 400").contains("the path is malformed");
        assertThat(send("PUT / HTTP/1.1\r\nContent-Length: 65537\r\n\r\n" + "x".repeat(65_537)))
                .startsWith("HTTP/1.1 413")
                .contains("65536 bytes");
    }

    @Test
    void idle_connections_are_limited_and_lock_nobody_out() throws IOException {
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 300; i++) {
                idle.add(connect());
            }
            assertThat(send("GET / HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 200");
            assertThat(idle.get(0).getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout(20_000);
        return socket;
    }

    private String send(String request) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
