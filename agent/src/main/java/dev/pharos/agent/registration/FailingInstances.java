package dev.pharos.agent.registration;

import dev.pharos.wire.registry.InstanceStatus;
import dev.pharos.wire.registry.ServiceInstance;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The instances whose checks fail on this machine. The registry may be away or refuse the change, and this agent still
 * knows better. Thread-safe.
 */
public final class FailingInstances {
    private final Map<Key, Failure> failures = new ConcurrentHashMap<>();

    /** @param host tells the instance from one in another site that has the same id */
    private record Failure(String host, String reason) {}

    private record Key(String service, String id) {
        static Key of(ServiceInstance instance) {
            return new Key(instance.service(), instance.id());
        }
    }

    /** Returns why an instance of the registry must get no calls; empty if nothing is known against it. */
    public String reasonAgainst(ServiceInstance registered) {
        Failure failure = failures.get(Key.of(registered));
        return failure != null && failure.host().equals(registered.host())
                ? "failing, says this agent's check (" + failure.reason() + ")"
                : "";
    }

    /** Notes the status that the checks have given an instance. */
    void set(ServiceInstance instance, String reason) {
        if (instance.status() == InstanceStatus.FAILING) {
            failures.put(Key.of(instance), new Failure(instance.host(), reason));
        } else {
            remove(instance);
        }
    }

    void remove(ServiceInstance instance) {
        failures.remove(Key.of(instance));
    }
}
