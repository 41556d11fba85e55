package dev.pharos.runtime.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.wire.internal.FairBudget;
import io.netty.channel.EventLoopGroup;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HttpServiceTest {
    private HttpService server = start(new HttpService.Limits(256, 65_536, 0, Duration.ofMinutes(1), false), 1 << 20);

    @Test
    void closing_frees_the_port_even_while_the_event_loop_is_busy() throws Exception {
        EventLoopGroup loop = HttpService.newEventLoop();
        HttpService busy = new HttpService(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePort.next()),
                loop,
                HttpConnections.forPages(),
                connection -> {},
                request -> new CompletableFuture<>());
        int port = busy.port();
        CountDownLatch running = new CountDownLatch(1);
        loop.execute(() -> {
            running.countDown();
            while (!loop.isShuttingDown()) {
                Thread.onSpinWait();
            }
        });
        running.await();

        busy.close();

        assertThatCode(() -> new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close())
                .doesNotThrowAnyException();
    }

    private final BlockingQueue<HttpService.Request> parked = new LinkedBlockingQueue<>();

    HttpServiceTest() throws IOException {}

    private HttpService start(HttpService.Limits limits, long memoryBytes) throws IOException {
        return new HttpService(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                HttpService.newEventLoop(),
                new HttpConnections(limits, new FairBudget(memoryBytes)),
                connection -> {},
                request -> {
                    if (request.path().equals("/park")) {
                        parked.add(request);
                        return request.abandoned().thenApply(gone -> Reply.empty(200));
                    }
                    return CompletableFuture.supplyAsync(
                            () -> Reply.text(
                                    200, request.path() + " " + request.body().toUtf8()),
                            CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS));
                });
    }

    @Test
    void a_waiting_request_outlasts_idle_connections_and_large_bodies_and_ends_with_its_client() throws Exception {
        server.close();
        server = start(new HttpService.Limits(2, 65_536, 0, Duration.ofMinutes(1), true), 100_000);
        HttpService.Request request;
        try (Socket waiting = connect()) {
            waiting.getOutputStream().write("GET /first HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            BufferedReader answer =
                    new BufferedReader(new InputStreamReader(waiting.getInputStream(), StandardCharsets.UTF_8));
            assertThat(answer.lines().anyMatch("/first "::equals)).isTrue();
            waiting.getOutputStream().write("GET /park HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            request = parked.take();
            try (Socket idle = connect();
                    Socket greedy = connect()) {
                assertThat(idle.getInputStream().read()).isEqualTo(-1);
                greedy.getOutputStream()
                        .write(("PUT / HTTP/1.1\r\n" + "a:b\r\n".repeat(1000)).getBytes(StandardCharsets.UTF_8));
                assertThat(
                                catchThrowable(() -> greedy.getInputStream().readAllBytes())
                                        instanceof SocketTimeoutException)
                        .isFalse();
            }
            assertThat(request.abandoned()).isNotDone();
        }
        request.abandoned().get(1, TimeUnit.MINUTES);
    }

    @Test
    void a_response_does_not_leave_the_beginning_of_the_next_request_uncounted() throws IOException {
        server.close();
        server = start(new HttpService.Limits(2, 65_536, 0, Duration.ofMinutes(1), true), 100_000);
        try (Socket socket = connect()) {
            socket.getOutputStream()
                    .write("GET / HTTP/1.1\r\n\r\nGET / HTTP/1.1\r\na:b\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream().readAllBytes()).asString().contains("Connection: close");
        }
    }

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
