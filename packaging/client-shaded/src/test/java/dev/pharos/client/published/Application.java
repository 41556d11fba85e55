package dev.pharos.client.published;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.recipes.session.Session;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A typical application. The tests run it in a separate JVM. */
final class Application {
    private Application() {}

    public static void main(String... arguments) throws Exception {
        try (Client client = Client.builder()
                .endpoints(List.of(arguments))
                .callTimeout(Duration.ofSeconds(30))
                .build()) {
            CompletableFuture<String> heard = new CompletableFuture<>();
            try (Watcher watcher = client.watch(
                            WatchOptions.key("greeting"),
                            batch -> heard.complete(
                                    batch.events().get(0).keyValue().value().toUtf8()));
                    Session session = Session.open(client, Duration.ofSeconds(60))) {
                watcher.ready().join();
                client.kv()
                        .put(Put.of("greeting", "hello")
                                .withLease(session.lease().id()));
                String read = client.kv().get("greeting").orElseThrow().value().toUtf8();
                if (!read.equals(heard.get())) {
                    throw new IllegalStateException("read " + read + ", heard " + heard.get());
                }
            }
        }
        try (DiscoveryClient discovery = DiscoveryClient.connect(arguments);
                Registration here = discovery.register("greetings", 80, Duration.ofSeconds(60))) {
            here.awaitRegistered(Duration.ofMinutes(1));
            discovery.service("greetings").awaitPick(Duration.ofMinutes(1)).close();
        }
        System.exit(0);
    }
}
