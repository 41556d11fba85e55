package dev.pharos.discovery.registration;

import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.value.Bytes;

/**
 * The instance as it is written to the registry: combines the status that the program set, the health that checks
 * determined, and whether the port is known. The worst one counts. Guarded by the {@link Registration}.
 */
final class PublishedInstance {
    private static final String NOT_CHECKED = "not checked yet";

    /** With the status that the program set. */
    private ServiceInstance instance;

    private InstanceStatus health = InstanceStatus.UP;
    private String healthReason = "";

    /** Why the instance has no port; empty if it needs none. */
    private String portProblem;

    PublishedInstance(ServiceInstance instance, boolean isChecked, String portProblem) {
        this.instance = instance;
        this.portProblem = portProblem;
        if (isChecked) {
            health = InstanceStatus.FAILING;
            healthReason = NOT_CHECKED;
        }
    }

    ServiceInstance instance() {
        return instance;
    }

    void setInstance(ServiceInstance next) {
        instance = next;
    }

    /** Returns whether the change must be written: not if only the reason changed. */
    boolean setHealth(InstanceStatus status, String reason) {
        if (health == status && !healthReason.equals(NOT_CHECKED)) {
            return false;
        }
        health = status;
        healthReason = reason;
        return true;
    }

    boolean isFailing() {
        return health == InstanceStatus.FAILING;
    }

    /** Returns whether the problem changed. */
    boolean setPortProblem(String problem) {
        boolean isNew = !portProblem.equals(problem);
        portProblem = problem;
        return isNew;
    }

    /** Whether a port is needed, but not known yet. */
    boolean isMissingPort() {
        return instance.ports().isEmpty() && !portProblem.isEmpty();
    }

    /** Returns why the instance gets no calls, or fewer, apart from the program's own status; empty if all is well. */
    String problem() {
        return isMissingPort() ? portProblem : healthReason;
    }

    /** Returns the value to write to the registry. */
    Bytes encode() {
        ServiceInstance published =
                instance.withStatus(instance.status().orWorse(isMissingPort() ? InstanceStatus.FAILING : health));
        return DiscoveryJsonCodec.encode(
                problem().isEmpty()
                        ? published
                        : published.withAttributes(published.attributes().with(InstanceAttributes.HEALTH, problem())));
    }

    String label() {
        return instance.service() + "/" + instance.id();
    }
}
