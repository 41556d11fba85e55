package dev.pharos.discovery.grpc;

import dev.pharos.formats.registry.ServiceInstance;
import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Resolves the hosts of instances, and returns the last known addresses if DNS fails. Not thread-safe. */
final class CachingHostResolver {
    private static final System.Logger LOG = System.getLogger(CachingHostResolver.class.getName());

    private Map<String, List<InetAddress>> lastResolved = Map.of();

    /** Returns an address group per instance, without the instances whose host has no address. May query DNS. */
    List<EquivalentAddressGroup> resolve(List<ServiceInstance> instances, ServiceTarget target) {
        Map<String, List<InetAddress>> resolved = new HashMap<>();
        List<EquivalentAddressGroup> groups = new ArrayList<>();
        for (ServiceInstance instance : instances) {
            List<SocketAddress> addresses = resolved.computeIfAbsent(instance.host(), this::lookup).stream()
                    .<SocketAddress>map(address -> new InetSocketAddress(address, target.portOf(instance)))
                    .toList();
            if (!addresses.isEmpty()) {
                Attributes attributes = Attributes.newBuilder()
                        .set(GrpcDiscovery.INSTANCE, instance)
                        .build();
                groups.add(new EquivalentAddressGroup(addresses, attributes));
            }
        }
        lastResolved = resolved;
        return groups;
    }

    private List<InetAddress> lookup(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException unknown) {
            Optional<List<InetAddress>> previous = Optional.ofNullable(lastResolved.get(host));
            LOG.log(System.Logger.Level.WARNING, "cannot resolve host {0}; last known addresses: {1}", host, previous);
            return previous.orElse(List.of());
        }
    }
}
