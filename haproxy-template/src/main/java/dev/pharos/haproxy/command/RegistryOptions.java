package dev.pharos.haproxy.command;

import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.haproxy.registry.LiveRegistrySource.RegistrySourceOptions;
import dev.pharos.haproxy.registry.RegistryCacheFiles;
import dev.pharos.haproxy.registry.RegistryClusterService;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for reading the registry, and for the protection against lost instances. */
final class RegistryOptions {
    @Option(
            names = "--registry-prefix",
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
            names = "--max-loss",
            paramLabel = "FRACTION",
            defaultValue = "0.5",
            description = "if more than this fraction of a service's instances disappears within 30 seconds, keep them"
                    + " for up to --self-preservation-time (default: ${DEFAULT-VALUE})")
    double maxLoss = 0.5;

    @Option(
            names = "--self-preservation-time",
            paramLabel = "DURATION",
            defaultValue = "10m",
            description = "how long lost instances are kept at most (default: ${DEFAULT-VALUE})")
    Duration maxDuration = SelfPreservationOptions.defaults().maxDuration();

    RegistrySourceOptions source(RegistryCacheFiles cacheFiles) {
        SelfPreservationOptions usual = SelfPreservationOptions.defaults();
        return new RegistrySourceOptions(
                new DiscoveryKeys(registryPrefix),
                new SelfPreservationOptions(maxLoss, usual.toleratedLosses(), usual.window(), maxDuration),
                cacheFiles,
                Optional.ofNullable(clusterPort).map(port -> new RegistryClusterService("cluster", port)));
    }
}
