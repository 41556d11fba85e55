package dev.pharos.samples;

import dev.pharos.app.Pharos;
import dev.pharos.recipes.lock.DistributedSemaphore;
import dev.pharos.recipes.lock.LockHandle;
import java.time.Duration;

/** Lets at most two processes use a resource at a time. */
public final class SemaphoreSample {
    private SemaphoreSample() {}

    public static void main(String... endpoints) throws InterruptedException {
        SampleCluster.runApplication(endpoints, SemaphoreSample::run);
    }

    static void run(Pharos pharos) throws InterruptedException {
        DistributedSemaphore printers = pharos.semaphore("printers", 2);
        try (LockHandle first = printers.acquire(Duration.ofSeconds(30));
                LockHandle second = printers.acquire(Duration.ofSeconds(30))) {
            System.out.println("two permits acquired: " + (first.isHeld() && second.isHeld()));
            System.out.println(
                    "a third must wait: " + printers.asLock(1).tryAcquire().isEmpty());
        }
    }
}
