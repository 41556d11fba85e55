package dev.pharos.wire.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ExponentialBackoffTest {
    private final ExponentialBackoff backoff = new ExponentialBackoff(Duration.ofMillis(30), Duration.ofMillis(100));

    @Test
    void delays_double_up_to_the_maximum_until_a_reset() {
        for (long millis : List.of(30L, 60L, 100L, 100L)) {
            assertThat(backoff.nextDelay()).hasMillis(millis);
        }
        backoff.reset();
        assertThat(backoff.nextDelay()).hasMillis(30);
    }

    @Test
    void jitter_takes_off_at_most_half_of_the_delay() {
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            backoff.reset();
            assertThat(backoff.nextMillisWithJitter(random)).isBetween(15L, 30L);
            assertThat(backoff.nextMillisWithJitter(random)).isBetween(30L, 60L);
        }
    }

    @Test
    void skipping_neither_shortens_the_delay_nor_exceeds_the_maximum() {
        backoff.skipTo(Duration.ofMillis(1));
        assertThat(backoff.nextDelay()).hasMillis(30);
        backoff.skipTo(Duration.ofSeconds(1));
        assertThat(backoff.nextDelay()).hasMillis(100);
    }
}
