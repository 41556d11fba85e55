package dev.pharos.formats.registry;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The immutable key-value settings of a whole service, such as the setting for self-preservation. Each consumer applies
 * the settings that it knows.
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
