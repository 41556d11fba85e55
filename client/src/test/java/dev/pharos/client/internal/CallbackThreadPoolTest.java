package dev.pharos.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class CallbackThreadPoolTest {
    private final Executor threads = CallbackThreadPool.create();

    private static boolean await(CountDownLatch latch) {
        try {
            return latch.await(60, TimeUnit.SECONDS);
        } catch (InterruptedException interruption) {
            throw new AssertionError(interruption);
        }
    }

    @Test
    void blocking_callbacks_do_not_delay_others() {
        CountDownLatch all = new CountDownLatch(500);
        for (int number = 0; number < 499; number++) {
            threads.execute(() -> {
                all.countDown();
                await(all);
            });
        }
        threads.execute(all::countDown);
        assertThat(await(all)).isTrue();
    }

    @Test
    void short_callbacks_share_a_few_threads() throws InterruptedException {
        Set<Thread> seen = ConcurrentHashMap.newKeySet();
        Semaphore done = new Semaphore(0);
        for (int number = 0; number < 1000; number++) {
            threads.execute(() -> {
                seen.add(Thread.currentThread());
                done.release();
            });
        }
        done.acquire(1000);
        assertThat(seen).hasSizeLessThan(100);
    }
}
