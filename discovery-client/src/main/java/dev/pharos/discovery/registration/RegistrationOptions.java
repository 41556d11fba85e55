package dev.pharos.discovery.registration;

import dev.pharos.discovery.health.HealthCheck;
import java.time.Duration;
import java.util.List;

/**
 * Options of a {@link Registration}.
 *
 * @param ttl how long the instance stays registered after a crash, in whole seconds
 * @param drainTimeout the maximum time that closing the registration waits for all consumers to notice; 10 seconds by
 *     default
 * @param drainDelay how long closing the registration waits if the service is exported to other sites, or if none of
 *     its consumers acknowledges drains; 2 seconds by default. The drain timeout also limits this wait
 * @param idConflictPolicy what to do if another process has registered the same id
 * @param missingPortPolicy what to do if the request has no port
 * @param checks the health checks that decide whether the instance receives calls. An instance without checks counts as
 *     healthy
 */
public record RegistrationOptions(
        Duration ttl,
        Duration drainTimeout,
        Duration drainDelay,
        IdConflictPolicy idConflictPolicy,
        MissingPortPolicy missingPortPolicy,
        List<HealthCheck> checks) {
    private static final RegistrationOptions DEFAULT = new RegistrationOptions(
            Duration.ofSeconds(10),
            Duration.ofSeconds(10),
            Duration.ofSeconds(2),
            IdConflictPolicy.WAIT,
            MissingPortPolicy.DETECT_PORT,
            List.of());

    /** Returns the default options. */
    public static RegistrationOptions defaults() {
        return DEFAULT;
    }

    /** What to do if another process has registered the same id. */
    public enum IdConflictPolicy {
        /** Wait until the other registration is gone. This registration is pending until then. */
        WAIT,
        /** Take over the id. The other process loses its registration. */
        TAKE_OVER
    }

    /** What to do if no port is given. */
    public enum MissingPortPolicy {
        /** Register the port on which this application listens. */
        DETECT_PORT,
        /** Register without a port: consumers see the instance, but can't call it. */
        NO_PORT
    }

    public RegistrationOptions {
        if (drainTimeout.isNegative()) {
            throw new IllegalArgumentException("the drain timeout must not be negative: " + drainTimeout);
        }
        if (drainDelay.isNegative()) {
            throw new IllegalArgumentException("the drain delay must not be negative: " + drainDelay);
        }
        checks = List.copyOf(checks);
    }
}
