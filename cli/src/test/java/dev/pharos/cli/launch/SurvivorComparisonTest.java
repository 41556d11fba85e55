package dev.pharos.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("long")
final class SurvivorComparisonTest {
    @Test
    void the_survivor_with_the_last_write_is_chosen(@TempDir Path folder) throws Exception {
        ExecutorService starts = Executors.newSingleThreadExecutor();
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("data"), 4);
                Client client = Client.connect(cluster.clientUrl())) {
            cluster.member(3).stop();
            Await.until(() -> client.kv()
                    .async()
                    .put("last", "1")
                    .handle((done, failure) -> failure == null)
                    .join());
            cluster.member(1).stop();
            cluster.member(2).stop();
            // A leader would still send its log to the member that returns.
            Await.until(() -> cluster.server().leader() == 0);
            Future<?> waiting = starts.submit(() -> {
                cluster.member(3).start();
                return null;
            });
            ClusterShell shell = ClusterShell.in(folder);
            String endpoints =
                    cluster.members().stream().map(LocalServer::clientUrl).collect(Collectors.joining(","));

            Await.until(() -> shell.run("recover", "--endpoints", endpoints)
                    .out()
                    .contains("2 of 4 voting members respond, and m0 has the most complete"));
            assertThat(waiting).isNotDone();
        } finally {
            starts.shutdownNow();
            assertThat(starts.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        }
    }
}
