package dev.pharos.runtime.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class InvalidRequestThrottleTest {
    private static final long SECOND = 1_000_000_000;

    private final InvalidRequestThrottle throttle = new InvalidRequestThrottle(0);

    @Test
    void occasional_or_short_invalid_requests_cost_no_pause() {
        assertThat(throttle.pauseNanos(2_000_000, 0)).isZero();
        assertThat(throttle.pauseNanos(1_000, 0)).isZero();
        assertThat(throttle.pauseNanos(2_000_000, 3 * SECOND)).isZero();
    }

    @Test
    void repeated_long_invalid_requests_are_read_at_a_megabyte_per_second() {
        long now = 0;
        for (int i = 0; i <= 10; i++) {
            now += throttle.pauseNanos(2_000_000, now);
        }
        assertThat(now).isEqualTo(20 * SECOND);
    }
}
