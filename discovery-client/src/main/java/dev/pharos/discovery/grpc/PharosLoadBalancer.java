package dev.pharos.discovery.grpc;

import dev.pharos.discovery.grpc.ServiceNameResolver.ResolvedService;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteShare;
import io.grpc.ConnectivityState;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.Status;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * gRPC load balancer with a connection to each instance of a service. Only ready connections get calls.
 *
 * <p>Confined to the channel's synchronization context, except for the pickers.
 */
final class PharosLoadBalancer extends LoadBalancer {
    private final Helper helper;
    private final SubsetSelector subset =
            new SubsetSelector(ThreadLocalRandom.current().nextLong());
    private final Map<String, InstanceConnection> connections = new HashMap<>();

    private ServiceSnapshot snapshot = ServiceSnapshot.EMPTY;
    private @Nullable ServiceLoadBalancer balancer;
    /** The last error of the name resolver; OK if it returned addresses since. */
    private Status resolutionError = Status.OK;
    /**
     * Whether the name resolver has answered since the last ready connection was lost. Until then there may be other
     * instances.
     */
    private boolean isResolutionCurrent;

    /** Also read by the threads of calls. */
    private volatile ConnectedInstances instances = ConnectedInstances.NONE;

    PharosLoadBalancer(Helper helper) {
        this.helper = helper;
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
        ResolvedService service = resolved.getAttributes().get(ServiceNameResolver.RESOLVED_SERVICE);
        if (service == null) {
            Status error = Status.UNAVAILABLE.withDescription("the policy " + PharosLoadBalancerProvider.NAME
                    + " is for targets that begin with " + ServiceTarget.SCHEME + ":, not " + helper.getAuthority());
            handleNameResolutionError(error);
            return error;
        }
        if (balancer == null) {
            balancer = new ServiceLoadBalancer(() -> instances.snapshot(), service.options());
        }
        resolutionError = Status.OK;
        isResolutionCurrent = true;
        Map<String, EquivalentAddressGroup> groups = new HashMap<>();
        for (EquivalentAddressGroup group : resolved.getAddresses()) {
            groups.put(group.getAttributes().get(GrpcDiscovery.INSTANCE).id(), group);
        }
        snapshot = subset.select(service.snapshot(), groups.keySet());
        groups.keySet().removeIf(id -> snapshot.find(id).isEmpty());
        updateConnections(groups);
        updatePicker();
        return Status.OK;
    }

    private void updateConnections(Map<String, EquivalentAddressGroup> groups) {
        connections.entrySet().removeIf(entry -> {
            EquivalentAddressGroup group = groups.get(entry.getKey());
            boolean isObsolete = group == null || !entry.getValue().matches(group);
            if (isObsolete) {
                entry.getValue().close();
            }
            return isObsolete;
        });
        groups.forEach((id, group) ->
                connections.computeIfAbsent(id, added -> InstanceConnection.open(helper, group, this::updatePicker)));
    }

    @Override
    public void handleNameResolutionError(Status error) {
        // Local connections may still work. But only its link decides how long another site gets calls.
        for (ServiceInstance instance : snapshot.instances()) {
            if (!instance.site().equals(SiteShare.LOCAL)) {
                Optional.ofNullable(connections.remove(instance.id())).ifPresent(InstanceConnection::close);
            }
        }
        instances = ConnectedInstances.of(snapshot, connections);
        resolutionError = error;
        isResolutionCurrent = true;
        updatePicker();
    }

    /** Gives the channel a picker for the current connections. */
    private void updatePicker() {
        ConnectedInstances previous = instances;
        instances = ConnectedInstances.of(snapshot, connections);
        if (instances.connected().isEmpty() && !previous.connected().isEmpty()) {
            isResolutionCurrent = false;
        }
        if (balancer != null && !instances.connected().isEmpty()) {
            helper.updateBalancingState(ConnectivityState.READY, new InstancePicker(balancer, instances));
        } else if (!isResolutionCurrent || connections.values().stream().anyMatch(InstanceConnection::mayConnect)) {
            helper.updateBalancingState(ConnectivityState.CONNECTING, new ConstantPicker(PickResult.withNoResult()));
        } else {
            helper.updateBalancingState(
                    ConnectivityState.TRANSIENT_FAILURE, new ConstantPicker(PickResult.withError(failure())));
        }
    }

    private Status failure() {
        return connections.values().stream()
                .map(InstanceConnection::failure)
                .reduce(resolutionError, (one, other) -> one.isOk() ? other : one);
    }

    /** Shuts all connections down. Active calls continue. */
    @Override
    public void shutdown() {
        connections.values().forEach(InstanceConnection::close);
        connections.clear();
    }
}
