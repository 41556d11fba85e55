package dev.pharos.discovery.health;

import static dev.pharos.discovery.health.probe.Health.DEGRADED;
import static dev.pharos.discovery.health.probe.Health.FAILING;
import static dev.pharos.discovery.health.probe.Health.PASSING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.discovery.health.HealthMonitor.FlapDamper;
import dev.pharos.discovery.health.probe.Health;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Uses the defaults: a half-life of one minute, and two tolerated falls. */
final class FlapDamperTest {
    private final FlapDamper damper = new FlapDamper(FlapDampingOptions.defaults(), 0);
    private long seconds;

    private Health update(Health current, int secondsLater) {
        seconds += secondsLater;
        return damper.update(current, Duration.ofSeconds(seconds).toNanos());
    }

    private void fallThreeTimes() {
        for (int i = 0; i < 2; i++) {
            assertThat(update(FAILING, 1)).isEqualTo(FAILING);
            assertThat(update(PASSING, 1)).isEqualTo(PASSING);
        }
        assertThat(update(FAILING, 1)).isEqualTo(FAILING);
    }

    @Test
    void recovery_is_delayed_after_the_third_fall() {
        fallThreeTimes();
        assertThat(update(PASSING, 1)).isEqualTo(FAILING);
        assertThat(update(PASSING, 60)).isEqualTo(FAILING);
        assertThat(update(PASSING, 60)).isEqualTo(PASSING);
    }

    @Test
    void rare_falls_have_no_effect() {
        for (int i = 0; i < 100; i++) {
            assertThat(update(FAILING, 60)).isEqualTo(FAILING);
            assertThat(update(PASSING, 1)).isEqualTo(PASSING);
        }
    }

    @Test
    void the_delay_is_at_most_two_half_lives() {
        for (int i = 0; i < 1000; i++) {
            update(FAILING, 1);
            update(PASSING, 1);
        }
        update(FAILING, 1);
        assertThat(update(PASSING, 120)).isEqualTo(PASSING);
    }

    @Test
    void a_decline_is_never_delayed() {
        for (int i = 0; i < 2; i++) {
            update(DEGRADED, 1);
            update(PASSING, 1);
        }
        update(DEGRADED, 1);
        assertThat(update(PASSING, 1)).isEqualTo(DEGRADED);
        assertThat(update(FAILING, 1)).isEqualTo(FAILING);
        assertThat(update(DEGRADED, 1)).isEqualTo(FAILING);
    }

    @Test
    void without_damping_every_change_is_published() {
        FlapDamper disabled = new FlapDamper(FlapDampingOptions.disabled(), 0);
        for (int i = 0; i < 1000; i++) {
            assertThat(disabled.update(FAILING, i)).isEqualTo(FAILING);
            assertThat(disabled.update(PASSING, i)).isEqualTo(PASSING);
        }
    }
}
