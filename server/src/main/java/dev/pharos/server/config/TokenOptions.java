package dev.pharos.server.config;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The kind of authentication tokens: {@code simple} or {@code jwt}.
 *
 * @param settings for {@code jwt}: sign-method, pub-key, priv-key and ttl, as far as given
 */
public record TokenOptions(String kind, Map<String, String> settings) {
    private static final String INVALID = "auth: invalid auth options";

    public TokenOptions {
        settings = Map.copyOf(settings);
    }

    /**
     * Parses {@code simple} or {@code jwt,key=value,...}.
     *
     * @throws InvalidOptionException if the kind is unknown or a setting is malformed
     */
    static TokenOptions parse(String text) {
        String[] parts = text.split(",", -1);
        String kind = parts[0];
        Map<String, String> settings = new LinkedHashMap<>();
        for (int i = 1; i < parts.length; i++) {
            String[] setting = parts[i].split("=", -1);
            if (setting.length != 2 || settings.put(setting[0], setting[1]) != null) {
                throw new InvalidOptionException(INVALID);
            }
        }
        // For etcd, an empty text turns tokens off, which makes authentication useless.
        if (!Set.of("simple", "jwt", "").contains(kind)) {
            throw new InvalidOptionException(INVALID);
        }
        if (kind.equals("jwt") && settings.getOrDefault("sign-method", "").isEmpty()) {
            throw new InvalidOptionException(INVALID + ": --auth-token=jwt needs a sign-method, such as ES256");
        }
        return new TokenOptions(kind.isEmpty() ? "simple" : kind, settings);
    }
}
