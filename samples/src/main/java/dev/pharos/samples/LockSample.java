package dev.pharos.samples;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import java.time.Duration;

/** Writes under a lock. If the process has lost the lock, nothing is written. */
public final class LockSample {
    private LockSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.run(endpoints, LockSample::run);
    }

    static void run(String... endpoints) throws InterruptedException {
        try (Client client = Client.connect(endpoints)) {
            DistributedLock lock = DistributedLock.of(client, "locks/report");
            try (LockHandle handle = lock.acquire(Duration.ofSeconds(30))) {
                handle.commit(Txn.of(Put.of("reports/today", "all is well")));
            }
            System.out.println(
                    client.kv().get("reports/today").orElseThrow().value().toUtf8());
        }
    }
}
