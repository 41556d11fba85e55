package dev.pharos.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.core.Replicator.CatchUpRateLimiter;
import org.junit.jupiter.api.Test;

/** Uses messages of 100 bytes, an election timeout of ten ticks, and 10,000 bytes that were committed before. */
class CatchUpRateLimiterTest {
    private final CatchUpRateLimiter pace = new CatchUpRateLimiter(100, 10, 10_000);

    @Test
    void the_limit_is_four_messages_per_tick_under_light_load() {
        assertThat(pace.elapse(1, 10_000)).isEqualTo(400);
        assertThat(pace.elapse(1, 10_300)).isEqualTo(400 - 30);
        assertThat(pace.elapse(3, 11_000)).isEqualTo(3 * (400 - 91));
    }

    @Test
    void the_limit_is_a_quarter_above_the_commit_rate_under_heavy_or_bursty_load() {
        long committed = 10_000;
        for (int tick = 1; tick <= 100; tick++) {
            pace.elapse(1, committed);
            committed += 4000;
        }
        assertThat(pace.elapse(1, committed)).isBetween(4900L, 5000L);

        long granted = 0;
        for (int tick = 1; tick <= 100; tick++) {
            committed += tick % 2 * 8000L;
            granted += pace.elapse(1, committed);
        }
        assertThat(granted).isBetween(490_000L, 510_000L);
        assertThat(pace.elapse(50, committed + 50 * 1000)).isEqualTo(50 * 1250);
    }

    @Test
    void there_is_no_bound_once_nothing_was_committed_for_an_election_timeout() {
        assertThat(pace.elapse(9, 10_000)).isEqualTo(3600);
        assertThat(pace.elapse(1, 10_000)).isEqualTo(Long.MAX_VALUE);
        assertThat(pace.elapse(50, 10_000)).isEqualTo(Long.MAX_VALUE);
        assertThat(pace.elapse(1, 10_001)).isEqualTo(400);
    }

    @Test
    void small_entries_count_for_more_than_their_bytes() {
        assertThat(CatchUpRateLimiter.cost(3, 500)).isEqualTo(3500);
    }
}
