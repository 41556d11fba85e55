package dev.pharos.discovery.catalog;

import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.loadbalancer.InternalLoadBalancers;
import dev.pharos.discovery.loadbalancer.LoadBalancerOptions;
import dev.pharos.discovery.metrics.DiscoveryMetrics;
import dev.pharos.wire.Internal;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalServiceViews {
    private InternalServiceViews() {}

    /** The name of a service, and its label in metrics, which may include a site. */
    public record Names(String service, String label) {}

    public static ServiceView newServiceView(
            Names names,
            ServiceCatalog catalog,
            Subscription acks,
            LoadBalancerOptions options,
            DiscoveryMetrics metrics) {
        return new ServiceView(names.service(), names.label(), catalog, acks, options, metrics);
    }

    public static InternalLoadBalancers.Listener balancerListener(ServiceView view) {
        return view.balancerListener();
    }
}
