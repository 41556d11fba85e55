package dev.pharos.discovery.registration;

import dev.pharos.discovery.health.HealthCheck;
import java.time.Duration;
import java.util.List;

/**
 * Options of a {@link Registration}.
 *
 * @param ttl how long a dead instance stays registered; whole seconds
 * @param drainTimeout how long a closed registration waits at most until all consumers have noticed; it waits for all
 *     of this time if the service may have consumers, but none that acknowledges
 * @param idConflictPolicy what to do if another program has the same id
 * @param missingPortPolicy what to do if the request has no port
 * @param checks the health checks that decide whether the instance gets calls; without any, it counts as healthy
 */
public record RegistrationOptions(
        Duration ttl,
        Duration drainTimeout,
        IdConflictPolicy idConflictPolicy,
        MissingPortPolicy missingPortPolicy,
        List<HealthCheck> checks) {
    private static final RegistrationOptions DEFAULT = new RegistrationOptions(
            Duration.ofSeconds(10),
            Duration.ofSeconds(2),
            IdConflictPolicy.WAIT,
            MissingPortPolicy.DETECT_PORT,
            List.of());

    /** The default settings. */
    public static RegistrationOptions defaults() {
        return DEFAULT;
    }

    /** What to do with an id that another program has registered. */
    public enum IdConflictPolicy {
        /** Wait until the other program is gone; the registration is pending until then. */
        WAIT,
        /** Take the id over; the other program's registration is lost. */
        TAKE_OVER
    }

    /** What to do if no port is given. */
    public enum MissingPortPolicy {
        /** Register the port at which this program listens. */
        DETECT_PORT,
        /** Register without a port: consumers see the instance, but can't call it. */
        NO_PORT
    }

    public RegistrationOptions {
        if (drainTimeout.isNegative()) {
            throw new IllegalArgumentException("the drain timeout must not be negative: " + drainTimeout);
        }
        checks = List.copyOf(checks);
    }
}
