package dev.pharos.discovery.health;

import dev.pharos.formats.registry.InstanceStatus;

/** Publishes the health of an application to its consumers. Registrations implement this interface. */
@FunctionalInterface
public interface HealthPublisher {
    /**
     * Publishes a new status.
     *
     * @param reason a human-readable explanation, or an empty string if there is no problem
     */
    void publish(InstanceStatus status, String reason);
}
