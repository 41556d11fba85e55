package dev.pharos.benchmarks.haproxy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A web server behind HAProxy that responds with its own name. */
final class NamedWebServer implements AutoCloseable {
    private static final int OK = 200;

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final byte[] name;

    NamedWebServer(String name) {
        this.name = name.getBytes(StandardCharsets.UTF_8);
        // Without TCP_NODELAY, the end of each response would be delayed by 40 ms.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        server.createContext("/", this::answer);
        server.setExecutor(threads);
        server.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(OK, name.length);
            exchange.getResponseBody().write(name);
        }
    }

    int port() {
        return server.getAddress().getPort();
    }

    /** Stops the server after it has answered the requests that it has accepted. */
    @Override
    public void close() {
        server.stop(1);
        threads.shutdown();
    }
}
