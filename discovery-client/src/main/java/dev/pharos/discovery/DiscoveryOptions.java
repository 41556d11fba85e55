package dev.pharos.discovery;

import dev.pharos.discovery.catalog.CatalogBudget;
import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.discovery.loadbalancer.LoadBalancerOptions;
import dev.pharos.discovery.metrics.DiscoveryMetrics;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Immutable options of a {@link DiscoveryClient}.
 *
 * @param keys the layout of the keys in the registry
 * @param selfPreservation when to keep instances that the registry has lost
 * @param loadBalancer the options of the default load balancer
 * @param cacheDirectory the directory in which watched services are cached, so that the application can start while the
 *     registry is unavailable. The directory must exist. By default, a client with the name of an application uses a
 *     directory under {@code PHAROS_CACHE_DIR} or {@code ~/.pharos/cache}
 * @param cacheDelay how long the registry may take to respond before the cached instances are used
 * @param acks whether this consumer acknowledges draining instances
 * @param metrics the receiver of the metrics
 * @param site the name of the site in which this application runs. It is required only if the application refers to its
 *     own site by name
 * @param maxServiceBytes the memory limit for the records of one service. Records beyond the limit are ignored. The
 *     default of 32 MiB is enough for about 18,000 instances with a few attributes each
 */
public record DiscoveryOptions(
        DiscoveryKeys keys,
        SelfPreservationOptions selfPreservation,
        LoadBalancerOptions loadBalancer,
        Optional<Path> cacheDirectory,
        Duration cacheDelay,
        DrainAcks acks,
        DiscoveryMetrics metrics,
        Optional<String> site,
        long maxServiceBytes) {
    private static final DiscoveryOptions DEFAULT = new DiscoveryOptions(
            DiscoveryKeys.defaults(),
            SelfPreservationOptions.defaults(),
            LoadBalancerOptions.defaults(),
            Optional.empty(),
            Duration.ZERO,
            DrainAcks.ON,
            DiscoveryMetrics.NONE,
            Optional.empty(),
            CatalogBudget.DEFAULT_SERVICE_BYTES);

    public DiscoveryOptions {
        if (maxServiceBytes <= 0) {
            throw new IllegalArgumentException("maxServiceBytes must be positive: " + maxServiceBytes);
        }
    }

    /** Returns the default options. */
    public static DiscoveryOptions defaults() {
        return DEFAULT;
    }

    /** Whether a consumer acknowledges draining instances. */
    public enum DrainAcks {
        /** The consumer writes the revision it has processed, so that draining instances can stop without delay. */
        ON,
        /** The consumer only reads. Draining instances wait for their drain delay if all consumers only read. */
        OFF
    }

    public DiscoveryOptions withKeys(DiscoveryKeys other) {
        return new DiscoveryOptions(
                other,
                selfPreservation,
                loadBalancer,
                cacheDirectory,
                cacheDelay,
                acks,
                metrics,
                site,
                maxServiceBytes);
    }

    public DiscoveryOptions withSelfPreservation(SelfPreservationOptions other) {
        return new DiscoveryOptions(
                keys, other, loadBalancer, cacheDirectory, cacheDelay, acks, metrics, site, maxServiceBytes);
    }

    public DiscoveryOptions withLoadBalancer(LoadBalancerOptions other) {
        return new DiscoveryOptions(
                keys, selfPreservation, other, cacheDirectory, cacheDelay, acks, metrics, site, maxServiceBytes);
    }

    public DiscoveryOptions withCacheDirectory(Path directory) {
        return withCacheDirectory(directory, Duration.ZERO);
    }

    /** Uses the possibly outdated cache only if the registry has not responded within a delay. */
    public DiscoveryOptions withCacheDirectory(Path directory, Duration delay) {
        return new DiscoveryOptions(
                keys,
                selfPreservation,
                loadBalancer,
                Optional.of(directory),
                delay,
                acks,
                metrics,
                site,
                maxServiceBytes);
    }

    public DiscoveryOptions withoutDrainAcks() {
        return new DiscoveryOptions(
                keys,
                selfPreservation,
                loadBalancer,
                cacheDirectory,
                cacheDelay,
                DrainAcks.OFF,
                metrics,
                site,
                maxServiceBytes);
    }

    /** Sets the receiver of the metrics. The package {@code dev.pharos.discovery.metrics} has implementations. */
    public DiscoveryOptions withMetrics(DiscoveryMetrics recorder) {
        return new DiscoveryOptions(
                keys,
                selfPreservation,
                loadBalancer,
                cacheDirectory,
                cacheDelay,
                acks,
                recorder,
                site,
                maxServiceBytes);
    }

    public DiscoveryOptions withMaxServiceBytes(long bytes) {
        return new DiscoveryOptions(
                keys, selfPreservation, loadBalancer, cacheDirectory, cacheDelay, acks, metrics, site, bytes);
    }

    public DiscoveryOptions withSite(String name) {
        return new DiscoveryOptions(
                keys,
                selfPreservation,
                loadBalancer,
                cacheDirectory,
                cacheDelay,
                acks,
                metrics,
                Optional.of(new SiteKeys(name).site()),
                maxServiceBytes);
    }
}
