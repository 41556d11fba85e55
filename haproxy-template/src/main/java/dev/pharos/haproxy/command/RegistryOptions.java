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
            paramLabel = "PREFIX",
            defaultValue = "discovery",
            description = "key prefix of the service registry (default: ${DEFAULT-VALUE})")
    String registryPrefix = "discovery";

    @Option(
            names = "--cluster",
            paramLabel = "PORT",
            description = "also forward connections on this port to the members of the registry's cluster")
    @Nullable
    String clusterPort;

    @Option(
            names = "--minimum",
            paramLabel = "NUMBER",
            defaultValue = "1",
            description = "keep the lost instances of a service while fewer than this number are available (default:"
                    + " ${DEFAULT-VALUE})")
    int minimum = 1;

    @Option(
            names = "--empty",
            paramLabel = "keep|drop",
            defaultValue = "keep",
            description = "whether to keep or drop lost instances below --minimum (default: ${DEFAULT-VALUE})")
    BelowMinimum belowMinimum = BelowMinimum.KEEP;

    @Option(
            names = "--max-loss",
            paramLabel = "FRACTION",
            defaultValue = "0.5",
            description = "if more than this fraction of a service's instances disappears within 30 seconds, keep them"
                    + " for up to ten minutes (default: ${DEFAULT-VALUE})")
    double maxLoss = 0.5;

    RegistrySourceOptions source(RegistryCacheFiles cacheFiles) {
        SelfPreservationOptions usual = SelfPreservationOptions.defaults();
        return new RegistrySourceOptions(
                new DiscoveryKeys(registryPrefix),
                new SelfPreservationOptions(maxLoss, usual.toleratedLosses(), usual.window(), usual.holdTime()),
                new RetentionOptions(minimum, belowMinimum, RetentionOptions.DEFAULT_TIMEOUT),
                cacheFiles,
                Optional.ofNullable(clusterPort).map(port -> new RegistryClusterService("cluster", port)));
    }
}
