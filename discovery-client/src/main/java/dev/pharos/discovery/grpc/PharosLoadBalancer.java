package dev.pharos.discovery.grpc;

import dev.pharos.discovery.grpc.ServiceNameResolver.ResolvedService;
import dev.pharos.discovery.loadbalancer.BalancedCall;
import dev.pharos.discovery.loadbalancer.InternalLoadBalancers;
import dev.pharos.discovery.loadbalancer.LoadBalancingStrategy;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import io.grpc.ConnectivityState;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.Status;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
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
    private Predicate<String> isLeaving = id -> false;
    private @Nullable ServiceLoadBalancer balancer;
    /** The last error of the name resolver; OK if it returned addresses since. */
    private Status resolutionError = Status.OK;
    /**
     * Whether the name resolver has responded since the last ready connection was lost. Until then there may be other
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
            Status error = Status.UNAVAILABLE.withDescription("the load-balancing policy "
                    + PharosLoadBalancerProvider.NAME + " supports only targets that begin with " + ServiceTarget.SCHEME
                    + ":, not " + helper.getAuthority());
            handleNameResolutionError(error);
            return error;
        }
        if (balancer == null) {
            balancer = InternalLoadBalancers.newServiceLoadBalancer(
                    () -> instances.snapshot(), service.options(), service.listener());
        }
        isLeaving = service.isLeaving();
        resolutionError = Status.OK;
        Map<String, EquivalentAddressGroup> groups = new HashMap<>();
        for (EquivalentAddressGroup group : resolved.getAddresses()) {
            if (!group.equals(ServiceNameResolver.NO_INSTANCE)) {
                groups.put(group.getAttributes().get(GrpcDiscovery.INSTANCE).id(), group);
            }
        }
        // Without instances, calls wait for the error that explains why.
        isResolutionCurrent = !groups.isEmpty();
        snapshot = subset.select(service.snapshot(), groups.keySet());
        groups.keySet().removeIf(id -> snapshot.find(id).isEmpty());
        updateConnections(groups, service.listener());
        updatePicker();
        return Status.OK;
    }

    private void updateConnections(
            Map<String, EquivalentAddressGroup> groups, InternalLoadBalancers.Listener listener) {
        connections.entrySet().removeIf(entry -> {
            EquivalentAddressGroup group = groups.get(entry.getKey());
            boolean isObsolete = group == null || !entry.getValue().matches(group);
            if (isObsolete) {
                entry.getValue().close();
            }
            return isObsolete;
        });
        groups.forEach((id, group) -> connections.computeIfAbsent(
                id, added -> InstanceConnection.open(helper, group, this::updatePicker, listener::onUnreachable)));
    }

    @Override
    public void handleNameResolutionError(Status error) {
        // The service's view has already decided which instances are worth keeping.
        shutdown();
        instances = ConnectedInstances.NONE;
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
            helper.updateBalancingState(
                    ConnectivityState.READY, new InstancePicker(balancer, instances.connected(), isLeaving));
        } else if (!isResolutionCurrent || connections.values().stream().anyMatch(InstanceConnection::mayConnect)) {
            helper.updateBalancingState(ConnectivityState.CONNECTING, constantPicker(PickResult.withNoResult()));
        } else {
            helper.updateBalancingState(
                    ConnectivityState.TRANSIENT_FAILURE, constantPicker(PickResult.withError(failure())));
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

    /**
     * Deterministic subsetting: limits a channel to 100 instances if a service has more. Each channel gets another
     * subset, so that all instances get their share of calls. When instances come or go, a subset hardly changes.
     *
     * @param seed random, one per channel
     */
    record SubsetSelector(long seed) {
        static final int MAX_INSTANCES = 100;

        /**
         * Selects up to 100 callable instances, and the same proportion of the others, so that the proportions of the
         * zones stay the same.
         */
        ServiceSnapshot select(ServiceSnapshot all, Set<String> callable) {
            if (callable.size() <= MAX_INSTANCES) {
                return all;
            }
            List<ServiceInstance> ranked = all.instances().stream()
                    .sorted(Comparator.comparingLong(this::rank))
                    .toList();
            ServiceSnapshot subset = all;
            int selected = 0;
            for (ServiceInstance instance : ranked) {
                if (selected == MAX_INSTANCES) {
                    subset = subset.without(instance.id());
                } else if (callable.contains(instance.id())) {
                    selected++;
                }
            }
            return subset;
        }

        private long rank(ServiceInstance instance) {
            return new SplittableRandom(seed ^ instance.id().hashCode()).nextLong();
        }
    }

    /**
     * The instances to which a channel has a ready connection, at one moment. Immutable.
     *
     * @param snapshot all instances. Those without a connection have the status {@code FAILING}, but still count as
     *     part of their zone
     * @param connected the ready subchannels by instance id
     */
    private record ConnectedInstances(ServiceSnapshot snapshot, Map<String, Subchannel> connected) {
        static final ConnectedInstances NONE = new ConnectedInstances(ServiceSnapshot.EMPTY, Map.of());

        ConnectedInstances {
            connected = Map.copyOf(connected);
        }

        static ConnectedInstances of(ServiceSnapshot all, Map<String, InstanceConnection> connections) {
            ServiceSnapshot snapshot = all;
            Map<String, Subchannel> connected = new HashMap<>();
            for (ServiceInstance instance : all.instances()) {
                InstanceConnection connection = connections.get(instance.id());
                if (connection != null && connection.isReady()) {
                    connected.put(instance.id(), connection.subchannel());
                } else {
                    // Without a connection, not even an avoided suspect is a last resort.
                    snapshot = snapshot.with(Presence.ASSUMED.applyTo(instance).withStatus(InstanceStatus.FAILING));
                }
            }
            return new ConnectedInstances(snapshot, connected);
        }
    }

    /** A picker with the same result for all calls: wait, or fail with an error. */
    private static SubchannelPicker constantPicker(PickResult result) {
        return new SubchannelPicker() {
            @Override
            public PickResult pickSubchannel(PickSubchannelArgs call) {
                return result;
            }
        };
    }

    /** Asks the service's load balancer for an instance for each call. Called on the threads of the calls. */
    private static final class InstancePicker extends SubchannelPicker {
        private final ServiceLoadBalancer balancer;
        private final Map<String, Subchannel> connected;
        private final Predicate<String> isLeaving;

        InstancePicker(ServiceLoadBalancer balancer, Map<String, Subchannel> connected, Predicate<String> isLeaving) {
            this.balancer = balancer;
            this.connected = connected;
            this.isLeaving = isLeaving;
        }

        @Override
        public PickResult pickSubchannel(PickSubchannelArgs call) {
            LoadBalancingStrategy strategy = call.getCallOptions().getOption(GrpcDiscovery.STRATEGY);
            CallTracker tracker = CallTracker.of(call.getMethodDescriptor(), call.getCallOptions());
            return tracker.choose(balancer, strategy)
                    .map(attempt -> toPickResult(tracker, attempt))
                    .orElse(PickResult.withNoResult());
        }

        /**
         * An instance that was connected after this picker was made has no subchannel here. The call then waits for the
         * next picker, which is on its way. So does a call to an instance whose drain may already be acknowledged.
         */
        private PickResult toPickResult(CallTracker tracker, BalancedCall.Attempt attempt) {
            String id = attempt.instance().id();
            Subchannel subchannel = connected.get(id);
            return subchannel == null || isLeaving.test(id)
                    ? PickResult.withNoResult()
                    : PickResult.withSubchannel(subchannel, tracker.tracerOf(attempt));
        }
    }
}
