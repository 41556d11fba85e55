package dev.pharos.recipes.internal.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class RetryBackoffTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final RetryBackoff backoff = new RetryBackoff(Duration.ofDays(1));

    @Test
    void the_first_retries_after_a_conflict_have_no_delay() {
        for (int times = 0; times < 3; times++) {
            assertThat(backoff.next()).isDone();
        }
        assertThat(backoff.next()).succeedsWithin(TIMEOUT);
        backoff.reset();
        assertThat(backoff.next()).isDone();
    }

    @Test
    void after_a_reset_the_delay_is_short_again() {
        for (int times = 0; times < 30; times++) {
            assertThat(backoff.afterFailure()).isNotCancelled();
        }
        backoff.reset();
        assertThat(backoff.afterFailure()).succeedsWithin(TIMEOUT);
    }
}
