package dev.pharos.haproxy.registry;

import dev.pharos.client.Client;
import dev.pharos.discovery.internal.ConsumerAckReporter;
import dev.pharos.discovery.internal.SharedSessions;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryKeys;
import java.util.Map;

/**
 * Tells draining instances when this program sends them no new requests, so that they don't have to guess how long to
 * wait. Not thread-safe.
 */
final class ConsumerAckPublisher implements AutoCloseable {
    private final ConsumerAckReporter acks;

    private final DiscoveryKeys keys;

    private Map<String, ServiceSnapshot> told = Map.of();

    ConsumerAckPublisher(Client client, DiscoveryKeys keys) {
        this.acks = new ConsumerAckReporter(client, new SharedSessions(client));
        this.keys = keys;
    }

    /** Publishes that these are the services as HAProxy uses them now. */
    void tell(Map<String, ServiceSnapshot> services) {
        services.forEach((service, snapshot) -> {
            ServiceSnapshot before = told.get(service);
            if (before == null) {
                acks.add(keys.consumerAckPrefix(service), snapshot);
            } else {
                acks.onChange(keys.consumerAckPrefix(service), before, snapshot);
            }
        });
        told.keySet().stream()
                .filter(service -> !services.containsKey(service))
                .forEach(service -> acks.remove(keys.consumerAckPrefix(service)));
        told = Map.copyOf(services);
    }

    @Override
    public void close() {
        acks.close();
    }
}
