package dev.pharos.haproxy.command;

import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.haproxy.registry.LiveRegistrySource.RegistrySourceOptions;
import dev.pharos.haproxy.registry.RegistryCacheFiles;
import dev.pharos.haproxy.registry.RegistryClusterService;
import dev.pharos.haproxy.registry.RetentionOptions;
import dev.pharos.haproxy.registry.RetentionOptions.BelowMinimum;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for reading the registry, and for the protection against lost instances. */
final class RegistryOptions {
    @Option(
            names = "--services",
            paramLabel = "FOLDER",
            defaultValue = "discovery",
            description = "where services lie in the registry (${DEFAULT-VALUE})")
    String folder = "discovery";

    @Option(
            names = "--cluster",
            paramLabel = "PORT",
            description = "also serve the members of the registry's own cluster at this port")
    @Nullable
    String clusterPort;

    @Option(
            names = "--minimum",
            paramLabel = "NUMBER",
            defaultValue = "1",
            description = "lost instances of a service are kept if fewer would remain (${DEFAULT-VALUE})")
    int minimum = 1;

    @Option(names = "--empty", paramLabel = "keep|drop", defaultValue = "keep", description = "drop: not even then")
    BelowMinimum belowMinimum = BelowMinimum.KEEP;

    @Option(
            names = "--max-loss",
            paramLabel = "SHARE",
            defaultValue = "0.5",
            description = "if more of a service vanish within half a minute, they are kept, too (${DEFAULT-VALUE})")
    double maxLoss = 0.5;

    RegistrySourceOptions source(RegistryCacheFiles cacheFiles) {
        SelfPreservationOptions usual = SelfPreservationOptions.defaults();
        return new RegistrySourceOptions(
                new DiscoveryKeys(folder),
                new SelfPreservationOptions(maxLoss, usual.toleratedLosses(), usual.window(), usual.holdTime()),
                new RetentionOptions(minimum, belowMinimum, RetentionOptions.DEFAULT_TIMEOUT),
                cacheFiles,
                Optional.ofNullable(clusterPort).map(port -> new RegistryClusterService("cluster", port)));
    }
}
