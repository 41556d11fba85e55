package dev.pharos.discovery.loadbalancer;

import java.time.Duration;

/**
 * Options for outlier detection, which ejects failing instances so that they temporarily receive no calls.
 *
 * @param consecutiveFailures the number of consecutive failures after which an instance is ejected. The value 0
 *     disables ejection
 * @param baseEjectionTime the duration of the first ejection. Each further ejection lasts longer, unless a call has
 *     succeeded in between
 * @param maxEjectedShare the fraction of instances, from 0 to 1, that may be ejected at the same time. Instances that
 *     the registry has lost are not counted
 */
public record OutlierDetectionOptions(int consecutiveFailures, Duration baseEjectionTime, double maxEjectedShare) {
    private static final OutlierDetectionOptions DEFAULT = new OutlierDetectionOptions(5, Duration.ofSeconds(10), 0.5);
    private static final OutlierDetectionOptions DISABLED = new OutlierDetectionOptions(0, Duration.ZERO, 0);

    /** Returns the default options. */
    public static OutlierDetectionOptions defaults() {
        return DEFAULT;
    }

    /** Returns options that disable outlier detection. */
    public static OutlierDetectionOptions disabled() {
        return DISABLED;
    }

    public OutlierDetectionOptions {
        if (consecutiveFailures < 0
                || baseEjectionTime.isNegative()
                || !(maxEjectedShare >= 0 && maxEjectedShare <= 1)) {
            throw new IllegalArgumentException(
                    "maxEjectedShare must be between 0 and 1, and the other values must not be negative: "
                            + consecutiveFailures + ", " + baseEjectionTime + ", " + maxEjectedShare);
        }
    }
}
