package dev.pharos.cli.launch;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.sun.net.httpserver.HttpServer;
import dev.pharos.app.Pharos;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.discovery.http.DiscoveryHttpClient;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.testkit.await.Await;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * An application with default settings that serves HTTP, calls another service, and writes under a lock that it never
 * releases. It prints a line with FAILED for each failure. The arguments are its name, and that of the other service.
 */
final class BusyApplication {
    private BusyApplication() {}

    public static void main(String[] arguments) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        ScheduledExecutorService load = Executors.newScheduledThreadPool(2);
        try (Pharos pharos = Pharos.connect(arguments[0])) {
            Registration registration = pharos.discovery()
                    .register(arguments[0], server.getAddress().getPort(), Duration.ofSeconds(10));
            registration.awaitRegistered(Await.TIMEOUT);
            HttpClient http = DiscoveryHttpClient.wrap(HttpClient.newHttpClient(), pharos.discovery());
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + arguments[1] + "/"))
                    .build();
            Await.until(() -> http.sendAsync(request, BodyHandlers.discarding())
                    .handle((done, failure) -> failure == null)
                    .join());
            run(load, () -> http.send(request, BodyHandlers.discarding()));
            System.out.println("calling");
            try (LockHandle handle = pharos.lock("work").acquire(Duration.ofMinutes(5))) {
                run(load, () -> write(pharos, handle));
                System.out.println("holding");
                System.in.readAllBytes();
                load.shutdown();
                load.awaitTermination(1, TimeUnit.MINUTES);
                registration.close();
            }
        } finally {
            load.shutdownNow();
            server.stop(0);
        }
    }

    private static Object write(Pharos pharos, LockHandle handle) {
        try {
            return handle.commit(Txn.of(Put.of(pharos.key("time"), Instant.now().toString())));
        } catch (CallOutcomeUnknownException memberStopped) {
            return memberStopped;
        }
    }

    private static void run(ScheduledExecutorService load, Callable<?> step) {
        detach(load.scheduleWithFixedDelay(
                () -> {
                    try {
                        step.call();
                    } catch (Exception failure) {
                        System.out.println("FAILED at " + Instant.now() + ": " + failure);
                    }
                },
                0,
                20,
                TimeUnit.MILLISECONDS));
    }
}
