package dev.pharos.cli.pharos.operate;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sizes as people write and read them. */
final class ByteSizes {
    private static final String UNITS = "KMGT";
    private static final Pattern SIZE = Pattern.compile("(?i)(\\d+(?:\\.\\d+)?) ?(?:([KMGT])(i?))?B?");

    private ByteSizes() {}

    /** @throws ArithmeticException if the string is not a size */
    static long parse(String text) {
        Matcher size = SIZE.matcher(text);
        if (!size.matches()) {
            throw new ArithmeticException(text);
        }
        int power = size.group(2) == null ? 0 : UNITS.indexOf(size.group(2).toUpperCase(Locale.ROOT)) + 1;
        BigDecimal unit =
                BigDecimal.valueOf("".equals(size.group(3)) ? 1000 : 1024).pow(power);
        return new BigDecimal(size.group(1)).multiply(unit).toBigInteger().longValueExact();
    }

    /** The result has no spaces, so that scripts can split a table. */
    static String format(long bytes) {
        int power = Math.min(UNITS.length(), (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes | 1)) / 10);
        return power == 0
                ? bytes + "B"
                : String.format(Locale.ROOT, "%.1f", (double) bytes / (double) (1L << (10 * power)))
                                .replace(".0", "")
                        + UNITS.charAt(power - 1) + "iB";
    }
}
