package dev.pharos.testkit.await;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Sleeps for the duration of a fault. No condition is expected afterwards, so the time can't be too short. */
public final class Pause {
    private Pause() {}

    public static void millis(long millis) {
        try {
            boolean impossible = new CountDownLatch(1).await(millis, TimeUnit.MILLISECONDS);
            if (impossible) {
                throw new AssertionError();
            }
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interruption);
        }
    }
}
