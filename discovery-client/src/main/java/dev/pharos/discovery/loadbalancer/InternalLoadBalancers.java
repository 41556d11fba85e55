package dev.pharos.discovery.loadbalancer;

import dev.pharos.discovery.metrics.DiscoveryMeter;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.Internal;
import java.util.function.Supplier;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalLoadBalancers {
    private InternalLoadBalancers() {}

    /** Receives the events of a load balancer. Its methods must not block. */
    public interface Listener {
        void count(DiscoveryMeter meter);

        /** Called when a call could not connect to an instance. */
        default void onUnreachable(ServiceInstance instance) {}
    }

    public static ServiceLoadBalancer newServiceLoadBalancer(
            Supplier<ServiceSnapshot> source, LoadBalancerOptions options, Listener listener) {
        return new ServiceLoadBalancer(source, options, listener);
    }
}
