package dev.pharos.haproxy.registry;

import dev.pharos.client.model.Endpoint;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Offers the members of the registry's own cluster as a service, so that clients reach a healthy member through one
 * address.
 *
 * @param port the port of HAProxy for these connections
 */
public record RegistryClusterService(String name, String port) {
    /**
     * Returns the members as instances. HAProxy forwards TCP connections to members whose gRPC health check succeeds.
     */
    ServiceSnapshot members(List<Endpoint> endpoints) {
        ServiceSnapshot snapshot = ServiceSnapshot.EMPTY.with(new ServiceSettings(Map.of(
                "mode", "tcp",
                "port", port,
                "check", "grpc",
                "balance", "leastconn",
                "timeout-client", "1h",
                "timeout-server", "1h")));
        for (Endpoint endpoint : endpoints) {
            if (endpoint.path().isEmpty()) {
                snapshot = snapshot.with(instance(endpoint));
            }
        }
        return snapshot;
    }

    private ServiceInstance instance(Endpoint member) {
        return new ServiceInstance(
                name,
                member.address(),
                member.host(),
                Map.of("client", member.port()),
                InstanceAttributes.EMPTY,
                ServiceInstance.DEFAULT_WEIGHT,
                InstanceStatus.UP,
                Instant.EPOCH);
    }
}
