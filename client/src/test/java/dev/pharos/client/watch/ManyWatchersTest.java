package dev.pharos.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testservers.FaultInjectingProxy;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("long")
final class ManyWatchersTest {
    private static final int WATCHERS = 10_000;
    private static final int SAMPLE = 100;

    @TempDir
    private Path directory;

    @Test
    void ten_thousand_watches_share_a_stream_and_survive_its_loss() throws InterruptedException, IOException {
        CountDownLatch first = new CountDownLatch(WATCHERS);
        CountDownLatch second = new CountDownLatch(SAMPLE);
        try (LocalCluster cluster = LocalCluster.start(directory);
                FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client proxiedClient = Client.connect(proxy.endpoint());
                Client direct = Client.connect(cluster.endpoint())) {
            List<CompletableFuture<?>> ready = new ArrayList<>();
            for (int number = 0; number < WATCHERS; number++) {
                ready.add(proxiedClient
                        .watchAsync(WatchOptions.key("key/" + number), batch -> {
                            String value =
                                    batch.events().get(0).keyValue().value().toUtf8();
                            (value.equals("1") ? first : second).countDown();
                        })
                        .ready());
            }
            ready.forEach(CompletableFuture::join);
            putEach(direct, 1, "1");
            first.await();
            assertThat(metrics(cluster)).contains("etcd_debugging_mvcc_watch_stream_total 1\n");
            assertThat(Thread.activeCount()).isLessThan(WATCHERS / 10);
            proxy.breakConnections();
            putEach(direct, WATCHERS / SAMPLE, "2");
            second.await();
        }
    }

    /** Writes every {@code step}-th key. */
    private static void putEach(Client client, int step, String value) {
        for (int next = 0; next < WATCHERS; next += SAMPLE * step) {
            int from = next;
            client.kv()
                    .commit(Txn.of(IntStream.range(0, SAMPLE)
                            .mapToObj(number -> Put.of("key/" + (from + number * step), value))
                            .toArray(Operation[]::new)));
        }
    }

    private static String metrics(LocalCluster cluster) throws IOException {
        try (InputStream answer =
                URI.create(cluster.clientUrl() + "/metrics").toURL().openStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
