package dev.pharos.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.wire.internal.CallHeaders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The confirmations with which a member tells a quiet watch that it is current. */
@Tag("long")
@Timeout(120)
final class WatchConfirmationTest {
    @Test
    void an_overdue_confirmation_is_ignored_until_the_client_has_asked(@TempDir Path directory) throws Exception {
        RecordingListener listener = new RecordingListener();
        try (LocalCluster cluster = LocalCluster.start(directory);
                FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client direct = Client.connect(cluster.endpoint());
                Client delayed = Client.connect(proxy.endpoint());
                Watcher watcher = delayed.watch(WatchOptions.key("a"), listener)) {
            // A member confirms only watches whose start revision it has reached.
            direct.kv().put("unwatched", "");
            Await.until(
                    "a confirmation",
                    () -> watcher.syncAsync().join() > 0
                            && watcher.confirmedAt().isPresent());
            CountDownLatch held = new CountDownLatch(1);
            proxy.delay(() -> {
                boolean isFirst = held.getCount() > 0;
                held.countDown();
                return isFirst ? CallHeaders.MAX_CONFIRMATION_GAP.plusSeconds(1) : Duration.ZERO;
            });
            held.await();
            long heldAt = System.nanoTime();
            direct.kv().put("a", "1");
            listener.await(Map.of("a", "1")::equals);
            assertThat(watcher.confirmedAt().orElseThrow()).isLessThan(heldAt);

            Await.until(
                    "a new confirmation",
                    () -> watcher.syncAsync().join() > 0
                            && watcher.confirmedAt().orElseThrow() > heldAt);
        }
    }
}
