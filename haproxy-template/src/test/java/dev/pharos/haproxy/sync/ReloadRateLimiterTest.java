package dev.pharos.haproxy.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ReloadRateLimiterTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void a_burst_of_spaced_reloads_is_allowed_and_further_ones_wait() {
        ReloadRateLimiter budget = new ReloadRateLimiter(2, Duration.ofSeconds(10), Duration.ofSeconds(1), 0);
        assertThat(budget.untilNext(0)).isZero();
        budget.take(0);
        assertThat(budget.untilNext(0)).isEqualTo(Duration.ofSeconds(1));
        assertThat(budget.untilNext(SECOND)).isZero();
        budget.take(SECOND);
        assertThat(budget.untilNext(SECOND)).isBetween(Duration.ofSeconds(8), Duration.ofSeconds(9));
        assertThat(budget.untilNext(11 * SECOND)).isZero();
    }
}
