package dev.pharos.recipes.topic;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The retention policy of a {@link Topic}, which determines how long messages are stored. Messages are deleted in whole
 * segments of up to 1,000 messages, so a message may be kept a little longer than these limits.
 *
 * @param maxAgeConsumed how long a message is kept after every group has consumed it
 * @param maxAge how long a message is kept at most, consumed or not
 * @param maxMessages how many messages are kept at most, consumed or not
 */
public record TopicRetention(Duration maxAgeConsumed, Duration maxAge, long maxMessages) {
    private static final Duration FOREVER = Duration.ofDays(100 * 365);

    private static final TopicRetention DEFAULT = new TopicRetention(Duration.ofDays(1), FOREVER, 100_000);

    /** Returns the defaults: one day for consumed messages, no limit on the age of others, and 100,000 messages. */
    public static TopicRetention defaults() {
        return DEFAULT;
    }

    public TopicRetention {
        if (maxAgeConsumed.isNegative() || maxAge.isNegative() || maxMessages < 1) {
            throw new IllegalArgumentException(
                    "maxAgeConsumed and maxAge must not be negative, and maxMessages must be at least 1");
        }
    }

    public TopicRetention withMaxAgeConsumed(Duration newAge) {
        return new TopicRetention(newAge, maxAge, maxMessages);
    }

    public TopicRetention withMaxAge(Duration newAge) {
        return new TopicRetention(maxAgeConsumed, newAge, maxMessages);
    }

    public TopicRetention withMaxMessages(long newMax) {
        return new TopicRetention(maxAgeConsumed, maxAge, newMax);
    }

    /** The format in which it is stored; also readable for humans. */
    String text() {
        return "consumed=" + maxAgeConsumed + " unconsumed=" + maxAge + " messages=" + maxMessages;
    }

    static TopicRetention parse(String text) {
        Map<String, String> parts = Stream.of(text.split(" "))
                .map(part -> part.split("=", 2))
                .collect(Collectors.toMap(part -> part[0], part -> part[1]));
        return new TopicRetention(
                Duration.parse(parts.get("consumed")),
                Duration.parse(parts.get("unconsumed")),
                Long.parseLong(parts.get("messages")));
    }
}
