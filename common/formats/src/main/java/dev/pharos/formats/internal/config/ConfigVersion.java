package dev.pharos.formats.internal.config;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.wire.value.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A snapshot of all files of an application.
 *
 * @param revision the revision at which the version was published
 * @param hashes the hash of each file's content, by key
 */
public record ConfigVersion(long number, long revision, Origin origin, SortedMap<String, String> hashes) {
    /**
     * Who has published a version, and why.
     *
     * @param token lets the publishing command recognize its own version
     */
    public record Origin(String author, String message, Instant time, String token) {
        /** The prefix of the message of every rollback. */
        public static final String ROLLBACK = "Roll back";

        /** Returns false for the version that records keys which were written directly. */
        boolean isPublication() {
            return !token.isEmpty();
        }

        public boolean isPush() {
            return isPublication() && !message.matches("(?s)" + ROLLBACK + " (to )?version \\d+\\b.*");
        }
    }

    /** Returns the keys whose values differ, or which only one of the maps has. */
    public static List<String> differences(Map<String, ?> before, Map<String, ?> after) {
        Set<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        return keys.stream()
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .toList();
    }

    Bytes encode() {
        JsonObject files = new JsonObject();
        hashes.forEach(files::addProperty);
        JsonObject json = new JsonObject();
        json.addProperty("number", number);
        json.addProperty("author", origin.author);
        json.addProperty("message", origin.message);
        json.addProperty("time", origin.time.toString());
        json.addProperty("token", origin.token);
        json.add("files", files);
        return Bytes.fromUtf8(json.toString());
    }

    /** Returns an empty result if the value is malformed. */
    static Optional<ConfigVersion> parse(ConfigEntry entry) {
        try {
            JsonObject json = JsonParser.parseString(entry.value().toUtf8()).getAsJsonObject();
            SortedMap<String, String> hashes = new TreeMap<>();
            json.getAsJsonObject("files").asMap().forEach((key, hash) -> hashes.put(key, hash.getAsString()));
            Origin origin = new Origin(
                    json.get("author").getAsString(),
                    json.get("message").getAsString(),
                    Instant.parse(json.get("time").getAsString()),
                    json.get("token").getAsString());
            return Optional.of(new ConfigVersion(json.get("number").getAsLong(), entry.revision(), origin, hashes));
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }
}
