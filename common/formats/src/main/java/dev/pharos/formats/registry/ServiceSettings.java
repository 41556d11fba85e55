package dev.pharos.formats.registry;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Key-value settings of a whole service, such as the one of self-preservation. Consumers apply those that they know.
 * Immutable.
 */
public record ServiceSettings(Map<String, String> values) {
    public static final ServiceSettings EMPTY = new ServiceSettings(Map.of());

    public ServiceSettings {
        values = values.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(values));
    }

    public Optional<String> get(String name) {
        return Optional.ofNullable(values.get(name));
    }
}
