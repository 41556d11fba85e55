package dev.pharos.recipes.config;

import dev.pharos.client.internal.CacheDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The options of a {@link SharedConfig}.
 *
 * @param prefix the prefix of the keys; {@code config/} by default
 * @param profiles the active profiles. The files of a profile override the general files, and a later profile overrides
 *     an earlier profile
 * @param cacheDirectory the directory for the last valid configuration, or empty for none. The default is
 *     {@code $PHAROS_CACHE_DIR}, or else {@code ~/.pharos/cache}
 * @param timeout how long to wait for slow servers at startup; 30 seconds by default
 * @param health the health check of the application, which is called every second while this instance is a canary
 */
public record ConfigOptions(
        String prefix, List<String> profiles, Optional<Path> cacheDirectory, Duration timeout, BooleanSupplier health) {
    public ConfigOptions {
        profiles = List.copyOf(profiles);
    }

    public static ConfigOptions defaults() {
        return new ConfigOptions("config/", List.of(), CacheDirectory.byDefault(), Duration.ofSeconds(30), () -> true);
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
