package dev.pharos.haproxy;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Creates services and snapshots for tests. */
public final class TestSnapshots {
    private TestSnapshots() {}

    /** Returns a healthy instance with one port. */
    public static ServiceInstance instance(String service, String id, int port) {
        return new ServiceInstance(
                service,
                id,
                "127.0.0.1",
                Map.of("http", port),
                InstanceAttributes.EMPTY,
                100,
                InstanceStatus.UP,
                Instant.EPOCH);
    }

    public static ServiceSnapshot members(ServiceInstance... instances) {
        ServiceSnapshot snapshot = ServiceSnapshot.EMPTY;
        for (ServiceInstance instance : instances) {
            snapshot = snapshot.with(instance);
        }
        return snapshot.withRevision(1);
    }

    /** Returns a snapshot with this number of services, and this number of instances in each. */
    public static RegistrySnapshot of(int services, int instances) {
        RegistrySnapshot registrySnapshot = RegistrySnapshot.EMPTY;
        var byName = new java.util.TreeMap<String, ServiceSnapshot>();
        for (int i = 0; i < services; i++) {
            String service = "service-" + i;
            ServiceSnapshot snapshot = ServiceSnapshot.EMPTY;
            for (int j = 0; j < instances; j++) {
                snapshot = snapshot.with(instance(service, "instance-" + i + "-" + j, 1024 + j));
            }
            byName.put(service, snapshot);
        }
        return new RegistrySnapshot(1, byName, registrySnapshot.prefixes(), List.of());
    }

    public static ServiceSettings settings(String... namesAndValues) {
        var settings = new java.util.TreeMap<String, String>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            settings.put(namesAndValues[i], namesAndValues[i + 1]);
        }
        return new ServiceSettings(settings);
    }
}
