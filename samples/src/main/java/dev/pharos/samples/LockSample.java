package dev.pharos.samples;

import dev.pharos.app.Pharos;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.lock.LockHandle;
import java.time.Duration;

/** Writes under a lock. If the process has lost the lock, nothing is written. */
public final class LockSample {
    private LockSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.runApplication(endpoints, LockSample::run);
    }

    static void run(Pharos pharos) throws InterruptedException {
        try (LockHandle handle = pharos.lock("report").acquire(Duration.ofSeconds(30))) {
            handle.commit(Txn.of(Put.of(pharos.key("reports/today"), "all is well")));
        }
        System.out.println(pharos.client()
                .kv()
                .get(pharos.key("reports/today"))
                .orElseThrow()
                .value()
                .toUtf8());
    }
}
