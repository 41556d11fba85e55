package dev.pharos.haproxy.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ReloadRateLimiterTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void a_burst_of_spaced_reloads_is_allowed_and_further_ones_wait() {
        ReloadRateLimiter rateLimiter = new ReloadRateLimiter(2, Duration.ofSeconds(10), Duration.ofSeconds(1), 0);
        assertThat(rateLimiter.untilNext(0)).isZero();
        rateLimiter.take(0);
        assertThat(rateLimiter.untilNext(0)).isEqualTo(Duration.ofSeconds(1));
        assertThat(rateLimiter.untilNext(SECOND)).isZero();
        rateLimiter.take(SECOND);
        assertThat(rateLimiter.untilNext(SECOND)).isBetween(Duration.ofSeconds(8), Duration.ofSeconds(9));
        assertThat(rateLimiter.untilNext(11 * SECOND)).isZero();
    }

    @Test
    void a_postponement_cannot_be_extended() {
        ReloadRateLimiter rateLimiter = new ReloadRateLimiter(2, Duration.ofSeconds(10), Duration.ofSeconds(1), 0);
        rateLimiter.postpone(10 * SECOND, Duration.ofSeconds(2));
        assertThat(rateLimiter.untilNext(11 * SECOND)).isEqualTo(Duration.ofSeconds(1));

        rateLimiter.postpone(12 * SECOND, Duration.ofSeconds(2));

        assertThat(rateLimiter.untilNext(12 * SECOND)).isZero();
    }
}
