package dev.pharos.discovery.catalog;

import dev.pharos.formats.registry.ServiceSettings;
import java.time.Duration;

/**
 * When self-preservation keeps lost instances of a service. The service setting {@value #SETTING} overrides
 * {@code maxLostShare} for all consumers of the service: a share from 0 to 1, or {@code off}.
 *
 * @param maxLostShare the share of instances, from 0 to 1, that may be lost within the window; if more are lost, all
 *     are kept. 1 disables self-preservation
 * @param toleratedLosses up to this number, lost instances are always removed
 * @param window the time in which losses are added up; extended if the leases are so long that those of instances that
 *     were cut off together expire further apart
 * @param holdTime how long lost instances are kept at most
 */
public record SelfPreservationOptions(double maxLostShare, int toleratedLosses, Duration window, Duration holdTime) {
    private static final SelfPreservationOptions DEFAULT =
            new SelfPreservationOptions(0.5, 1, Duration.ofSeconds(30), Duration.ofMinutes(10));
    private static final SelfPreservationOptions DISABLED =
            new SelfPreservationOptions(1, 0, Duration.ZERO, Duration.ZERO);

    private static final String SETTING = "guard";

    /** The default settings. */
    public static SelfPreservationOptions defaults() {
        return DEFAULT;
    }

    /** Switched off. */
    public static SelfPreservationOptions disabled() {
        return DISABLED;
    }

    public SelfPreservationOptions {
        if (!(maxLostShare >= 0 && maxLostShare <= 1)
                || toleratedLosses < 0
                || window.isNegative()
                || holdTime.isNegative()) {
            throw new IllegalArgumentException("maxLostShare must be from 0 to 1, and no other value negative: "
                    + maxLostShare + ", " + toleratedLosses + ", " + window + ", " + holdTime);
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
                    : new SelfPreservationOptions(Double.parseDouble(setting), toleratedLosses, window, holdTime);
        } catch (IllegalArgumentException malformed) {
            return this;
        }
    }
}
