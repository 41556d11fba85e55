package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.recipes.session.Session;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.ServerProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(300)
final class ManyWaitersTest {
    /** More than one connection may have on a member with a heap of 256 MiB. */
    private static final int WAITERS = 20_500;

    @Test
    void waiters_that_fill_their_share_of_the_member_do_not_block_the_releases(@TempDir Path folder) throws Exception {
        try (ServerProcesses server = new ServerProcesses(folder, 1);
                Client client = Client.connect(server.endpoints())) {
            Await.until(() -> client.kv().withTimeout(Await.TIMEOUT).get("none").isEmpty()
                    && client.rpc().channel().isMultiplexing());
            DistributedLock lock = DistributedLock.of(Session.open(client, Await.TIMEOUT), "lock");
            LockHandle holder = lock.acquire(Await.TIMEOUT);
            CountDownLatch served = new CountDownLatch(500);
            for (int queued = 500; queued <= WAITERS; queued += 500) {
                for (int i = 0; i < 500; i++) {
                    var unused = lock.acquireAsync()
                            .thenCompose(LockHandle::closeAsync)
                            .thenRun(served::countDown);
                }
                long expected = queued;
                Await.until(
                        () -> client.kv().get(Get.prefix("lock/").countOnly()).count() > expected);
            }

            holder.close();

            Await.until("the lock changes hands", () -> served.getCount() == 0);
            assertThat(Files.readString(folder.resolve("m0.log"))).contains("has used up its share");
        }
    }
}
