package dev.pharos.app;

import dev.pharos.client.internal.CacheDirectory;
import dev.pharos.discovery.DiscoveryOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The options of {@link Pharos}.
 *
 * @param sessionTtl how long a crashed process keeps its locks and leaderships, in whole seconds; 10 by default
 * @param cacheDirectory where services and configuration are cached, so that the application can start during an
 *     outage. The default is {@code $PHAROS_CACHE_DIR}, or else {@code ~/.pharos/cache}
 * @param discovery the options of service discovery
 */
public record PharosOptions(Duration sessionTtl, Optional<Path> cacheDirectory, DiscoveryOptions discovery) {
    public static PharosOptions defaults() {
        return new PharosOptions(Duration.ofSeconds(10), CacheDirectory.byDefault(), DiscoveryOptions.defaults());
    }

    public PharosOptions withSessionTtl(Duration ttl) {
        return new PharosOptions(ttl, cacheDirectory, discovery);
    }

    public PharosOptions withCacheDirectory(Path directory) {
        return new PharosOptions(sessionTtl, Optional.of(directory), discovery);
    }

    public PharosOptions withoutDiskCache() {
        return new PharosOptions(sessionTtl, Optional.empty(), discovery);
    }

    public PharosOptions withDiscovery(DiscoveryOptions options) {
        return new PharosOptions(sessionTtl, cacheDirectory, options);
    }
}
