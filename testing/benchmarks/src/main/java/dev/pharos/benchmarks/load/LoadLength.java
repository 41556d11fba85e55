package dev.pharos.benchmarks.load;

import java.time.Duration;

/** The length of a load: a number of requests or a duration, whichever is reached first. */
public record LoadLength(long requests, Duration atMost) {
    private static final Duration LONG = Duration.ofMinutes(30);

    public static LoadLength requests(long requests) {
        return new LoadLength(requests, LONG);
    }

    public static LoadLength seconds(long seconds) {
        return new LoadLength(Long.MAX_VALUE, Duration.ofSeconds(seconds));
    }
}
