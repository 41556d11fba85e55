package dev.pharos.recipes.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The options of a {@link SharedConfig}.
 *
 * @param prefix the prefix of the keys; {@code config/} by default
 * @param profiles whose files override the others, a later one an earlier one
 * @param cacheDirectory where the last good copy is kept; {@code ~/.pharos/config} by default
 * @param timeout how long the start waits for servers that are slow to answer; 30 seconds by default
 * @param health whether the program works. It is asked every second while the program is a canary
 */
public record ConfigOptions(
        String prefix, List<String> profiles, Optional<Path> cacheDirectory, Duration timeout, BooleanSupplier health) {
    public ConfigOptions {
        profiles = List.copyOf(profiles);
    }

    public static ConfigOptions defaults() {
        return new ConfigOptions("config/", List.of(), Optional.empty(), Duration.ofSeconds(30), () -> true);
    }

    public ConfigOptions withPrefix(String newPrefix) {
        return new ConfigOptions(newPrefix, profiles, cacheDirectory, timeout, health);
    }

    public ConfigOptions withProfiles(String... names) {
        return new ConfigOptions(prefix, List.of(names), cacheDirectory, timeout, health);
    }

    public ConfigOptions withCacheDirectory(Path path) {
        return new ConfigOptions(prefix, profiles, Optional.of(path), timeout, health);
    }

    public ConfigOptions withTimeout(Duration time) {
        return new ConfigOptions(prefix, profiles, cacheDirectory, time, health);
    }

    public ConfigOptions withHealth(BooleanSupplier isHealthy) {
        return new ConfigOptions(prefix, profiles, cacheDirectory, timeout, isHealthy);
    }
}
