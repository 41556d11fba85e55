package dev.pharos.system;

import com.sun.net.httpserver.HttpServer;
import dev.pharos.app.Pharos;
import dev.pharos.discovery.registration.RegistrationRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An instance of the service {@code orders}, which responds to HTTP requests and processes the queue {@code jobs}. When
 * its standard input is closed, it drains and exits. After a request for {@code /sick}, it responds with errors. The
 * arguments are its ID and its port.
 */
public final class OrdersService {
    private static final int FINISH_CALLS_SECONDS = 2;

    private OrdersService() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        int port = Integer.parseInt(args[1]);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.setExecutor(Executors.newFixedThreadPool(2));
        AtomicBoolean isSick = new AtomicBoolean();
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(isSick.get() ? 500 : 204, -1);
                isSick.compareAndSet(false, exchange.getRequestURI().getPath().startsWith("/sick"));
            }
        });
        server.start();
        try (Pharos pharos = Pharos.connect("orders")) {
            pharos.shared("work")
                    .queue("jobs")
                    .startWorkers(
                            2,
                            job -> System.out.println("processed " + job.value().toUtf8()));
            pharos.discovery()
                    .register(RegistrationRequest.of("orders")
                            .withId(args[0])
                            .withHost("127.0.0.1")
                            .withPort("http", port))
                    .awaitRegistered(Duration.ofMinutes(1));
            System.out.println("registered");
            System.in.readAllBytes();
        }
        server.stop(FINISH_CALLS_SECONDS);
        System.exit(0);
    }
}
