package dev.pharos.runtime.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HexFormat;
import java.util.Locale;

/** Formats numbers like etcd's tools. */
public final class EtcdNumberFormat {
    private static final String[] SIZES = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};

    private EtcdNumberFormat() {}

    /** Lower-case hexadecimal without leading zeros. */
    public static String hex(long id) {
        return Long.toHexString(id);
    }

    /** Hexadecimal with 16 digits. */
    public static String hex16(long id) {
        return String.format(Locale.ROOT, "%016x", id);
    }

    /** Hexadecimal, padded with blanks to 16 columns. */
    public static String hexColumn(long id) {
        return String.format(Locale.ROOT, "%16s", hex(id));
    }

    public static String unsigned(long number) {
        return Long.toUnsignedString(number);
    }

    /** A size such as {@code 20 kB} or {@code 1.5 MB}: in powers of 1000, with one decimal below 10. */
    public static String size(long bytes) {
        if (bytes < 10) {
            return bytes + " B";
        }
        int power = (int) Math.floor(Math.log((double) bytes) / Math.log(1000));
        double value = Math.floor((double) bytes / Math.pow(1000, power) * 10 + 0.5) / 10;
        // Go rounds the result a second time, half to even: 20.5 becomes 20.
        BigDecimal rounded = new BigDecimal(value).setScale(value < 10 ? 1 : 0, RoundingMode.HALF_EVEN);
        return rounded.toPlainString() + " " + SIZES[power];
    }

    /** Each byte as {@code \xNN}. */
    public static String escapedBytes(String text) {
        return HexFormat.of().withPrefix("\\x").formatHex(ByteText.bytes(text));
    }
}
