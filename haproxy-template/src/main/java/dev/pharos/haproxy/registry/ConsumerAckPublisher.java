package dev.pharos.haproxy.registry;

import dev.pharos.client.Client;
import dev.pharos.discovery.internal.ConsumerAck;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.session.Session;
import dev.pharos.wire.registry.DiscoveryKeys;
import dev.pharos.wire.registry.InstanceStatus;
import dev.pharos.wire.registry.ServiceInstance;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Tells draining instances when this program sends them no new requests, so that they don't have to guess how long to
 * wait. It writes one key for each service, and updates it once for each instance that starts to drain. Not
 * thread-safe.
 */
final class ConsumerAckPublisher implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final Session session;
    private final DiscoveryKeys keys;
    private final String name = UUID.randomUUID().toString();
    private final Map<String, PublishedAck> notices = new HashMap<>();

    /** The key of a service, and the draining instances that it has acknowledged. */
    private record PublishedAck(PersistentKey key, Set<String> leaving) {}

    ConsumerAckPublisher(Client client, DiscoveryKeys keys) {
        this.session = Session.openRecovering(client, TTL);
        this.keys = keys;
    }

    /** Publishes that these are the services as HAProxy uses them now. */
    void tell(Map<String, ServiceSnapshot> services) {
        services.forEach((service, snapshot) -> notices.compute(service, (same, known) -> {
            Set<String> leaving = drainingIds(snapshot);
            String seen = ConsumerAck.of(snapshot).encode();
            if (known == null) {
                return new PublishedAck(
                        PersistentKey.start(session, keys.consumerAckPrefix(service) + name, seen), leaving);
            }
            if (!known.leaving().containsAll(leaving)) {
                known.key().update(seen);
            }
            return new PublishedAck(known.key(), leaving);
        }));
        notices.entrySet().removeIf(known -> {
            boolean isGone = !services.containsKey(known.getKey());
            if (isGone) {
                known.getValue().key().close();
            }
            return isGone;
        });
    }

    private static Set<String> drainingIds(ServiceSnapshot snapshot) {
        return snapshot.instances().stream()
                .filter(instance -> instance.status() == InstanceStatus.DRAINING)
                .map(ServiceInstance::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Closes the session, which deletes all keys. */
    @Override
    public void close() {
        session.close();
    }
}
