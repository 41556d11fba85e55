package dev.pharos.failpoints;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pharos.kvstore.failpoint.Failpoint;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An HTTP endpoint that enables and disables failpoints, compatible with gofail's.
 *
 * <pre>
 *   GET /          all failpoints, one name=term per line; the term is empty if disabled
 *   GET /name      the term
 *   PUT /name      enables the failpoint with the term in the body: 204; 400 if it is malformed
 *   DELETE /name   disables it: 204
 * </pre>
 *
 * <p>Unknown names return 404. A daemon thread serves one request at a time, without timeouts or limits: the endpoint
 * is only for tests.
 */
public final class FailpointEndpoint implements AutoCloseable {
    private static final int MAX_TERM_BYTES = 64 * 1024;

    private final HttpServer server;

    private FailpointEndpoint(HttpServer server) {
        this.server = server;
    }

    /**
     * Opens the endpoint. Port 0 chooses a free port.
     *
     * @throws UncheckedIOException if the address can't be bound
     */
    public static FailpointEndpoint open(InetSocketAddress address) throws InterruptedException {
        HttpServer server;
        try {
            server = HttpServer.create(address, 0);
        } catch (IOException e) {
            throw new UncheckedIOException("the failpoint endpoint cannot listen on " + address, e);
        }
        server.createContext("/", FailpointEndpoint::serve);
        // The server's thread inherits the daemon status of the thread that starts it.
        Thread starter = new Thread(server::start, "failpoint-endpoint-start");
        starter.setDaemon(true);
        starter.start();
        starter.join();
        return new FailpointEndpoint(server);
    }

    public int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private static void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            HttpResponse response = handle(exchange);
            byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
            if (response.status() == 405) {
                exchange.getResponseHeaders().set("Allow", "DELETE, GET, PUT");
            }
            exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
            if (body.length > 0) {
                try (OutputStream out = exchange.getResponseBody()) {
                    out.write(body);
                }
            }
        }
    }

    private static HttpResponse handle(HttpExchange exchange) throws IOException {
        String method = exchange.getRequestMethod();
        String name = exchange.getRequestURI().getPath().substring(1);
        if (name.isEmpty() && method.equals("GET")) {
            return new HttpResponse(200, list());
        }
        Optional<Failpoint> point = Failpoint.find(name);
        if (point.isEmpty()) {
            return new HttpResponse(404, "unknown failpoint '" + name + "'; GET / lists all failpoints\n");
        }
        return switch (method) {
            case "GET" -> new HttpResponse(200, Gofail.term(point.get()) + "\n");
            case "PUT" -> enable(point.get(), exchange.getRequestBody());
            case "DELETE" -> {
                point.get().disable();
                yield new HttpResponse(204, "");
            }
            default -> new HttpResponse(405, "Method not allowed\n");
        };
    }

    private static HttpResponse enable(Failpoint point, InputStream body) throws IOException {
        byte[] term = body.readNBytes(MAX_TERM_BYTES + 1);
        if (term.length > MAX_TERM_BYTES) {
            return new HttpResponse(400, "the term is longer than " + MAX_TERM_BYTES + " bytes\n");
        }
        try {
            Gofail.enable(point, new String(term, StandardCharsets.UTF_8));
        } catch (InvalidFailpointTermException e) {
            return new HttpResponse(400, e.getMessage() + "\n");
        }
        return new HttpResponse(204, "");
    }

    private static String list() {
        return Arrays.stream(Failpoint.values())
                .map(point -> point.label() + "=" + Gofail.term(point) + "\n")
                .sorted()
                .collect(Collectors.joining());
    }

    private record HttpResponse(int status, String body) {}
}
