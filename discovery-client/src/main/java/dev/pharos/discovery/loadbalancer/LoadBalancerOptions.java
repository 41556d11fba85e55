package dev.pharos.discovery.loadbalancer;

import dev.pharos.formats.registry.ServiceInstance;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * Options of a {@link ServiceLoadBalancer}. Immutable.
 *
 * @param filter selects the instances that may get calls
 * @param zone the preferred zone, which is used as long as enough of its instances are available. An empty string means
 *     no preference
 * @param outlierDetection when failing or slow instances are ejected
 * @param slowStart the time over which the share of a new instance grows to its full size
 * @param maxRetries how often a failed request without side effects, such as a GET, is repeated at other instances. The
 *     default is 2. A request that was never sent goes to another instance even if the value is 0
 */
public record LoadBalancerOptions(
        Predicate<ServiceInstance> filter,
        String zone,
        OutlierDetectionOptions outlierDetection,
        Duration slowStart,
        int maxRetries) {
    private static final LoadBalancerOptions DEFAULT =
            new LoadBalancerOptions(any -> true, "", OutlierDetectionOptions.defaults(), Duration.ofSeconds(10), 2);

    public LoadBalancerOptions {
        if (maxRetries < 0) {
            throw new IllegalArgumentException("maxRetries must not be negative: " + maxRetries);
        }
    }

    /** Returns the default options. */
    public static LoadBalancerOptions defaults() {
        return DEFAULT;
    }

    /** Adds a condition to the filter; see {@link dev.pharos.discovery.model.InstanceFilters}. */
    public LoadBalancerOptions withFilter(Predicate<ServiceInstance> condition) {
        return new LoadBalancerOptions(filter.and(condition), zone, outlierDetection, slowStart, maxRetries);
    }

    public LoadBalancerOptions withPreferredZone(String name) {
        return new LoadBalancerOptions(filter, name, outlierDetection, slowStart, maxRetries);
    }

    public LoadBalancerOptions withOutlierDetection(OutlierDetectionOptions other) {
        return new LoadBalancerOptions(filter, zone, other, slowStart, maxRetries);
    }

    public LoadBalancerOptions withSlowStart(Duration time) {
        return new LoadBalancerOptions(filter, zone, outlierDetection, time, maxRetries);
    }

    public LoadBalancerOptions withMaxRetries(int retries) {
        return new LoadBalancerOptions(filter, zone, outlierDetection, slowStart, retries);
    }
}
