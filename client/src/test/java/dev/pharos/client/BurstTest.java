package dev.pharos.client;

import dev.pharos.server.embedded.LocalCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Thousands of concurrent calls on a client that isn't connected yet. */
@Timeout(120)
@Tag("long")
@Tag("core")
final class BurstTest {
    private static final int CALLS = 3000;

    @TempDir
    private Path directory;

    @Test
    void a_new_client_answers_thousands_of_concurrent_calls() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.builder()
                        .endpoints(List.of(cluster.endpoint()))
                        .callTimeout(Requests.TIMEOUT)
                        .build()) {
            List<CompletableFuture<?>> calls = new ArrayList<>();
            for (int number = 0; number < CALLS; number += 2) {
                calls.add(client.kv().async().put("k" + number, "1"));
                calls.add(client.kv().async().get("k" + number));
            }
            calls.forEach(CompletableFuture::join);
        }
    }
}
