package dev.pharos.agent.registration;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import java.time.Instant;
import java.util.Map;

/**
 * The instances whose checks fail on this machine. The agent excludes them from its own answers even if the registry is
 * unavailable or rejects the change. Thread-safe.
 */
public final class FailingInstances {
    private static final int MAX_INSTANCES = 10_000;

    private final Map<Key, Failure> failures = Caffeine.newBuilder()
            .maximumSize(MAX_INSTANCES)
            .executor(Runnable::run)
            .<Key, Failure>build()
            .asMap();

    /**
     * A failed check.
     *
     * @param host distinguishes the instance from one in another site that has the same id
     * @param until registrations that start later are not affected
     */
    private record Failure(String host, String reason, Instant until) {}

    private record Key(String service, String id) {
        static Key of(ServiceInstance instance) {
            return new Key(instance.service(), instance.id());
        }
    }

    /** Returns why an instance of the registry must get no calls; empty if it has no known failure. */
    public String failureReason(ServiceInstance registered) {
        Failure failure = failures.get(Key.of(registered));
        return failure != null
                        && failure.host().equals(registered.host())
                        && !registered.registeredAt().isAfter(failure.until())
                ? "failing this agent's check (" + failure.reason() + ")"
                : "";
    }

    /** Notes the status that the checks have given an instance. */
    public void set(ServiceInstance instance, String reason) {
        if (instance.status() == InstanceStatus.FAILING) {
            failures.put(Key.of(instance), new Failure(instance.host(), reason, Instant.MAX));
        } else {
            failures.remove(Key.of(instance));
        }
    }

    /** The registry may not learn of the deregistration for a while, so a failing instance stays excluded. */
    public void onDeregistered(ServiceInstance instance) {
        failures.computeIfPresent(
                Key.of(instance), (key, last) -> new Failure(last.host(), last.reason(), Instant.now()));
    }
}
