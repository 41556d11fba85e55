package dev.pharos.recovery.backup;

import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.internal.GoDuration;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;

/** A point in a cluster's history, as a user names it. */
public sealed interface Moment {
    String FORMS =
            "a revision, an age such as 10m, or a time such as 12:03, \"2026-12-25 12:03\" or 2026-12-25T12:03:00Z";

    /** The newest state that there is. */
    record Latest() implements Moment {
        @Override
        public String toString() {
            return "the latest state";
        }
    }

    /** The state after a revision. */
    record Revision(long number) implements Moment {
        @Override
        public String toString() {
            return "revision " + number;
        }
    }

    /**
     * The state at a time.
     *
     * @param isAge whether the user gave it relative to the present
     */
    record Time(Instant instant, boolean isAge) implements Moment {
        @Override
        public String toString() {
            return instant.truncatedTo(ChronoUnit.MILLIS).toString();
        }
    }

    /** Parses the value of a flag. A time without an offset is in the zone of the clock. */
    static Moment parse(String flag, String text, Clock clock) {
        try {
            if (text.matches("[1-9][0-9]*")) {
                return new Revision(Long.parseLong(text));
            }
            boolean isAge = !text.contains(":");
            Instant time = isAge ? clock.instant().minus(parseAge(text)) : parseTime(text.replace(' ', 'T'), clock);
            if (time.isAfter(clock.instant())) {
                throw ExitException.badArguments("--" + flag + " " + text + " is in the future: the current time is "
                        + ZonedDateTime.now(clock)
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toOffsetDateTime());
            }
            return new Time(time, isAge);
        } catch (DateTimeException | IllegalArgumentException | ArithmeticException malformed) {
            throw ExitException.badArguments("--" + flag + " must be " + FORMS + "; got \"" + text + "\"");
        }
    }

    private static Instant parseTime(String text, Clock clock) {
        String whole = text.contains("T") ? text : LocalDate.now(clock) + "T" + text;
        return Instant.from(
                DateTimeFormatter.ISO_DATE_TIME.withZone(clock.getZone()).parse(whole));
    }

    /** Reads a duration as Go writes it, or a number of days such as {@code 7d}. */
    static Duration parseAge(String text) {
        if (text.equals("0")) {
            throw new IllegalArgumentException("0 has no unit");
        }
        return text.matches("[0-9]{1,5}d")
                ? Duration.ofDays(Long.parseLong(text.substring(0, text.length() - 1)))
                : GoDuration.parse(text);
    }
}
