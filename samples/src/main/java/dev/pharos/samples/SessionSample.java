package dev.pharos.samples;

import dev.pharos.app.Pharos;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.session.PersistentKeyState;
import java.util.concurrent.CountDownLatch;

/** Maintains a key that shows that this process is running, and recreates the key after a lost lease. */
public final class SessionSample {
    private SessionSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.runApplication(endpoints, SessionSample::run);
    }

    static void run(Pharos pharos) throws InterruptedException {
        try (PersistentKey key = pharos.persistentKey("alive/worker-7", "since today")) {
            key.whenPresent().join();
            System.out.println("exists: "
                    + pharos.client().kv().get(pharos.key("alive/worker-7")).isPresent());

            CountDownLatch restored = new CountDownLatch(1);
            try (Subscription states = key.addListener(state -> {
                if (state == PersistentKeyState.PRESENT) {
                    restored.countDown();
                }
            })) {
                pharos.client().leases().revoke(pharos.session().lease().id());
                restored.await();
            }
            System.out.println("exists again: "
                    + pharos.client().kv().get(pharos.key("alive/worker-7")).isPresent());
        }
        System.out.println("exists after close: "
                + pharos.client().kv().get(pharos.key("alive/worker-7")).isPresent());
    }
}
