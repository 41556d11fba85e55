package dev.pharos.server.network.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.pharos.server.api.http.TestHttpServer;
import dev.pharos.server.network.FailingAllocator;
import dev.pharos.server.network.ListenerProtocols;
import dev.pharos.server.network.RawConnection;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.testkit.await.Await;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(60)
class HttpConnectionTest {
    private static final long PAUSE_NANOS = 500_000_000;

    /** Exchanges of {@code /later}, to which the test responds itself. */
    private final BlockingQueue<HttpServerExchange> later = new LinkedBlockingQueue<>();

    private final CountDownLatch gone = new CountDownLatch(1);
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong flooded = new AtomicLong();
    private final CountDownLatch bufferFull = new CountDownLatch(1);
    private final ReceiveBudget budget = new ReceiveBudget(64 << 20);
    private final TestHttpServer server = new TestHttpServer(this::begin);

    @AfterEach
    void close() throws InterruptedException {
        server.close();
    }

    private ExchangeListener begin(HttpServerExchange exchange) {
        switch (exchange.head().path()) {
            case "/later" -> {
                later.add(exchange);
                return new ExchangeListener() {
                    @Override
                    public void onDisconnect() {
                        gone.countDown();
                    }
                };
            }
            case "/body" -> {
                return echo(exchange);
            }
            case "/any" -> {
                return new BodyAggregator(exchange, 60_000_000) {
                    @Override
                    protected void onBody(byte[] body) {
                        exchange.respond(CompleteHttpResponse.empty(204));
                    }

                    @Override
                    protected void onTooLarge(long atLeastBytes) {
                        exchange.respond(CompleteHttpResponse.empty(413));
                    }
                };
            }
            case "/large" -> {
                answered.incrementAndGet();
                exchange.respond(CompleteHttpResponse.of(200, CompleteHttpResponse.TEXT, "x".repeat(100_000)));
            }
            case "/forged" -> exchange.addHeader("Location", "/\r\nForged: yes");
            case "/broken" -> throw new IllegalStateException("planted");
            case "/pieces" -> {
                exchange.startResponse(200, Map.of());
                exchange.write(Unpooled.copiedBuffer("one ", StandardCharsets.UTF_8));
                exchange.write(Unpooled.copiedBuffer("two", StandardCharsets.UTF_8));
                exchange.endResponse();
            }
            case "/flood" -> {
                return flood(exchange);
            }
            default ->
                exchange.respond(CompleteHttpResponse.of(
                        200, CompleteHttpResponse.TEXT, exchange.head().path()));
        }
        return ExchangeListener.IGNORING;
    }

    private static ExchangeListener echo(HttpServerExchange exchange) {
        return new BodyAggregator(exchange, 1000) {
            @Override
            protected void onBody(byte[] body) {
                exchange.respond(CompleteHttpResponse.of(
                        200, CompleteHttpResponse.TEXT, new String(body, StandardCharsets.UTF_8)));
            }

            @Override
            protected void onTooLarge(long atLeastBytes) {
                exchange.respond(CompleteHttpResponse.error(413, "too long"));
            }
        };
    }

    /** Sends an endless response, as fast as the client reads it. */
    private ExchangeListener flood(HttpServerExchange exchange) {
        exchange.startResponse(200, Map.of());
        ExchangeListener flood = new ExchangeListener() {
            @Override
            public void onWritable() {
                while (exchange.isWritable()) {
                    ByteBuf piece = Unpooled.wrappedBuffer(new byte[16 * 1024]);
                    flooded.addAndGet(piece.readableBytes());
                    exchange.write(piece);
                }
                bufferFull.countDown();
            }

            @Override
            public void onDisconnect() {
                gone.countDown();
            }
        };
        flood.onWritable();
        return flood;
    }

    private static String get(String path) {
        return "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n";
    }

    private static CompleteHttpResponse text(String text) {
        return CompleteHttpResponse.of(200, CompleteHttpResponse.TEXT, text);
    }

    @Test
    void a_connection_handles_several_requests() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send(get("/one"));
            assertThat(client.readThrough("/one"))
                    .startsWith("HTTP/1.1 200 OK\r\n")
                    .contains("Content-Length: 4\r\n");
            client.send(get("/two"));
            assertThat(client.readThrough("/two")).startsWith("HTTP/1.1 200 OK\r\n");
        }
    }

    @Test
    void a_header_with_a_line_break_is_not_sent() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send(get("/forged") + get("/next"));
            assertThat(client.readThrough("/next")).startsWith("HTTP/1.1 500 ").doesNotContain("Forged");
        }
    }

    @Test
    void the_responses_to_head_and_with_the_status_204_have_no_body() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send(get("/large").replace("GET", "HEAD") + get("/any") + get("/next"));
            assertThat(client.readThrough("/next").lines().filter(line -> !line.matches("(Date|Content-Type): .*")))
                    .containsExactly(
                            "HTTP/1.1 200 OK",
                            "Content-Length: 100000",
                            "",
                            "HTTP/1.1 204 No Content",
                            "",
                            "HTTP/1.1 200 OK",
                            "Content-Length: 5",
                            "",
                            "/next");
        }
    }

    @Test
    void pipelined_requests_get_their_responses_in_order() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send(get("/later") + get("/second") + get("/later") + get("/fourth"));
            HttpServerExchange first = later.take();
            CompletableFuture.runAsync(() -> first.respond(text("first"))).join();
            later.take().respond(text("third"));
            String all = client.readThrough("/fourth");
            assertThat(all).containsSubsequence("first", "/second", "third", "/fourth");
        }
    }

    @Test
    void many_pipelined_requests_all_get_a_response() throws Exception {
        try (RawConnection client = server.connect()) {
            StringBuilder requests = new StringBuilder();
            for (int i = 0; i < 500; i++) {
                requests.append(get("/n" + i + "."));
            }
            client.send(requests.toString());
            assertThat(client.readThrough("/n499.")).containsSubsequence("/n0.", "/n250.", "/n499.");
        }
    }

    @Test
    void bodies_have_a_length_or_are_chunked() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send("POST /body HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nhello");
            assertThat(client.readThrough("hello")).contains("200 OK");
            client.sendByteByByte("POST /body HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
            client.sendByteByByte("3\r\nabc\r\n3\r\ndef\r\n0\r\n\r\n");
            assertThat(client.readThrough("abcdef")).contains("200 OK");
        }
    }

    @Test
    void a_client_that_expects_100_continue_gets_it() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send("POST /body HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n");
            assertThat(client.readThrough("\r\n\r\n")).startsWith("HTTP/1.1 100 Continue");
            client.send("hi" + get("/next"));
            assertThat(client.readThrough("/next")).containsSubsequence("hi", "/next");
        }
    }

    @Test
    void a_response_instead_of_100_continue_closes_the_connection() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send("POST /x HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n");
            assertThat(client.readToEnd()).startsWith("HTTP/1.1 200 OK").endsWith("/x");
        }
    }

    @Test
    void a_client_can_read_the_error_for_a_body_over_the_limit() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send("POST /body HTTP/1.1\r\nHost: x\r\nContent-Length: 600000\r\n\r\n");
            client.send(new byte[600_000]);
            assertThat(client.readToEnd()).startsWith("HTTP/1.1 413").endsWith("too long\n");
        }
    }

    @Test
    void a_short_ignored_body_does_not_close_the_connection() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send("POST /plain HTTP/1.1\r\nHost: x\r\nContent-Length: 20000\r\n\r\n");
            client.send(new byte[20_000]).send(get("/next"));
            assertThat(client.readThrough("/next")).containsSubsequence("/plain", "/next");
        }
    }

    @Test
    void malformed_requests_are_rejected() throws Exception {
        assertThat(answerTo("GARBAGE\r\n\r\n")).startsWith("HTTP/1.1 400 Bad Request\r\n");
        assertThat(answerTo("GET / HTTP/1.1\r\n\r\n")).endsWith("400 Bad Request: missing required Host header");
        assertThat(answerTo("GET / HTTP/1.1\r\nHost: x\r\nno colon\r\n\r\n")).startsWith("HTTP/1.1 400");
        assertThat(answerTo("GET / HTTP/1.1\r\nHost: x\r\nHost: x\r\n\r\n")).endsWith("\r\n\r\n400 Bad Request");
        assertThat(answerTo("GET / HTTP/1.0\r\nHost: x/y\r\n\r\n")).endsWith("400 Bad Request: malformed Host header");
        assertThat(answerTo("POST /body HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n"))
                .startsWith("HTTP/1.1 400");
        for (String headers : List.of("X: " + "a".repeat(33_000) + "\r\n", "X: a\r\n".repeat(100))) {
            assertThat(answerTo("GET / HTTP/1.1\r\nHost: x\r\n" + headers + "\r\n"))
                    .startsWith("HTTP/1.1 431");
        }
        assertThat(answerTo("GET /" + "a".repeat(100_000) + " HTTP/1.1\r\n\r\n"))
                .startsWith("HTTP/1.1 414");
    }

    /** Each byte of such a body would cost thousands of others. */
    @Test
    void chunked_bodies_that_consist_of_extensions_are_rejected() throws Exception {
        String chunk = "1;a=" + "b".repeat(7_000) + "\r\nx\r\n";
        String head = "POST /body HTTP/1.1\r\nHost: x\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n";

        assertThat(answerTo(head + chunk.repeat(2) + "0\r\n\r\n")).startsWith("HTTP/1.1 200");
        assertThat(answerTo(head + chunk.repeat(4) + "0\r\n\r\n")).startsWith("HTTP/1.1 400");
    }

    @Test
    void a_client_that_does_not_read_gets_a_limited_number_of_responses() throws Exception {
        try (RawConnection client = server.connect()) {
            CompletableFuture<Void> asking = CompletableFuture.runAsync(() -> {
                try {
                    while (true) {
                        client.send(get("/large").repeat(100));
                    }
                } catch (IOException closed) {
                    gone.countDown();
                }
            });
            long before;
            do {
                before = answered.get();
                LockSupport.parkNanos(PAUSE_NANOS);
            } while (answered.get() > before && answered.get() < 1_000);
            // The kernel buffers a few megabytes for both sides.
            assertThat(answered.get()).isLessThan(1_000);
            client.socket().close();
            asking.get(20, TimeUnit.SECONDS);
        }
    }

    @Test
    void the_largest_incomplete_body_is_rejected_when_the_budget_is_exceeded() throws Exception {
        try (RawConnection small = server.connect();
                RawConnection large = server.connect()) {
            String head = "POST /any HTTP/1.1\r\nHost: x\r\nContent-Length: 60000000\r\n\r\n";
            small.send(head).send(new byte[10_000_000]);
            large.send(head).send(new byte[59_000_000]);
            assertThat(large.readToEnd()).startsWith("HTTP/1.1 503 Service Unavailable");
            small.send(new byte[50_000_000]);
            assertThat(small.readThrough("\r\n")).startsWith("HTTP/1.1 204");
        }
    }

    static Stream<String> requestsThatLeaveMemoryBehind() {
        String rest = " HTTP/1.1\r\nHost: x\r\n";
        String missingBody = "Content-Length: 1\r\n\r\n";
        String chunked = "POST /any" + rest + "Transfer-Encoding: chunked\r\n\r\n";
        return Stream.of(
                "GET /?" + "a=b&".repeat(100) + rest + missingBody,
                "GET /" + rest + "a:b\r\n".repeat(90) + missingBody,
                "GET /" + rest + "a:" + "b".repeat(12_000) + "\r\n\r\n",
                chunked + "1;a=" + "b".repeat(12_000) + "\r\nx\r\n0\r\n\r\n",
                chunked + "0\r\na:" + "b".repeat(12_000) + "\r\n\r\n");
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("requestsThatLeaveMemoryBehind")
    void what_a_connection_keeps_after_the_response_is_counted(String request) {
        assertThat(heldBytesAfter(request)).isGreaterThan(12_000);
        assertThat(budget.heldBytes()).isZero();
    }

    @Test
    void a_large_body_is_not_counted_after_the_response() {
        assertThat(heldBytesAfter(
                        "POST /any HTTP/1.1\r\nHost: x\r\nContent-Length: 99000\r\n\r\n" + "x".repeat(99_000)))
                .isZero();
    }

    @Test
    void an_idle_connection_is_evicted_without_a_response() throws Exception {
        TestHttpServer limited = new TestHttpServer(
                ListenerProtocols.httpOnly(pipeline -> HttpConnection.install(pipeline, this::begin, budget)));
        try (RawConnection idle = limited.connect()) {
            idle.send("GET /done HTTP/1.1\r\nHost: x\r\na:" + "b".repeat(12_000) + "\r\n\r\n")
                    .readThrough("/done");
            Await.until(() -> budget.heldBytes() > 0);
            budget.memory().evictDownTo(0);
            assertThat(idle.readToEnd()).isEmpty();
        } finally {
            limited.close();
        }
    }

    private long heldBytesAfter(String request) {
        EmbeddedChannel channel = new EmbeddedChannel();
        HttpConnection.install(channel.pipeline(), this::begin, budget);
        channel.writeInbound(Unpooled.copiedBuffer(request, StandardCharsets.UTF_8));
        long held = budget.heldBytes();
        assertThat(channel.releaseOutbound()).as("the request was answered").isTrue();
        channel.pipeline().firstContext().close().syncUninterruptibly();
        channel.runPendingTasks();
        return held;
    }

    private HttpServerExchange exchangeWith(FailingAllocator allocator) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.config().setAllocator(allocator);
        HttpConnection.install(channel.pipeline(), this::begin, budget);
        channel.writeInbound(Unpooled.copiedBuffer("GET /later HTTP/1.1\r\nHost: x\r\n\r\n", StandardCharsets.UTF_8));
        return later.remove();
    }

    @Test
    void a_stream_does_not_continue_after_a_part_that_could_not_be_written() {
        FailingAllocator allocator = new FailingAllocator();
        HttpServerExchange exchange = exchangeWith(allocator);
        exchange.startResponse(200, Map.of());

        allocator.failAbove(0);
        exchange.write(Unpooled.copiedBuffer("lost", StandardCharsets.UTF_8));

        assertThat(exchange.isConnected()).isFalse();
        assertThat(gone.getCount()).isZero();
    }

    @Test
    void nothing_takes_the_place_of_a_part_that_the_transport_could_not_copy() throws Exception {
        FailingAllocator allocator = new FailingAllocator();
        allocator.failAbove(20_000);
        TestHttpServer exhausted = new TestHttpServer(ListenerProtocols.httpOnly(pipeline -> {
            pipeline.channel().config().setAllocator(allocator);
            HttpConnection.install(pipeline, this::begin, budget);
        }));
        try (RawConnection client = exhausted.connect()) {
            client.send("GET /later HTTP/1.1\r\nHost: x\r\n\r\n");
            HttpServerExchange exchange = later.take();
            exchange.executor().execute(() -> {
                exchange.startResponse(200, Map.of());
                exchange.write(Unpooled.wrappedBuffer(new byte[100_000]));
                exchange.write(Unpooled.copiedBuffer("next", StandardCharsets.UTF_8));
            });

            client.readThrough("\r\n\r\n");
            assertThat(client.readToEnd()).isEmpty();
        } finally {
            exhausted.close();
        }
    }

    @Test
    void a_response_without_direct_memory_is_released_and_closes_the_connection() {
        FailingAllocator allocator = new FailingAllocator();
        HttpServerExchange exchange = exchangeWith(allocator);
        CompleteHttpResponse response = CompleteHttpResponse.of(200, CompleteHttpResponse.TEXT, "lost");

        allocator.failAbove(0);
        assertThatCode(() -> exchange.respond(response, answered::incrementAndGet))
                .doesNotThrowAnyException();

        assertThat(exchange.isConnected()).isFalse();
        assertThat(response.body().refCnt()).isZero();
        assertThat(answered).hasValue(1);
    }

    private String answerTo(String bytes) throws Exception {
        try (RawConnection client = server.connect()) {
            return client.send(bytes).readToEnd();
        }
    }

    @Test
    void http_1_0_connections_are_closed_after_the_response() throws Exception {
        assertThat(answerTo("GET /old HTTP/1.0\r\n\r\n"))
                .contains("Connection: close")
                .endsWith("/old");
        assertThat(answerTo("GET /pieces HTTP/1.0\r\n\r\n"))
                .doesNotContain("chunked")
                .endsWith("\r\n\r\none two");
    }

    @Test
    void a_connection_is_closed_when_the_client_asks_for_it() throws Exception {
        assertThat(answerTo("GET /last HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"))
                .contains("Connection: close")
                .endsWith("/last");
        assertThat(answerTo("POST /body HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: 2\r\n\r\nhi"))
                .endsWith("hi");
    }

    @Test
    void a_client_that_has_closed_its_side_still_gets_its_response() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send(get("/later"));
            HttpServerExchange waiting = later.take();
            client.socket().shutdownOutput();
            assertThat(gone.await(20, TimeUnit.SECONDS)).isTrue();
            waiting.respond(text("late but here"));
            assertThat(client.readToEnd()).endsWith("late but here");
        }
        try (RawConnection client = server.connect()) {
            client.send(get("/one") + get("/two"));
            client.socket().shutdownOutput();
            assertThat(client.readToEnd()).containsSubsequence("/one", "/two");
        }
    }

    @Test
    void a_handler_is_notified_when_the_client_disconnects() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send(get("/later"));
            later.take();
        }
        assertThat(gone.await(20, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void a_slow_client_slows_the_writer_down() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send(get("/flood"));
            assertThat(bufferFull.await(20, TimeUnit.SECONDS)).isTrue();
            long before = flooded.get();
            assertThat(before).isLessThan(16 << 20);
            client.input().readNBytes(32 << 20);
            assertThat(flooded.get()).isGreaterThan(before);
        }
        assertThat(gone.await(20, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void an_exception_in_a_handler_returns_status_500() throws Exception {
        try (RawConnection client = server.connect()) {
            client.send(get("/broken") + get("/next"));
            assertThat(client.readThrough("/next")).contains("500 Internal Server Error", "200 OK");
        }
    }

    @Test
    void stop_waits_for_the_current_response() throws Exception {
        try (RawConnection client = server.connect();
                RawConnection idle = server.connect()) {
            idle.send(get("/idle")).readThrough("/idle");
            client.send(get("/later"));
            HttpServerExchange waiting = later.take();
            CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> {
                try {
                    server.stop(Duration.ofSeconds(30));
                } catch (InterruptedException interrupted) {
                    throw new IllegalStateException(interrupted);
                }
            });
            assertThat(idle.readToEnd()).isEmpty();
            waiting.respond(text("the last word"));
            assertThat(client.readToEnd()).endsWith("the last word");
            stopped.get(20, TimeUnit.SECONDS);
        }
    }
}
