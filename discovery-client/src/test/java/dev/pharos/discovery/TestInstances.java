package dev.pharos.discovery;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import java.time.Instant;
import java.util.Map;

/** Creates instances and snapshots for tests. */
public final class TestInstances {
    private TestInstances() {}

    /** Creates an instance without a zone that was registered long ago. */
    public static ServiceInstance of(String id) {
        return inZone("", id);
    }

    public static ServiceInstance inZone(String zone, String id) {
        return new ServiceInstance(
                "orders",
                id,
                "10.0.0.1",
                Map.of("http", 80),
                InstanceAttributes.EMPTY.withZone(zone),
                100,
                InstanceStatus.UP,
                Instant.EPOCH);
    }

    public static ServiceSnapshot snapshot(ServiceInstance... all) {
        ServiceSnapshot snapshot = ServiceSnapshot.EMPTY;
        for (ServiceInstance one : all) {
            snapshot = snapshot.with(one);
        }
        return snapshot;
    }
}
