package dev.pharos.haproxy.status;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pharos.wire.dns.HostHeader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;

/** An HTTP server for the status: {@code /status} has a report in JSON, {@code /metrics} has metrics for Prometheus. */
public final class StatusServer implements AutoCloseable {
    private final HttpServer server;
    private final ExecutorService thread;

    private StatusServer(HttpServer server, ExecutorService thread) {
        this.server = server;
        this.thread = thread;
    }

    /**
     * Starts the server.
     *
     * @param reports supplies the current report; it is called on the server's thread
     */
    public static StatusServer start(InetSocketAddress address, Supplier<StatusReport> reports) throws IOException {
        HttpServer server = create(address);
        ExecutorService thread = Executors.newSingleThreadExecutor(task -> {
            Thread one = new Thread(task, "pharos-haproxy-status");
            one.setDaemon(true);
            return one;
        });
        server.setExecutor(thread);
        serve(server, "/status", "application/json", reports, StatusReport::json);
        serve(server, "/metrics", "text/plain; version=0.0.4", reports, StatusReport::metrics);
        server.start();
        return new StatusServer(server, thread);
    }

    private static HttpServer create(InetSocketAddress address) throws IOException {
        try {
            return HttpServer.create(address, 0);
        } catch (IOException taken) {
            throw new IOException(
                    "the status cannot be served at %s (%s); choose another address with --status"
                            .formatted(address, taken.getMessage()),
                    taken);
        }
    }

    private static void serve(
            HttpServer server,
            String path,
            String type,
            Supplier<StatusReport> reports,
            Function<StatusReport, String> text) {
        server.createContext(path, exchange -> {
            Headers headers = exchange.getRequestHeaders();
            boolean isOnLoopback = server.getAddress().getAddress().isLoopbackAddress();
            if (headers.containsKey("Origin") || (isOnLoopback && !HostHeader.isLocal(headers.getFirst("Host")))) {
                answer(exchange, 403, "this port is for programs; call it as localhost, and not from a web page\n");
            } else {
                exchange.getResponseHeaders().set("Content-Type", type);
                answer(exchange, 200, text.apply(reports.get()));
            }
        });
    }

    private static void answer(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    public int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        thread.shutdownNow();
    }
}
