package dev.pharos.wire.internal;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Formats and parses durations as Go does: {@code 1h0m0.5s}, {@code 300ms}, {@code 0s}. */
public final class GoDuration {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final BigDecimal MAX_NANOS = BigDecimal.valueOf(Long.MAX_VALUE);
    private static final Pattern TERM = Pattern.compile("([0-9]++\\.?+[0-9]*+|\\.[0-9]++)(?!\\.)([^0-9.]*)");

    private GoDuration() {}

    public static String format(Duration duration) {
        if (duration.isZero()) {
            return "0s";
        }
        String sign = duration.isNegative() ? "-" : "";
        Duration length = duration.abs();
        if (length.toSeconds() == 0) {
            return sign + belowSecond(length.toNanosPart());
        }
        StringBuilder out = new StringBuilder(sign);
        long hours = length.toHours();
        if (hours > 0) {
            out.append(hours).append('h');
        }
        if (length.toMinutes() > 0) {
            out.append(length.toMinutesPart()).append('m');
        }
        long nanos = length.toSecondsPart() * NANOS_PER_SECOND + length.toNanosPart();
        return out.append(decimal(nanos, 9)).append('s').toString();
    }

    private static String belowSecond(int nanos) {
        if (nanos < 1_000) {
            return nanos + "ns";
        }
        return nanos < 1_000_000 ? decimal(nanos, 3) + "µs" : decimal(nanos, 6) + "ms";
    }

    private static String decimal(long value, int scale) {
        BigDecimal number = BigDecimal.valueOf(value, scale).stripTrailingZeros();
        return number.toPlainString();
    }

    /**
     * Parses a duration such as {@code 300ms}, {@code 1h30m} or {@code -1.5s}.
     *
     * @throws IllegalArgumentException with Go's error message
     */
    public static Duration parse(String text) {
        BigDecimal nanos = parseTerms(text).stream()
                .map(term -> term.setScale(0, RoundingMode.DOWN))
                .reduce(BigDecimal.ZERO, BigDecimal::add);
        if (nanos.abs().compareTo(MAX_NANOS) > 0) {
            throw new IllegalArgumentException("time: invalid duration " + GoStrings.quote(text));
        }
        return Duration.ofNanos(nanos.longValueExact());
    }

    /**
     * Returns the exact, signed nanoseconds of each term, for callers that round or limit the sum themselves.
     * {@code 1h30m} has two terms.
     *
     * @throws IllegalArgumentException with Go's error message
     */
    public static List<BigDecimal> parseTerms(String text) {
        return parseTerms(text, UnaryOperator.identity(), GoStrings::quote);
    }

    /**
     * Like {@link #parseTerms(String)}, for text in another encoding that includes ASCII.
     *
     * @param decode converts a part of the text to Unicode
     * @param quote quotes a part of the text for an error message
     */
    public static List<BigDecimal> parseTerms(String text, UnaryOperator<String> decode, UnaryOperator<String> quote) {
        boolean isNegative = text.startsWith("-");
        int position = isNegative || text.startsWith("+") ? 1 : 0;
        if (text.substring(position).equals("0")) {
            return List.of(BigDecimal.ZERO);
        }
        List<BigDecimal> terms = new ArrayList<>();
        Matcher term = TERM.matcher(text);
        do {
            if (!term.region(position, text.length()).lookingAt()) {
                throw new IllegalArgumentException("time: invalid duration " + quote.apply(text));
            }
            String unit = term.group(2);
            long nanos = unitNanos(decode.apply(unit));
            if (nanos == 0) {
                String problem = unit.isEmpty() ? "missing unit" : "unknown unit " + quote.apply(unit);
                throw new IllegalArgumentException("time: " + problem + " in duration " + quote.apply(text));
            }
            terms.add(new BigDecimal(term.group(1)).multiply(BigDecimal.valueOf(isNegative ? -nanos : nanos)));
            position = term.end();
        } while (position < text.length());
        return List.copyOf(terms);
    }

    /** Returns 0 for an unknown unit. Go accepts both the micro sign and the Greek letter mu. */
    private static long unitNanos(String unit) {
        return switch (unit) {
            case "ns" -> 1;
            case "us", "µs", "μs" -> 1_000;
            case "ms" -> 1_000_000;
            case "s" -> NANOS_PER_SECOND;
            case "m" -> 60 * NANOS_PER_SECOND;
            case "h" -> 3_600 * NANOS_PER_SECOND;
            default -> 0;
        };
    }
}
