package dev.pharos.samples;

import dev.pharos.client.Client;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.session.PersistentKeyState;
import dev.pharos.recipes.session.Session;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Maintains a key that shows that this process is running, and recreates the key after a lost lease. */
public final class SessionSample {
    private SessionSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.run(endpoints, SessionSample::run);
    }

    static void run(String... endpoints) throws InterruptedException {
        try (Client client = Client.connect(endpoints);
                Session session = Session.openRecovering(client, Duration.ofSeconds(10))) {
            try (PersistentKey key = PersistentKey.start(session, "alive/worker-7", "since today")) {
                key.whenPresent().join();
                System.out.println(
                        "exists: " + client.kv().get("alive/worker-7").isPresent());

                CountDownLatch restored = new CountDownLatch(1);
                try (Subscription states = key.addListener(state -> {
                    if (state == PersistentKeyState.PRESENT) {
                        restored.countDown();
                    }
                })) {
                    client.leases().revoke(session.lease().id());
                    restored.await();
                }
                System.out.println(
                        "exists again: " + client.kv().get("alive/worker-7").isPresent());
            }
            System.out.println(
                    "exists after close: " + client.kv().get("alive/worker-7").isPresent());
        }
    }
}
