package dev.pharos.formats.registry;

import java.util.Optional;

/**
 * An operator's override of an instance's status, weight or both. An override takes precedence over the values that the
 * instance registered, except for the status {@code DRAINING}. It is stored under its own key, so it outlives the
 * registration.
 *
 * @param reason a human-readable reason for the override
 */
public record InstanceOverride(Optional<InstanceStatus> status, Optional<Integer> weight, String reason) {
    public InstanceOverride {
        if (status.isEmpty() && weight.isEmpty()) {
            throw new IllegalArgumentException("an override must set a status or a weight");
        }
        if (weight.filter(number -> number < 0 || number > ServiceInstance.MAX_WEIGHT)
                .isPresent()) {
            throw new IllegalArgumentException(
                    "the weight must be between 0 and " + ServiceInstance.MAX_WEIGHT + ": " + weight.get());
        }
    }

    public static InstanceOverride status(InstanceStatus status, String reason) {
        return new InstanceOverride(Optional.of(status), Optional.empty(), reason);
    }

    public static InstanceOverride weight(int weight, String reason) {
        return new InstanceOverride(Optional.empty(), Optional.of(weight), reason);
    }

    /** Returns a copy of this override in which unset values are taken from the given earlier override. */
    public InstanceOverride withDefaultsFrom(InstanceOverride before) {
        return new InstanceOverride(
                status.or(before::status), weight.or(before::weight), reason.isEmpty() ? before.reason() : reason);
    }

    /**
     * Returns the instance with the values of this override. An instance that reports {@code DRAINING} keeps that
     * status, because it is about to stop. No override makes a crashed instance available.
     */
    public ServiceInstance applyTo(ServiceInstance instance) {
        ServiceInstance changed = instance.status() == InstanceStatus.DRAINING
                ? instance
                : status.map(instance::withStatus).orElse(instance);
        if (Presence.of(instance) == Presence.CRASHED) {
            changed = Presence.CRASHED.applyTo(changed);
        }
        return weight.map(changed::withWeight).orElse(changed);
    }
}
