package dev.pharos.discovery.health.probe;

import dev.pharos.formats.registry.InstanceStatus;
import java.util.Locale;

/** The health of an application or one of its components. The constants are ordered from best to worst. */
public enum Health {
    PASSING(InstanceStatus.UP),
    /** The application works, but it is impaired or about to fail. */
    DEGRADED(InstanceStatus.DEGRADED),
    FAILING(InstanceStatus.FAILING);

    private final InstanceStatus status;

    Health(InstanceStatus status) {
        this.status = status;
    }

    /** Returns the status of an instance with this health. */
    public InstanceStatus status() {
        return status;
    }

    public boolean isWorseThan(Health other) {
        return compareTo(other) > 0;
    }

    public Health orWorse(Health other) {
        return other.isWorseThan(this) ? other : this;
    }

    public Health orBetter(Health other) {
        return isWorseThan(other) ? other : this;
    }

    /** Returns the name in lower case. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
