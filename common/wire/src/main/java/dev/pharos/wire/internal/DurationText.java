package dev.pharos.wire.internal;

import java.time.Duration;
import java.util.Locale;

/** Formats durations for messages. */
public final class DurationText {
    private static final int PREFIX = "PT".length();

    private DurationText() {}

    /** Formats a duration such as {@code 30s}, {@code 1m30s} or {@code 0.05s}. */
    public static String of(Duration duration) {
        return duration.toString().substring(PREFIX).toLowerCase(Locale.ROOT);
    }
}
