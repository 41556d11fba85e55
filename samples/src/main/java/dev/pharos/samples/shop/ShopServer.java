package dev.pharos.samples.shop;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.grpc.GrpcDiscovery;
import dev.pharos.discovery.health.HealthCheck;
import dev.pharos.discovery.health.HealthMonitor;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executors;

/** The service {@code shop}: an HTTP server that calls the service {@code stock}. Arguments: {@code ID ENDPOINT...}. */
public final class ShopServer {
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;

    private ShopServer() {}

    public static void main(String... arguments) throws IOException, InterruptedException {
        String id = arguments[0];
        DiscoveryClient discovery = DiscoveryClient.connect(Arrays.copyOfRange(arguments, 1, arguments.length));
        ManagedChannel stock =
                GrpcDiscovery.channel(discovery, "stock").usePlaintext().build();

        // Otherwise the operating system delays the end of each response by 40 ms (Nagle's algorithm).
        System.setProperty("sun.net.httpserver.nodelay", "true");
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/anchor", exchange -> handleOrder(exchange, id, stock));
        server.createContext("/health", exchange -> respond(exchange, OK, "healthy"));
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
        int port = server.getAddress().getPort();
        HealthMonitor health = HealthMonitor.start(HealthCheck.http("http://127.0.0.1:" + port + "/health"));
        health.ready().join();

        Registration registration = discovery.register(
                RegistrationRequest.of("shop").withId(id).withPort("http", port).withTtl(Duration.ofSeconds(3)));
        health.publishTo(registration);

        GracefulShutdown.closeOnExit(
                registration, // Deregisters first, so that no new requests arrive.
                () -> server.stop(1),
                stock::shutdown,
                health,
                discovery);
    }

    private static void handleOrder(HttpExchange exchange, String id, Channel stock) throws IOException {
        try {
            respond(exchange, OK, id + " sells an " + StockService.find(stock, "anchor"));
        } catch (StatusRuntimeException failure) {
            respond(exchange, UNAVAILABLE, id + " could not call stock: " + failure.getStatus());
        }
    }

    private static void respond(HttpExchange exchange, int code, String text) throws IOException {
        try (exchange) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
