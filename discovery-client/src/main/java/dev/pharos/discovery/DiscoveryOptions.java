package dev.pharos.discovery;

import dev.pharos.discovery.catalog.CatalogBudget;
import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.discovery.loadbalancer.LoadBalancerOptions;
import dev.pharos.discovery.metrics.DiscoveryMetrics;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Options of a {@link DiscoveryClient}. Immutable.
 *
 * @param keys the key names in the registry
 * @param selfPreservation when instances are kept although the registry lost them
 * @param loadBalancer how instances are picked by default
 * @param cacheDirectory where each watched service is cached, so that a program can start while the registry is
 *     unavailable; the folder must exist and belong to this program alone
 * @param acks whether this consumer acknowledges draining instances
 * @param metrics receives the metrics
 * @param site the name of the site that this program runs in; needed only by programs that name it in a call
 * @param maxServiceBytes the memory for the records of one service; records beyond it are ignored. The default of 32
 *     MiB is enough for about 18,000 instances with a few attributes each
 */
public record DiscoveryOptions(
        DiscoveryKeys keys,
        SelfPreservationOptions selfPreservation,
        LoadBalancerOptions loadBalancer,
        Optional<Path> cacheDirectory,
        DrainAcks acks,
        DiscoveryMetrics metrics,
        Optional<String> site,
        long maxServiceBytes) {
    private static final DiscoveryOptions DEFAULT = new DiscoveryOptions(
            DiscoveryKeys.defaults(),
            SelfPreservationOptions.defaults(),
            LoadBalancerOptions.defaults(),
            Optional.empty(),
            DrainAcks.ON,
            DiscoveryMetrics.NONE,
            Optional.empty(),
            CatalogBudget.DEFAULT_SERVICE_BYTES);

    public DiscoveryOptions {
        if (maxServiceBytes <= 0) {
            throw new IllegalArgumentException("maxServiceBytes must be positive: " + maxServiceBytes);
        }
    }

    /** The default settings. */
    public static DiscoveryOptions defaults() {
        return DEFAULT;
    }

    /** Whether a consumer acknowledges draining instances. */
    public enum DrainAcks {
        /** Writes the revision that it has processed, so that draining instances can stop as soon as possible. */
        ON,
        /** Only reads. Draining instances then wait for their whole drain timeout. */
        OFF
    }

    public DiscoveryOptions withKeys(DiscoveryKeys other) {
        return new DiscoveryOptions(
                other, selfPreservation, loadBalancer, cacheDirectory, acks, metrics, site, maxServiceBytes);
    }

    public DiscoveryOptions withSelfPreservation(SelfPreservationOptions other) {
        return new DiscoveryOptions(keys, other, loadBalancer, cacheDirectory, acks, metrics, site, maxServiceBytes);
    }

    public DiscoveryOptions withLoadBalancer(LoadBalancerOptions other) {
        return new DiscoveryOptions(
                keys, selfPreservation, other, cacheDirectory, acks, metrics, site, maxServiceBytes);
    }

    public DiscoveryOptions withCacheDirectory(Path folder) {
        return new DiscoveryOptions(
                keys, selfPreservation, loadBalancer, Optional.of(folder), acks, metrics, site, maxServiceBytes);
    }

    public DiscoveryOptions withoutDrainAcks() {
        return new DiscoveryOptions(
                keys, selfPreservation, loadBalancer, cacheDirectory, DrainAcks.OFF, metrics, site, maxServiceBytes);
    }

    /** Sets where metrics go; see {@code dev.pharos.discovery.metrics}. */
    public DiscoveryOptions withMetrics(DiscoveryMetrics recorder) {
        return new DiscoveryOptions(
                keys, selfPreservation, loadBalancer, cacheDirectory, acks, recorder, site, maxServiceBytes);
    }

    public DiscoveryOptions withMaxServiceBytes(long bytes) {
        return new DiscoveryOptions(keys, selfPreservation, loadBalancer, cacheDirectory, acks, metrics, site, bytes);
    }

    public DiscoveryOptions withSite(String name) {
        return new DiscoveryOptions(
                keys,
                selfPreservation,
                loadBalancer,
                cacheDirectory,
                acks,
                metrics,
                Optional.of(new SiteKeys(name).site()),
                maxServiceBytes);
    }
}
