package dev.pharos.discovery.grpc;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import io.grpc.LoadBalancer.Subchannel;
import java.util.HashMap;
import java.util.Map;

/**
 * The instances to which a channel has a ready connection, at one moment. Immutable.
 *
 * @param snapshot all instances. Those without a connection have the status {@code FAILING}, but still count as part of
 *     their zone
 * @param connected the ready subchannels by instance id
 */
record ConnectedInstances(ServiceSnapshot snapshot, Map<String, Subchannel> connected) {
    static final ConnectedInstances NONE = new ConnectedInstances(ServiceSnapshot.EMPTY, Map.of());

    ConnectedInstances {
        connected = Map.copyOf(connected);
    }

    static ConnectedInstances of(ServiceSnapshot all, Map<String, InstanceConnection> connections) {
        ServiceSnapshot snapshot = all;
        Map<String, Subchannel> connected = new HashMap<>();
        for (ServiceInstance instance : all.available()) {
            InstanceConnection connection = connections.get(instance.id());
            if (connection != null && connection.isReady()) {
                connected.put(instance.id(), connection.subchannel());
            } else {
                snapshot = snapshot.with(instance.withStatus(InstanceStatus.FAILING));
            }
        }
        return new ConnectedInstances(snapshot, connected);
    }
}
