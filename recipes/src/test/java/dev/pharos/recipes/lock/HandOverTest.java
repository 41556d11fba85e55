package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.kv.Get;
import dev.pharos.client.metrics.ClientMeter;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.internal.QueueMembership;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Counts the requests that a lock costs with Pharos. */
@Timeout(120)
@Tag("core")
final class HandOverTest implements ClientMetrics {
    private final List<String> calls = new CopyOnWriteArrayList<>();

    @Override
    public void recordCall(String method, CallOutcome outcome, long nanos) {
        calls.add(method);
    }

    @Override
    public void add(ClientMeter meter, int amount) {}

    @Test
    void a_contended_hold_is_two_writes_and_one_wait(@TempDir Path folder) throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(folder, "--unsafe-no-fsync");
                Client other = Client.connect(cluster.endpoint());
                Client client = Client.builder()
                        .endpoints(List.of(cluster.endpoint()))
                        .metrics(this)
                        .build();
                Session session = Session.open(client, Duration.ofMinutes(10))) {
            long holder = other.kv().put("lock/holder", "").revision();

            InternalClients.recipeRpc(client)
                    .awaitTurn(new QueueMembership(Bytes.fromUtf8("lock"), List.of()), "lock/holder", holder)
                    .join();
            // Calls are counted after their futures are complete.
            Await.until(() -> calls.contains("Turns/AwaitTurn"));
            calls.clear();

            CompletableFuture<LockHandle> waiter =
                    DistributedLock.of(session, "lock").acquireAsync();
            Await.until(
                    "the waiter is in the queue",
                    () -> other.kv().get(Get.prefix("lock/")).count() == 2);
            assertThat(waiter).isNotDone();
            other.kv().delete("lock/holder");
            waiter.join().close();

            Await.until("the release is counted", () -> calls.size() >= 3);
            assertThat(calls).containsExactlyInAnyOrder("KV/Txn", "Turns/AwaitTurn", "Turns/Release");
        }
    }
}
