package dev.pharos.failpoints;

import dev.pharos.wire.internal.GoDuration;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses the duration of a sleep: {@code 100} for milliseconds, or Go's format: {@code 1m30s}, {@code 0.5s}. */
final class SleepDuration {
    /** Longer durations would overflow nanoseconds. */
    private static final Duration MAX = Duration.ofDays(3650);

    private static final Pattern MILLIS = Pattern.compile("\\d{1,15}");

    /** Go's format allows a sign and any number of digits; a sleep doesn't. */
    private static final Pattern UNSUPPORTED = Pattern.compile("^[+-]|\\d{16}|\\.\\d{10}");

    private SleepDuration() {}

    static Optional<Duration> parse(String text) {
        if (MILLIS.matcher(text).matches()) {
            return bounded(new BigDecimal(text).movePointRight(6));
        }
        if (UNSUPPORTED.matcher(text).find()) {
            return Optional.empty();
        }
        try {
            return bounded(GoDuration.parseTerms(text).stream().reduce(BigDecimal.ZERO, BigDecimal::add));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    private static Optional<Duration> bounded(BigDecimal nanos) {
        BigDecimal max = BigDecimal.valueOf(MAX.toNanos());
        return Optional.of(Duration.ofNanos(nanos.min(max).longValue()));
    }
}
