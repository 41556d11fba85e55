package dev.pharos.formats.internal.config;

import com.google.common.hash.Hashing;
import dev.pharos.wire.value.Bytes;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The value of a key of the configuration.
 *
 * @param revision the revision of the last change
 */
public record ConfigEntry(Bytes value, long revision, boolean hasLease) {
    private static final int HASH_BYTES = 16;

    /** Returns the hash that identifies a value. */
    public static String hash(Bytes value) {
        return HexFormat.of()
                .formatHex(Hashing.sha256().hashBytes(value.toByteArray()).asBytes(), 0, HASH_BYTES);
    }

    /** Returns the hash of a key's value; empty if the key does not exist. */
    public static String hash(Map<String, ConfigEntry> entries, String key) {
        ConfigEntry entry = entries.get(key);
        return entry == null ? "" : hash(entry.value());
    }

    public static SortedMap<String, Bytes> values(Map<String, ConfigEntry> entries) {
        SortedMap<String, Bytes> values = new TreeMap<>();
        entries.forEach((key, entry) -> values.put(key, entry.value()));
        return values;
    }
}
