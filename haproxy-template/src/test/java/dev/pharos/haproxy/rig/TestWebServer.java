package dev.pharos.haproxy.rig;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A web server behind HAProxy that answers with its name. Requests for {@code /slow} wait until the test releases them;
 * {@code /proto} returns the header {@code X-Forwarded-Proto} of the request.
 */
public final class TestWebServer implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 30;

    private final String name;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger served = new AtomicInteger();
    private final CountDownLatch slowHaveCome = new CountDownLatch(1);
    private final CountDownLatch slowMayGo = new CountDownLatch(1);
    private volatile boolean isFailing;

    private TestWebServer(String name, HttpServer server) {
        this.name = name;
        this.server = server;
    }

    public static TestWebServer start(String name) {
        try {
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            TestWebServer webServer = new TestWebServer(name, server);
            server.createContext("/", webServer::answer);
            server.createContext("/slow", webServer::answerLate);
            server.createContext("/proto", TestWebServer::answerWithProtocol);
            server.setExecutor(webServer.threads);
            server.start();
            return webServer;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        served.incrementAndGet();
        if (isFailing) {
            exchange.sendResponseHeaders(500, -1);
            exchange.close();
            return;
        }
        answer(exchange, name);
    }

    private static void answer(HttpExchange exchange, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static void answerWithProtocol(HttpExchange exchange) throws IOException {
        answer(exchange, String.valueOf(exchange.getRequestHeaders().getFirst("X-Forwarded-Proto")));
    }

    private void answerLate(HttpExchange exchange) throws IOException {
        slowHaveCome.countDown();
        try {
            slowMayGo.await();
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
        answer(exchange);
    }

    /** Waits until a request for {@code /slow} has arrived. */
    public void awaitSlowRequest() throws InterruptedException {
        if (!slowHaveCome.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new IllegalStateException("no slow request has come");
        }
    }

    public void letSlowGo() {
        slowMayGo.countDown();
    }

    /** Makes the server respond with the status 500, or normally again. */
    public void setFailing(boolean fails) {
        isFailing = fails;
    }

    public String name() {
        return name;
    }

    /** Returns the number of requests that it has answered. */
    public int served() {
        return served.get();
    }

    /** Returns the {@code server} line for HAProxy's configuration. */
    public String line(String options) {
        return "    server " + name + " 127.0.0.1:" + port() + " " + options + "\n";
    }

    public int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        letSlowGo();
        server.stop(0);
        threads.shutdownNow();
    }
}
