package dev.pharos.cli.frame;

import dev.pharos.runtime.text.GoStringLiterals;
import java.math.BigInteger;
import java.util.Locale;

/** Parses numbers like Go's {@code strconv}, with the same error messages. */
public final class GoNumberParser {
    private static final BigInteger TWO_64 = BigInteger.ONE.shiftLeft(64);

    private GoNumberParser() {}

    /**
     * Parses a signed number of 64 bits.
     *
     * @throws IllegalArgumentException with Go's error message
     */
    public static long parseInt(String text, int radix) {
        return parseSigned(text, radix, text);
    }

    /** @param given the text that an error quotes */
    private static long parseSigned(String text, int radix, String given) {
        String digits = text.startsWith("-") || text.startsWith("+") ? text.substring(1) : text;
        BigInteger value = parseDigits("ParseInt", digits, radix, given);
        BigInteger signed = text.startsWith("-") ? value.negate() : value;
        if (signed.bitLength() > 63) {
            throw error("ParseInt", given, "value out of range");
        }
        return signed.longValue();
    }

    /**
     * Parses an unsigned number of 64 bits.
     *
     * @throws IllegalArgumentException with Go's error message
     */
    public static long parseUint(String text, int radix) {
        BigInteger value = parseDigits("ParseUint", text, radix, text);
        if (value.compareTo(TWO_64) >= 0) {
            throw error("ParseUint", text, "value out of range");
        }
        return value.longValue();
    }

    /**
     * Parses a signed number with an optional base prefix, as flags accept it: {@code 0x1f}, {@code 0b1}, {@code 07}.
     */
    static long parseIntOfAnyBase(String text) {
        String digits = text.startsWith("-") || text.startsWith("+") ? text.substring(1) : text;
        String sign = text.startsWith("-") ? "-" : "";
        String lower = digits.toLowerCase(Locale.ROOT);
        if (lower.startsWith("0x")) {
            return parseSigned(sign + digits.substring(2), 16, text);
        }
        if (lower.startsWith("0b")) {
            return parseSigned(sign + digits.substring(2), 2, text);
        }
        if (lower.startsWith("0o")) {
            return parseSigned(sign + digits.substring(2), 8, text);
        }
        if (digits.length() > 1 && digits.startsWith("0")) {
            return parseSigned(sign + digits.substring(1), 8, text);
        }
        return parseSigned(sign + digits, 10, text);
    }

    /**
     * Parses a boolean, such as {@code true}, {@code T} or {@code 1}.
     *
     * @throws IllegalArgumentException with Go's error message
     */
    static boolean parseBool(String text) {
        return switch (text) {
            case "1", "t", "T", "true", "TRUE", "True" -> true;
            case "0", "f", "F", "false", "FALSE", "False" -> false;
            default -> throw error("ParseBool", text, "invalid syntax");
        };
    }

    private static BigInteger parseDigits(String function, String digits, int radix, String given) {
        if (digits.isEmpty()) {
            throw error(function, given, "invalid syntax");
        }
        for (int i = 0; i < digits.length(); i++) {
            if (digits.charAt(i) > 0x7f || Character.digit(digits.charAt(i), radix) < 0) {
                throw error(function, given, "invalid syntax");
            }
        }
        return new BigInteger(digits, radix);
    }

    private static IllegalArgumentException error(String function, String text, String reason) {
        return new IllegalArgumentException(
                "strconv." + function + ": parsing " + GoStringLiterals.quote(text) + ": " + reason);
    }
}
