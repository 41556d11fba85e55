package dev.pharos.discovery.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.discovery.health.probe.Health;
import dev.pharos.discovery.health.probe.Probe;
import dev.pharos.discovery.health.probe.ProbeResult;
import dev.pharos.discovery.health.probe.SelfReportProbe;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class HealthMonitorTest {
    private static final Duration SHORT = Duration.ofMillis(5);
    private static final Duration LONG = Duration.ofDays(1);

    private final BlockingQueue<HealthState> states = new LinkedBlockingQueue<>();

    private HealthState next(Health wanted) throws InterruptedException {
        HealthState state = states.take();
        while (state.health() != wanted) {
            state = states.take();
        }
        return state;
    }

    private static HealthCheck checkOf(String name, Probe probe) {
        return HealthCheck.of(name, probe).withInterval(SHORT).withTimeout(Duration.ofMinutes(1));
    }

    @Test
    void listeners_are_called_after_each_check_has_a_result() throws InterruptedException {
        CountDownLatch blocker = new CountDownLatch(1);
        CountDownLatch runs = new CountDownLatch(10);
        Probe quickProbe = () -> {
            runs.countDown();
            return ProbeResult.passing();
        };
        Probe slowProbe = () -> {
            blocker.await();
            return ProbeResult.passing();
        };
        try (HealthMonitor monitor = HealthMonitor.start(checkOf("quick", quickProbe), checkOf("late", slowProbe))) {
            monitor.addListener(states::add);
            runs.await();
            assertThat(monitor.state().health()).isEqualTo(Health.FAILING);
            assertThat(monitor.state().reason()).isEqualTo("late: not checked yet");
            assertThat(monitor.ready()).isNotDone();

            blocker.countDown();
            assertThat(monitor.ready().join().health()).isEqualTo(Health.PASSING);
            assertThat(states.take().checks()).allMatch(check -> check.latest().health() == Health.PASSING);
        }
    }

    @Test
    void the_worst_check_decides_and_gives_the_reason() throws InterruptedException {
        SelfReportProbe disk = SelfReportProbe.withoutTtl();
        SelfReportProbe consumer = SelfReportProbe.withoutTtl();
        disk.passing();
        consumer.passing();
        try (HealthMonitor monitor = HealthMonitor.start(
                HealthCheck.reported("disk", disk).withInterval(LONG),
                HealthCheck.reported("consumer", consumer).withInterval(LONG))) {
            monitor.addListener(states::add);
            assertThat(next(Health.PASSING).reason()).isEmpty();
            disk.degraded("91% full");
            assertThat(next(Health.DEGRADED).reason()).isEqualTo("disk: 91% full");
            consumer.failing("behind by an hour");
            assertThat(next(Health.FAILING).reason()).isEqualTo("consumer: behind by an hour");
            consumer.passing();
            assertThat(next(Health.DEGRADED).reason()).isEqualTo("disk: 91% full");
            disk.passing();
            assertThat(next(Health.PASSING).toProbeResult()).isEqualTo(ProbeResult.passing());
        }
    }

    @Test
    void a_check_is_limited_to_its_worst_health() throws InterruptedException {
        HealthCheck optional =
                checkOf("search", () -> ProbeResult.failing("away")).withWorstHealth(Health.DEGRADED);
        try (HealthMonitor monitor = HealthMonitor.start(optional)) {
            monitor.addListener(states::add);
            HealthState state = states.take();
            assertThat(state.toProbeResult()).isEqualTo(ProbeResult.degraded("search: away"));
            assertThat(state.checks().get(0).latest()).isEqualTo(ProbeResult.failing("away"));
            assertThat(monitor.ready().join().health()).isEqualTo(Health.DEGRADED);
        }
    }

    @Test
    void a_hanging_probe_fails_after_its_timeout_and_runs_only_once() throws InterruptedException {
        CountDownLatch end = new CountDownLatch(1);
        AtomicInteger runs = new AtomicInteger();
        Probe uninterruptible = () -> {
            runs.incrementAndGet();
            while (end.getCount() > 0) {
                Thread.onSpinWait();
            }
            return ProbeResult.passing();
        };
        HealthCheck check =
                HealthCheck.of("deaf", uninterruptible).withInterval(SHORT).withTimeout(Duration.ofMillis(50));
        try (HealthMonitor monitor = HealthMonitor.start(check)) {
            monitor.addListener(states::add);
            assertThat(states.take().reason()).isEqualTo("deaf: no response within 50 ms");
            while (!monitor.state().reason().equals("deaf: the previous run has not finished yet")) {
                Thread.onSpinWait();
            }
            assertThat(runs).hasValue(1);
            end.countDown();
            assertThat(next(Health.PASSING).health()).isEqualTo(Health.PASSING);
        }
    }

    @Test
    void a_probe_is_interrupted_after_its_timeout_and_runs_again() throws InterruptedException {
        CountDownLatch interruptions = new CountDownLatch(3);
        Probe blocker = () -> {
            try {
                new CountDownLatch(1).await();
                return ProbeResult.passing();
            } finally {
                interruptions.countDown();
            }
        };
        try (HealthMonitor monitor = HealthMonitor.start(
                HealthCheck.of("slow", blocker).withInterval(SHORT).withTimeout(SHORT))) {
            interruptions.await();
            assertThat(monitor.ready()).isNotDone();
        }
    }

    @Test
    void any_exception_of_a_probe_means_failing() throws InterruptedException {
        Probe broken = () -> {
            throw new NoClassDefFoundError("a/b/C");
        };
        try (HealthMonitor monitor = HealthMonitor.start(checkOf("broken", broken), checkOf("forgetful", () -> null))) {
            monitor.addListener(states::add);
            assertThat(states.take().reason())
                    .isEqualTo("broken: NoClassDefFoundError: a/b/C; "
                            + "forgetful: NullPointerException: the probe returned null");
        }
    }

    @Test
    void a_slow_listener_gets_only_the_latest_state_and_delays_no_other() throws InterruptedException {
        SelfReportProbe report = SelfReportProbe.withoutTtl();
        report.passing();
        CountDownLatch blocker = new CountDownLatch(1);
        BlockingQueue<Health> slowStates = new LinkedBlockingQueue<>();
        HealthCheck check = HealthCheck.reported("a", report).withInterval(LONG);
        try (HealthMonitor monitor = HealthMonitor.start(FlapDampingOptions.disabled(), List.of(check))) {
            monitor.addListener(state -> {
                slowStates.add(state.health());
                await(blocker);
            });
            monitor.addListener(states::add);
            assertThat(slowStates.take()).isEqualTo(Health.PASSING);
            for (int i = 0; i < 10; i++) {
                report.failing("again");
                next(Health.FAILING);
                report.passing();
                next(Health.PASSING);
            }
            report.degraded("slow");
            next(Health.DEGRADED);
            blocker.countDown();
            assertThat(slowStates.take()).isEqualTo(Health.DEGRADED);
            assertThat(slowStates).isEmpty();
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void a_monitor_can_be_a_check_of_another_one() throws InterruptedException {
        SelfReportProbe first = SelfReportProbe.withoutTtl();
        first.failing("away");
        try (HealthMonitor inner =
                        HealthMonitor.start(HealthCheck.reported("first", first).withInterval(LONG));
                HealthMonitor outer = HealthMonitor.start(
                        checkOf("stores", () -> inner.state().toProbeResult()).withRise(1))) {
            outer.addListener(states::add);
            assertThat(next(Health.FAILING).reason()).startsWith("stores: first: ");
            first.passing();
            next(Health.PASSING);
        }
    }

    @Test
    void closing_interrupts_probes_and_fails_waiting_callers() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        CompletableFuture<Void> interrupted = new CompletableFuture<>();
        CountDownLatch started = new CountDownLatch(1);
        Probe probe = new Probe() {
            @Override
            public ProbeResult check() throws InterruptedException {
                started.countDown();
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException interruption) {
                    interrupted.complete(null);
                    throw interruption;
                }
                return ProbeResult.passing();
            }

            @Override
            public void close() {
                closed.complete(null);
            }
        };
        HealthMonitor monitor = HealthMonitor.start(checkOf("a", probe));
        CompletableFuture<HealthState> ready = monitor.ready();
        await(started);
        monitor.close();
        monitor.close();
        assertThatThrownBy(ready::join).hasMessageContaining("closed while the health was still failing");
        interrupted.join();
        closed.join();
    }

    @Test
    void invalid_checks_are_rejected() {
        HealthCheck check = HealthCheck.tcp("127.0.0.1", 1);
        assertThatThrownBy(() -> HealthMonitor.start(check, check)).hasMessageContaining("tcp 127.0.0.1:1");
        assertThatThrownBy(HealthMonitor::start).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> check.withInterval(Duration.ZERO)).hasMessageContaining("interval");
        assertThatThrownBy(() -> check.withFall(0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void the_name_of_a_check_has_no_password() {
        assertThat(HealthCheck.http("http://app:s3cret@host:1/health").name()).isEqualTo("http://host:1/health");
    }
}
