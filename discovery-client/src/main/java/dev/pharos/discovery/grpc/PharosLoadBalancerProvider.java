package dev.pharos.discovery.grpc;

import dev.pharos.wire.Internal;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;

/**
 * Provider of the gRPC load-balancing policy {@value #NAME}, which connects to the instances of a service and picks one
 * for each call with {@link dev.pharos.discovery.loadbalancer.ServiceLoadBalancer}. gRPC finds it through the service
 * loader; it works with the targets of {@link GrpcDiscovery}.
 *
 * <p>gRPC marks the classes for load-balancing policies as experimental, so an upgrade of gRPC may require an upgrade
 * of Pharos.
 *
 * @hidden
 */
@Internal
public final class PharosLoadBalancerProvider extends LoadBalancerProvider {
    public static final String NAME = "pharos";

    private static final int DEFAULT_PRIORITY = 5;

    @Override
    public String getPolicyName() {
        return NAME;
    }

    @Override
    public LoadBalancer newLoadBalancer(LoadBalancer.Helper channel) {
        return new PharosLoadBalancer(channel);
    }

    @Override
    public boolean isAvailable() {
        return true;
    }

    @Override
    public int getPriority() {
        return DEFAULT_PRIORITY;
    }
}
