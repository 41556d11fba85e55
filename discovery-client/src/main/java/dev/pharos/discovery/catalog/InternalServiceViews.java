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

    public static ServiceView newServiceView(
            String name,
            String label,
            ServiceCatalog catalog,
            Subscription acks,
            LoadBalancerOptions options,
            DiscoveryMetrics metrics) {
        return new ServiceView(name, label, catalog, acks, options, metrics);
    }

    public static InternalLoadBalancers.Listener balancerListener(ServiceView view) {
        return view.balancerListener();
    }
}
