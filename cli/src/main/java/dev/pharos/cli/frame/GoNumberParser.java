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
        BigInteger value = parseDigits("ParseInt", text, text.startsWith("-") || text.startsWith("+") ? 1 : 0, radix);
        BigInteger signed = text.startsWith("-") ? value.negate() : value;
        if (signed.bitLength() > 63) {
            throw error("ParseInt", text, "value out of range");
        }
        return signed.longValue();
    }

    /**
     * Parses an unsigned number of 64 bits.
     *
     * @throws IllegalArgumentException with Go's error message
     */
    public static long parseUint(String text, int radix) {
        BigInteger value = parseDigits("ParseUint", text, 0, radix);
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
        try {
            if (lower.startsWith("0x")) {
                return parseInt(sign + digits.substring(2), 16);
            }
            if (lower.startsWith("0b")) {
                return parseInt(sign + digits.substring(2), 2);
            }
            if (lower.startsWith("0o")) {
                return parseInt(sign + digits.substring(2), 8);
            }
            if (digits.length() > 1 && digits.startsWith("0")) {
                return parseInt(sign + digits.substring(1), 8);
            }
            return parseInt(sign + digits, 10);
        } catch (IllegalArgumentException wrong) {
            String reason = String.valueOf(wrong.getMessage());
            throw error("ParseInt", text, reason.substring(reason.lastIndexOf(": ") + 2));
        }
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

    private static BigInteger parseDigits(String function, String text, int from, int radix) {
        if (text.length() == from) {
            throw error(function, text, "invalid syntax");
        }
        for (int i = from; i < text.length(); i++) {
            if (text.charAt(i) > 0x7f || Character.digit(text.charAt(i), radix) < 0) {
                throw error(function, text, "invalid syntax");
            }
        }
        return new BigInteger(text.substring(from), radix);
    }

    private static IllegalArgumentException error(String function, String text, String reason) {
        return new IllegalArgumentException(
                "strconv." + function + ": parsing " + GoStringLiterals.quote(text) + ": " + reason);
    }
}
