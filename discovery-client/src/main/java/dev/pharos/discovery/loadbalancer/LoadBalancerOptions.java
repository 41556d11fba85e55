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
 * @param outlierDetection when failing instances are ejected
 * @param slowStart the time over which the share of a new instance grows to its full size
 */
public record LoadBalancerOptions(
        Predicate<ServiceInstance> filter, String zone, OutlierDetectionOptions outlierDetection, Duration slowStart) {
    private static final LoadBalancerOptions DEFAULT =
            new LoadBalancerOptions(any -> true, "", OutlierDetectionOptions.defaults(), Duration.ofSeconds(10));

    /** Returns the default options. */
    public static LoadBalancerOptions defaults() {
        return DEFAULT;
    }

    /** Adds a condition to the filter; see {@link dev.pharos.discovery.model.InstanceFilters}. */
    public LoadBalancerOptions withFilter(Predicate<ServiceInstance> condition) {
        return new LoadBalancerOptions(filter.and(condition), zone, outlierDetection, slowStart);
    }

    public LoadBalancerOptions withPreferredZone(String name) {
        return new LoadBalancerOptions(filter, name, outlierDetection, slowStart);
    }

    public LoadBalancerOptions withOutlierDetection(OutlierDetectionOptions other) {
        return new LoadBalancerOptions(filter, zone, other, slowStart);
    }

    public LoadBalancerOptions withSlowStart(Duration time) {
        return new LoadBalancerOptions(filter, zone, outlierDetection, time);
    }
}
