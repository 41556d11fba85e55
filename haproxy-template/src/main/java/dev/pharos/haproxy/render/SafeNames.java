package dev.pharos.haproxy.render;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Set;
import java.util.zip.CRC32;

/** Converts names to identifiers that are valid in HAProxy's configuration and similar files. */
final class SafeNames {
    /** The sections of the built-in template, and a word that has a meaning in the first line of a section. */
    private static final Set<String> RESERVED = Set.of("http", "no-service", "stats", "from");

    private SafeNames() {}

    /**
     * Returns the name itself if it is safe, isn't reserved and doesn't begin with an underscore. Any other name gets
     * an underscore in front, and its underscores and unsafe bytes become {@code _XX}: "a b" is {@code _a_20b}. This
     * can be reversed, so different names have different results.
     */
    static String of(String name) {
        if (name.chars().allMatch(SafeNames::isSafe) && !name.startsWith("_") && !RESERVED.contains(name)) {
            return name;
        }
        StringBuilder escaped = new StringBuilder("_");
        for (byte one : name.getBytes(StandardCharsets.UTF_8)) {
            if (isSafe(one) && one != '_') {
                escaped.append((char) one);
            } else {
                escaped.append('_').append(HexFormat.of().toHexDigits(one));
            }
        }
        return escaped.toString();
    }

    private static boolean isSafe(int letter) {
        return (letter >= 'a' && letter <= 'z')
                || (letter >= 'A' && letter <= 'Z')
                || (letter >= '-' && letter <= ':' && letter != '/')
                || letter == '_';
    }

    static String hash(String text) {
        CRC32 sum = new CRC32();
        sum.update(text.getBytes(StandardCharsets.UTF_8));
        return "%08x".formatted(sum.getValue());
    }
}
