package dev.pharos.discovery.health;

import dev.pharos.formats.registry.InstanceStatus;

/** Publishes the health of a program to consumers; implemented by registrations. */
@FunctionalInterface
public interface HealthPublisher {
    /**
     * Publishes a new status.
     *
     * @param reason for people; empty if all is well
     */
    void publish(InstanceStatus status, String reason);
}
