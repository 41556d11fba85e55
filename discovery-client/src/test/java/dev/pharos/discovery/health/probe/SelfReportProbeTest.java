package dev.pharos.discovery.health.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SelfReportProbeTest {
    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 1);
    private final SelfReportProbe probe = new SelfReportProbe(Duration.ofSeconds(10), nanos::get);

    private void advanceClock(int seconds) {
        nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void it_fails_before_the_first_report() {
        assertThat(probe.check()).isEqualTo(ProbeResult.failing("no report received yet"));
    }

    @Test
    void the_last_report_counts() {
        probe.failing("a");
        probe.degraded("b");
        assertThat(probe.check()).isEqualTo(ProbeResult.degraded("b"));
        probe.passing();
        assertThat(probe.check()).isEqualTo(ProbeResult.passing());
    }

    @Test
    void an_expired_report_fails_at_the_second_check() {
        probe.passing();
        advanceClock(10);
        assertThat(probe.check().health()).isEqualTo(Health.PASSING);
        advanceClock(1);
        assertThat(probe.check().health()).isEqualTo(Health.PASSING);
        advanceClock(1);
        assertThat(probe.check()).isEqualTo(ProbeResult.failing("no report for 12 s"));
        probe.passing();
        assertThat(probe.check().health()).isEqualTo(Health.PASSING);
    }

    @Test
    void only_a_changed_health_triggers_a_run() {
        AtomicInteger runs = new AtomicInteger();
        probe.onChange(runs::incrementAndGet);
        probe.passing();
        probe.passing();
        assertThat(runs).hasValue(1);
        probe.failing("a");
        assertThat(runs).hasValue(2);
        advanceClock(11);
        probe.check();
        probe.failing("a");
        assertThat(runs).hasValue(3);
    }
}
