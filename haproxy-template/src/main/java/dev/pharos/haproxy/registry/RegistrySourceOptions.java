package dev.pharos.haproxy.registry;

import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.formats.registry.DiscoveryKeys;
import java.util.Optional;

/**
 * Options for {@link LiveRegistrySource}: what it reads, and how it protects services against losses.
 *
 * @param guard the self-preservation of the catalog
 * @param cluster how to offer the members of the registry's own cluster as a service; empty if they aren't one
 */
public record RegistrySourceOptions(
        DiscoveryKeys keys,
        SelfPreservationOptions guard,
        RetentionOptions retentionOptions,
        RegistryCacheFiles cacheFiles,
        Optional<RegistryClusterService> cluster) {}
