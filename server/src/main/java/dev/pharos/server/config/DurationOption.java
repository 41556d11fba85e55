package dev.pharos.server.config;

import dev.pharos.wire.internal.GoDuration;
import dev.pharos.wire.internal.GoStrings;
import java.time.Duration;

/** Parses the value of an option as a {@link GoDuration}. All invalid values get the same message. */
final class DurationOption {

    private DurationOption() {}

    static Duration parse(String text) {
        try {
            return GoDuration.parse(text);
        } catch (IllegalArgumentException invalid) {
            throw new InvalidOptionException("time: invalid duration " + GoStrings.quote(text));
        }
    }
}
