package dev.pharos.discovery.internal;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.session.Session;

/**
 * Writes this consumer's acknowledgement ({@link ConsumerAck}) to the registry: instances that are draining see when no
 * consumer calls them any more, and operators see whether self-preservation keeps instances here.
 *
 * <p>It writes when it starts, when an instance starts to drain, and when self-preservation starts and ends.
 */
public final class ConsumerAckWriter implements AutoCloseable {
    private final PersistentKey key;

    /**
     * Writes the first acknowledgement.
     *
     * @param name the key; each consumer needs its own
     */
    public ConsumerAckWriter(Session session, String name) {
        this.key = PersistentKey.start(session, name, "0");
    }

    public void onChange(ServiceSnapshot before, ServiceSnapshot after) {
        boolean isDrainingStarted = !before.draining().containsAll(after.draining());
        boolean isPreservationChanged =
                before.preserved().isEmpty() != after.preserved().isEmpty();
        if (isDrainingStarted || isPreservationChanged) {
            key.update(ConsumerAck.of(after).encode());
        }
    }

    @Override
    public void close() {
        key.close();
    }

    @Override
    public String toString() {
        return "ConsumerAckWriter, " + key.state();
    }
}
