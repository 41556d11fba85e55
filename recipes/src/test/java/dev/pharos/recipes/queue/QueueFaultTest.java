package dev.pharos.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.selection.Campaigns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Workers that release, fail and die, and a leader that stops: the result of every item is written once. */
@Timeout(180)
@Tag("long")
final class QueueFaultTest {
    private static final int ITEMS = 200;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final QueueOptions OPTIONS = QueueOptions.defaults()
            .withMaxAttempts(1_000)
            .withRetryDelay(Duration.ofMillis(1))
            .withCapacity(100);

    @TempDir
    private Path folder;

    private final long seed = Campaigns.seed(ThreadLocalRandom.current().nextInt(1_000_000));
    private final Random random = new Random(seed);

    private void handle(ClaimedItem claim, Session session) {
        int choice = random.nextInt(100);
        if (choice < 10) {
            claim.release();
        } else if (choice < 20) {
            claim.retryAfter(Duration.ofMillis(random.nextInt(20)));
        } else if (choice < 30) {
            throw new IllegalStateException("this attempt fails");
        } else {
            if (choice < 33) {
                session.client().leases().revoke(session.lease().id());
            }
            claim.ack(Txn.of(Put.of("effects/" + claim.value().toUtf8(), "1")));
        }
    }

    @Test
    void the_result_of_every_item_is_written_once_despite_faults() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(folder, 3);
                Client client = Client.connect(
                        cluster.members().stream().map(LocalServer::endpoint).toArray(String[]::new))) {
            CountDownLatch half = new CountDownLatch(ITEMS / 2);
            CountDownLatch all = new CountDownLatch(ITEMS);
            Watcher watcher = client.watch(
                    WatchOptions.prefix("effects/"),
                    batch -> batch.events().forEach(event -> {
                        half.countDown();
                        all.countDown();
                    }));
            List<Session> sessions = IntStream.range(0, 4)
                    .mapToObj(i -> Session.openRecovering(client, Duration.ofSeconds(10)))
                    .toList();
            sessions.forEach(session -> session.leaseAsync().join());
            List<WorkerPool> workers = sessions.stream()
                    .map(session ->
                            WorkQueue.of(session, "q", OPTIONS).startWorkers(2, claim -> handle(claim, session)))
                    .toList();
            WorkQueue queue = WorkQueue.of(Session.open(client, Duration.ofSeconds(60)), "q", OPTIONS);
            CompletableFuture<?>[] additions = IntStream.range(0, ITEMS)
                    .mapToObj(i -> queue.addAsync(
                            QueueItem.of("" + i)
                                    .withDelay(Duration.ofMillis(i % 3))
                                    .withPriority(i % 5),
                            TIMEOUT))
                    .toArray(CompletableFuture[]::new);
            half.await();
            LocalServer leader = cluster.leader();
            leader.stop();
            leader.start();
            CompletableFuture.allOf(additions).join();
            all.await();
            workers.forEach(WorkerPool::close);
            List<KeyValue> effects = client.kv().get(Get.prefix("effects/")).keyValues();
            assertThat(effects).as("seed %s", seed).hasSize(ITEMS).allMatch(effect -> effect.version() == 1);
            assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 0, 0, 0));
            watcher.close();
            sessions.forEach(Session::close);
        }
    }
}
