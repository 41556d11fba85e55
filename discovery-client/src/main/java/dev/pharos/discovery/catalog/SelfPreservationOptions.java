package dev.pharos.discovery.catalog;

import dev.pharos.formats.registry.ServiceSettings;
import java.time.Duration;

/**
 * Options for self-preservation, which makes a consumer keep using instances when the registry loses too many of them
 * at once, or loses the last one while it still accepts connections. The service setting {@value #SETTING} overrides
 * {@code maxLostShare} for all consumers of the service. Its value is a fraction from 0 to 1, or {@code off}.
 *
 * @param maxLostShare the fraction of instances, from 0 to 1, that may be lost within the window. If more instances are
 *     lost, all of them are kept. The value 1 disables self-preservation
 * @param toleratedLosses the number of lost instances that never counts as too many
 * @param window the period over which losses are counted. The window is extended if the TTLs are so long that the
 *     leases of instances that were disconnected together expire further apart
 * @param maxDuration the maximum time for which lost instances are kept
 */
public record SelfPreservationOptions(double maxLostShare, int toleratedLosses, Duration window, Duration maxDuration) {
    private static final SelfPreservationOptions DEFAULT =
            new SelfPreservationOptions(0.5, 1, Duration.ofSeconds(30), Duration.ofMinutes(10));
    private static final SelfPreservationOptions DISABLED =
            new SelfPreservationOptions(1, 0, Duration.ZERO, Duration.ZERO);

    private static final String SETTING = "self-preservation";

    /** Returns the default options. */
    public static SelfPreservationOptions defaults() {
        return DEFAULT;
    }

    /** Returns options that disable self-preservation. */
    public static SelfPreservationOptions disabled() {
        return DISABLED;
    }

    public SelfPreservationOptions {
        if (!(maxLostShare >= 0 && maxLostShare <= 1)
                || toleratedLosses < 0
                || window.isNegative()
                || maxDuration.isNegative()) {
            throw new IllegalArgumentException(
                    "maxLostShare must be between 0 and 1, and the other values must not be negative: " + maxLostShare
                            + ", " + toleratedLosses + ", " + window + ", " + maxDuration);
        }
    }

    /** Applies the service's setting; a malformed one is ignored. */
    SelfPreservationOptions withSettings(ServiceSettings settings) {
        String setting = settings.get(SETTING).orElse("");
        if (setting.equals("off")) {
            return DISABLED;
        }
        try {
            return setting.isEmpty()
                    ? this
                    : new SelfPreservationOptions(Double.parseDouble(setting), toleratedLosses, window, maxDuration);
        } catch (IllegalArgumentException malformed) {
            return this;
        }
    }
}
