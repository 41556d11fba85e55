package dev.pharos.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.await.Await;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class CallbackThreadPoolTest {
    private final Executor threads = new CallbackThreadPool(Duration.ofSeconds(1));

    private static boolean await(CountDownLatch latch) {
        try {
            return latch.await(60, TimeUnit.SECONDS);
        } catch (InterruptedException interruption) {
            throw new AssertionError(interruption);
        }
    }

    @Test
    void blocking_callbacks_do_not_delay_others() {
        assertThat(runBlockingCallbacks(500)).hasSize(500);
    }

    @Test
    void short_callbacks_share_a_few_threads() {
        assertThat(runShortCallbacks()).hasSizeLessThan(100);
    }

    @Test
    void a_busy_pool_shrinks_after_callbacks_have_stopped_blocking() {
        Set<Thread> added = runBlockingCallbacks(50);

        Await.until("most threads have ended", () -> {
            runShortCallbacks();
            return added.stream().filter(Thread::isAlive).count() < 25;
        });

        assertThat(runBlockingCallbacks(50)).hasSize(50);
    }

    /** Runs callbacks that wait for each other, and returns their threads. */
    private Set<Thread> runBlockingCallbacks(int count) {
        Set<Thread> used = ConcurrentHashMap.newKeySet();
        CountDownLatch all = new CountDownLatch(count);
        for (int number = 0; number < count; number++) {
            threads.execute(() -> {
                used.add(Thread.currentThread());
                all.countDown();
                await(all);
            });
        }
        assertThat(await(all)).isTrue();
        return used;
    }

    private Set<Thread> runShortCallbacks() {
        Set<Thread> used = ConcurrentHashMap.newKeySet();
        CountDownLatch done = new CountDownLatch(1000);
        for (int number = 0; number < 1000; number++) {
            threads.execute(() -> {
                used.add(Thread.currentThread());
                done.countDown();
            });
        }
        assertThat(await(done)).isTrue();
        return used;
    }
}
