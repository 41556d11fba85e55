package dev.pharos.formats.registry;

import java.util.Locale;

/** The status of an instance, which scales its share of the calls. The constants are ordered from best to worst. */
public enum InstanceStatus {
    /** The instance receives its full share of the calls. */
    UP(1),

    /** The instance works, but not well, and receives half of its share of the calls. */
    DEGRADED(0.5),
    /** The instance receives few calls, because its caches are cold. */
    WARMING(0.1),
    /** The instance receives no calls, because its own health checks fail. */
    FAILING(0),
    /** The instance receives no new calls. It finishes the calls in progress and stops soon. */
    DRAINING(0),
    /** The instance receives no calls until an operator or the application changes the status. */
    MAINTENANCE(0);

    private final double weightFactor;

    InstanceStatus(double factor) {
        this.weightFactor = factor;
    }

    /** Returns the factor, from 0 to 1, by which the instance's weight is multiplied. */
    public double weightFactor() {
        return weightFactor;
    }

    public boolean isAvailable() {
        return weightFactor > 0;
    }

    /** Returns this status or the given status, whichever is worse. */
    public InstanceStatus orWorse(InstanceStatus other) {
        return compareTo(other) >= 0 ? this : other;
    }

    /** Returns the name in lower case. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Parses the name of a status, ignoring case.
     *
     * @throws IllegalArgumentException if there is no such status
     */
    public static InstanceStatus parse(String text) {
        return valueOf(text.toUpperCase(Locale.ROOT));
    }
}
