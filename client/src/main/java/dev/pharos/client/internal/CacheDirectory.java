package dev.pharos.client.internal;

import java.nio.file.Path;
import java.util.Optional;

/** The directory in which a process keeps what it needs to start while its endpoints are unavailable. */
public final class CacheDirectory {
    private CacheDirectory() {}

    /** An empty value of the variable disables the caches. */
    public static Optional<Path> byDefault() {
        String given = System.getenv("PHAROS_CACHE_DIR");
        return given == null
                ? Optional.of(inHome())
                : Optional.of(given).filter(text -> !text.isEmpty()).map(Path::of);
    }

    public static Path inHome() {
        return Path.of(System.getProperty("user.home"), ".pharos", "cache");
    }
}
