package dev.pharos.discovery.registration;

import dev.pharos.discovery.health.HealthCheck;
import java.time.Duration;
import java.util.List;

/**
 * Options of a {@link Registration}.
 *
 * @param ttl how long the instance stays registered without a renewal, in whole seconds
 * @param drainTimeout the maximum time that closing the registration waits for all consumers to notice; 5 seconds by
 *     default
 * @param drainDelay how long closing the registration waits if the service is exported to other sites, or if none of
 *     its consumers acknowledges drains; 2 seconds by default. The drain timeout also limits this wait
 * @param idConflictPolicy what to do if another process has registered the same id
 * @param missingPortPolicy what to do if the request has no port
 * @param checks the health checks that decide whether the instance receives calls. An instance without checks counts as
 *     healthy
 * @param lifetime what the end of this process means for the instance
 */
public record RegistrationOptions(
        Duration ttl,
        Duration drainTimeout,
        Duration drainDelay,
        IdConflictPolicy idConflictPolicy,
        MissingPortPolicy missingPortPolicy,
        List<HealthCheck> checks,
        Lifetime lifetime) {
    private static final RegistrationOptions DEFAULT = new RegistrationOptions(
            Duration.ofSeconds(10),
            Duration.ofSeconds(5),
            Duration.ofSeconds(2),
            IdConflictPolicy.WAIT,
            MissingPortPolicy.DETECT_PORT,
            List.of(),
            Lifetime.THIS_PROCESS);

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

    /** What the end of this process means for the instance. */
    public enum Lifetime {
        /** The instance ends with this process. A shutdown hook drains it, and the registry notices a crash at once. */
        THIS_PROCESS,
        /**
         * Like {@link #THIS_PROCESS}, but without the shutdown hook, for frameworks that order the shutdown themselves.
         */
        MANAGED,
        /** The instance runs in another process. If this process ends, it stays registered until its lease expires. */
        OTHER_PROCESS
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
