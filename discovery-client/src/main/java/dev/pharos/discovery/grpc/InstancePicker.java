package dev.pharos.discovery.grpc;

import dev.pharos.discovery.grpc.PharosLoadBalancer.CallOutcomeTracer;
import dev.pharos.discovery.grpc.PharosLoadBalancer.ConnectedInstances;
import dev.pharos.discovery.loadbalancer.LoadBalancingStrategy;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import dev.pharos.discovery.loadbalancer.WeightedInstance;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.LoadBalancer.SubchannelPicker;

/** A picker that asks the service's load balancer for an instance for each call. Called on the threads of the calls. */
final class InstancePicker extends SubchannelPicker {
    private final ServiceLoadBalancer balancer;
    private final ConnectedInstances instances;

    InstancePicker(ServiceLoadBalancer balancer, ConnectedInstances instances) {
        this.balancer = balancer;
        this.instances = instances;
    }

    @Override
    public PickResult pickSubchannel(PickSubchannelArgs call) {
        LoadBalancingStrategy strategy = call.getCallOptions().getOption(GrpcDiscovery.STRATEGY);
        return balancer.choose(strategy).map(this::toPickResult).orElse(PickResult.withNoResult());
    }

    /**
     * An instance that was connected after this picker was made has no subchannel here. The call then waits for the
     * next picker, which is on its way.
     */
    private PickResult toPickResult(WeightedInstance instance) {
        Subchannel subchannel = instances.connected().get(instance.instance().id());
        return subchannel == null
                ? PickResult.withNoResult()
                : PickResult.withSubchannel(subchannel, new CallOutcomeTracer(balancer, instance));
    }
}
