package dev.pharos.recipes.topic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.recipes.topic.Topic.TopicStats;
import dev.pharos.recipes.topic.Topic.TopicStats.MessageCounts;
import dev.pharos.recipes.topic.TopicStorage.Segment;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TopicStatsTest {
    private static final Instant STARTED = Instant.parse("2030-01-01T00:00:00Z");
    private static final Instant CLOSED = STARTED.plusSeconds(10);
    private static final TopicRetention HOUR =
            TopicRetention.defaults().withMaxAgeConsumed(Duration.ofHours(1)).withMaxAge(Duration.ofDays(1));

    /** Two segments; the last message of the first one has offset 50. */
    private static TopicStats stats(TopicRetention retention, long offset, long all) {
        List<Segment> segments = List.of(new Segment(1, 10, STARTED), new Segment(2, 60, CLOSED));
        return new TopicStats(segments, List.of(90L, offset), retention, new MessageCounts(all, 10, 40, 50));
    }

    @Test
    void consumed_messages_expire_after_their_age() {
        assertThat(stats(HOUR, 50, 50).isOldestExpired(CLOSED.plus(Duration.ofMinutes(59))))
                .isFalse();
        assertThat(stats(HOUR, 50, 50).isOldestExpired(CLOSED.plus(Duration.ofHours(1))))
                .isTrue();
    }

    @Test
    void unconsumed_messages_are_kept_longer() {
        assertThat(stats(HOUR, 49, 50).isOldestExpired(CLOSED.plus(Duration.ofHours(23))))
                .isFalse();
        assertThat(stats(HOUR, 49, 50).isOldestExpired(CLOSED.plus(Duration.ofDays(1))))
                .isTrue();
    }

    @Test
    void the_oldest_segment_expires_when_there_are_too_many_messages() {
        assertThat(stats(HOUR.withMaxMessages(41), 49, 80).isOldestExpired(CLOSED))
                .isFalse();
        assertThat(stats(HOUR.withMaxMessages(40), 49, 80).isOldestExpired(CLOSED))
                .isTrue();
    }

    @Test
    void a_segment_is_closed_long_before_it_expires() {
        assertThat(stats(HOUR, 50, 50).isNewestFull(CLOSED.plus(Duration.ofMinutes(7))))
                .isFalse();
        assertThat(stats(HOUR, 50, 50).isNewestFull(CLOSED.plus(Duration.ofMinutes(8))))
                .isTrue();
        assertThat(stats(HOUR.withMaxMessages(70), 50, 50).isNewestFull(CLOSED)).isTrue();
    }
}
