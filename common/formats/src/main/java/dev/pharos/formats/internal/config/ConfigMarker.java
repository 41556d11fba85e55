package dev.pharos.formats.internal.config;

import dev.pharos.wire.value.Bytes;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A key that carries a message for the readers of a file, such as {@code config/orders/a?ask-TOKEN}. The key starts
 * with the file's key, so it reaches exactly the clients that may read the file, through their existing watch.
 *
 * @param file the key of the file
 * @param token identifies the command that wrote the marker
 */
public record ConfigMarker(String file, Kind kind, String token) {
    private static final Pattern KEY = Pattern.compile("(.*)\\?(ask|next|live)-([0-9a-f]{16})", Pattern.DOTALL);
    private static final Bytes PUT = Bytes.fromUtf8("+");

    /** The type of a marker. */
    public enum Kind {
        /** Its value is a {@link ConfigQuestion}. */
        ASK,
        /** Its value is a plus sign and a future content of the file, or empty if the file is to be deleted. */
        NEXT,
        /** The content of the {@link #NEXT} marker is in effect, but has not been written to the file's key yet. */
        LIVE
    }

    public static String newToken() {
        return HexFormat.of().toHexDigits(new SecureRandom().nextLong());
    }

    public static boolean isToken(String text) {
        return text.matches("[0-9a-f]{16}");
    }

    public static Optional<ConfigMarker> parse(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches()
                ? Optional.of(new ConfigMarker(
                        parts.group(1), Kind.valueOf(parts.group(2).toUpperCase(Locale.ROOT)), parts.group(3)))
                : Optional.empty();
    }

    public String key() {
        return file + "?" + kind.name().toLowerCase(Locale.ROOT) + "-" + token;
    }

    ConfigMarker as(Kind other) {
        return new ConfigMarker(file, other, token);
    }

    /** Returns the value of a {@link Kind#NEXT}. */
    public static Bytes encodeNext(Optional<Bytes> content) {
        return content.map(PUT::concat).orElse(Bytes.EMPTY);
    }

    static Optional<Bytes> decodeNext(Bytes value) {
        return value.isEmpty() ? Optional.empty() : Optional.of(value.slice(1));
    }

    /**
     * Returns the files that are in effect.
     *
     * @param keys the files and their markers, at one revision
     * @param trial the token of a change for which this reader is a canary, or empty
     */
    public static SortedMap<String, ConfigEntry> resolve(Map<String, ConfigEntry> keys, String trial) {
        SortedMap<String, ConfigEntry> files = new TreeMap<>(keys);
        files.keySet().removeIf(key -> parse(key).isPresent());
        keys.forEach((key, entry) -> parse(key)
                .filter(marker -> marker.kind == Kind.LIVE)
                .filter(marker ->
                        !keys.containsKey(marker.file) || keys.get(marker.file).revision() < entry.revision())
                .ifPresent(marker -> marker.overlay(keys, files)));
        keys.keySet()
                .forEach(key -> parse(key)
                        .filter(marker -> marker.kind == Kind.NEXT && marker.token.equals(trial))
                        .ifPresent(marker -> marker.overlay(keys, files)));
        return files;
    }

    private void overlay(Map<String, ConfigEntry> keys, Map<String, ConfigEntry> files) {
        ConfigEntry next = keys.get(as(Kind.NEXT).key());
        if (next != null) {
            decodeNext(next.value())
                    .ifPresentOrElse(
                            content -> files.put(file, new ConfigEntry(content, next.revision(), false)),
                            () -> files.remove(file));
        }
    }
}
