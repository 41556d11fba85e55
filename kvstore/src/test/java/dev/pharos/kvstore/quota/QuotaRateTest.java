package dev.pharos.kvstore.quota;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class QuotaRateTest {
    private static final long MILLI = 1_000_000;

    private final QuotaAccount.Rate bucket = new QuotaAccount.Rate();

    /** Three members share a limit, and a client asks all of them at once in each millisecond. */
    private long allowedInAMinute(long perSecond, long cost) {
        bucket.setRate(perSecond, 0);
        long allowed = 0;
        for (long now = 0; now < 60_000 * MILLI; now += MILLI) {
            for (int member = bucket.has(cost, now) ? 0 : 3; member < 3; member++) {
                bucket.take(cost, now);
                allowed += cost;
            }
        }
        return allowed;
    }

    @Test
    void three_members_together_keep_the_rate() {
        assertThat(allowedInAMinute(100, 1)).isBetween(6000L, 6110L);
        assertThat(allowedInAMinute(1000, 5000)).isBetween(60_000L, 75_000L);
        assertThat(allowedInAMinute(0, 1)).isZero();
    }

    @Test
    void a_member_that_catches_up_rejects_for_a_second_only() {
        bucket.setRate(100, 0);
        for (int write = 0; write < 100_000; write++) {
            bucket.take(1, 0);
        }

        assertThat(bucket.has(1, 900 * MILLI)).isFalse();
        assertThat(bucket.has(1, 1100 * MILLI)).isTrue();
    }
}
