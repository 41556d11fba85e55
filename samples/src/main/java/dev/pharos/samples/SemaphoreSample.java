package dev.pharos.samples;

import dev.pharos.client.Client;
import dev.pharos.recipes.lock.DistributedSemaphore;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.session.Session;
import java.time.Duration;

/** Lets at most two processes use a resource at a time. */
public final class SemaphoreSample {
    private SemaphoreSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.run(endpoints, SemaphoreSample::run);
    }

    static void run(String... endpoints) throws InterruptedException {
        try (Client client = Client.connect(endpoints);
                Session session = Session.openRecovering(client, Duration.ofSeconds(10))) {
            DistributedSemaphore printers = DistributedSemaphore.of(session, "printers", 2);
            try (LockHandle first = printers.acquire(Duration.ofSeconds(30));
                    LockHandle second = printers.acquire(Duration.ofSeconds(30))) {
                System.out.println("two permits acquired: " + (first.isHeld() && second.isHeld()));
                System.out.println(
                        "a third must wait: " + printers.asLock(1).tryAcquire().isEmpty());
            }
        }
    }
}
