package dev.pharos.formats.registry;

import java.util.Locale;

/** The status of an instance, which scales its share of the calls. Ordered from best to worst. */
public enum InstanceStatus {
    /** Gets its full share of the calls. */
    UP(1),
    /** Gets few calls, since its caches are cold. */
    WARMING(0.1),
    /** Gets half of its share: it works, but not well. */
    DEGRADED(0.5),
    /** Gets no calls: its own health checks fail. */
    FAILING(0),
    /** Gets no new calls: it finishes those it has, and stops soon. */
    DRAINING(0),
    /** Gets no calls until an operator or the program changes the status. */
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

    /** Returns the worse of the two. */
    public InstanceStatus orWorse(InstanceStatus other) {
        return compareTo(other) >= 0 ? this : other;
    }

    /** Returns the name in lower case. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Parses a name in any case.
     *
     * @throws IllegalArgumentException if there is no such status
     */
    public static InstanceStatus parse(String text) {
        return valueOf(text.toUpperCase(Locale.ROOT));
    }
}
