package dev.pharos.runtime.text;

import dev.pharos.wire.internal.GoDuration;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;

/** Formats and parses a {@link GoDuration} in the form of {@link ByteText}. */
public final class ByteTextDuration {

    private ByteTextDuration() {}

    /** For example {@code 1.234567ms}, {@code 2.5s} or {@code 1h0m3s}. */
    public static String format(Duration duration) {
        return ByteText.ofUnicode(GoDuration.format(duration));
    }

    /**
     * Parses a duration in any notation that Go accepts.
     *
     * @throws IllegalArgumentException with Go's error message
     */
    public static Duration parse(String text) {
        List<BigDecimal> terms = GoDuration.parseTerms(text, ByteText::toUnicode, GoStringLiterals::quote);
        BigDecimal nanos = terms.stream().reduce(BigDecimal.ZERO, BigDecimal::add);
        try {
            return Duration.ofNanos(nanos.setScale(0, RoundingMode.DOWN).longValueExact());
        } catch (ArithmeticException tooLarge) {
            throw new IllegalArgumentException("time: invalid duration " + GoStringLiterals.quote(text), tooLarge);
        }
    }
}
