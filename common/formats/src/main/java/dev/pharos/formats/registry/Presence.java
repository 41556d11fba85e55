package dev.pharos.formats.registry;

import dev.pharos.wire.Internal;
import java.util.Locale;

/**
 * What is known about the process of a registered instance. It is stored in the metadata of the instance, and the
 * instance removes it by writing its record again. The constants are ordered by increasing certainty that the process
 * has ended.
 *
 * @hidden
 */
@Internal
public enum Presence {
    /** There is no reason to doubt that the process is running. */
    ASSUMED,
    /** Its connection to the registry has ended. The cause may also be a proxy or the network. */
    SUSPECT,
    /** It is suspect, and this consumer has enough other instances. This value is never stored in the registry. */
    AVOIDED,
    /** The process has ended. */
    CRASHED;

    /** The metadata key. */
    public static final String KEY = "pharos-presence";

    public static Presence of(ServiceInstance instance) {
        return switch (instance.attributes().metadata().getOrDefault(KEY, "")) {
            case "suspect" -> SUSPECT;
            case "avoided" -> AVOIDED;
            case "crashed" -> CRASHED;
            default -> ASSUMED;
        };
    }

    /** Returns the instance with this presence, and with the status {@code FAILING} if it should receive no calls. */
    public ServiceInstance applyTo(ServiceInstance instance) {
        InstanceAttributes marked = instance.attributes().with(KEY, name().toLowerCase(Locale.ROOT));
        if (this == ASSUMED || this == SUSPECT) {
            return instance.withAttributes(marked);
        }
        String reason = this == CRASHED ? "the process has ended" : "the connection to the registry has ended";
        return instance.withAttributes(marked.with(InstanceAttributes.HEALTH, reason))
                .withStatus(instance.status().orWorse(InstanceStatus.FAILING));
    }

    /**
     * Makes an instance available again if it is avoided on suspicion alone, for calls that no other instance can take.
     */
    public static ServiceInstance asLastResort(ServiceInstance instance) {
        return of(instance) == AVOIDED ? instance.withStatus(InstanceStatus.UP) : instance;
    }
}
