package dev.pharos.discovery.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.discovery.health.HealthMonitor.ProbeRun;
import dev.pharos.discovery.health.probe.Probe;
import dev.pharos.discovery.health.probe.ProbeResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Lack of CPU time doesn't fail a probe. */
@Timeout(60)
final class ProbeRunTest {
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final Probe HANGING = () -> {
        new CountDownLatch(1).await();
        return ProbeResult.passing();
    };

    private final Executor executor = task -> new Thread(task).start();

    @Test
    void the_timeout_starts_when_the_probe_has_a_thread() {
        Queue<Runnable> waiting = new ArrayDeque<>();
        ProbeRun starved = ProbeRun.start(ProbeResult::passing, TIMEOUT, waiting::add);
        ProbeRun later = ProbeRun.start(HANGING, TIMEOUT, executor);
        assertThat(later.result().join()).isEqualTo(ProbeResult.failing("no response within 500 ms"));
        waiting.remove().run();
        assertThat(starved.result().join()).isEqualTo(ProbeResult.passing());
    }

    @Test
    void the_timeout_starts_again_after_a_suspension() {
        CountDownLatch resumed = new CountDownLatch(1);
        AtomicLong clockReads = new AtomicLong();
        LongSupplier clock = () -> {
            if (clockReads.incrementAndGet() == 2) {
                resumed.countDown();
            }
            return clockReads.get() * 10 * TIMEOUT.toNanos();
        };
        Probe answering = () -> {
            resumed.await();
            return ProbeResult.passing();
        };
        assertThat(ProbeRun.start(answering, TIMEOUT, executor, clock).result().join())
                .isEqualTo(ProbeResult.passing());
    }
}
