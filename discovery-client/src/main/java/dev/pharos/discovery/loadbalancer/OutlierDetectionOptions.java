package dev.pharos.discovery.loadbalancer;

import java.time.Duration;

/**
 * Options for outlier detection, which temporarily ejects the instances that fail or are slow compared with their
 * peers.
 *
 * @param baseEjectionTime the duration of the first ejection, 3 seconds by default. If the instance is still sick, the
 *     next ejection lasts four times as long, and further ones last ten times as long
 * @param maxEjectedShare the fraction of instances, from 0 to 1, that may be ejected at the same time, one half by
 *     default. Unreachable instances are not counted. The value 0 disables outlier detection
 */
public record OutlierDetectionOptions(Duration baseEjectionTime, double maxEjectedShare) {
    private static final OutlierDetectionOptions DEFAULT = new OutlierDetectionOptions(Duration.ofSeconds(3), 0.5);
    private static final OutlierDetectionOptions DISABLED = new OutlierDetectionOptions(Duration.ZERO, 0);

    /** Returns the default options. */
    public static OutlierDetectionOptions defaults() {
        return DEFAULT;
    }

    /** Returns options that disable outlier detection. */
    public static OutlierDetectionOptions disabled() {
        return DISABLED;
    }

    public OutlierDetectionOptions {
        if (baseEjectionTime.isNegative()) {
            throw new IllegalArgumentException("baseEjectionTime must not be negative: " + baseEjectionTime);
        }
        if (!(maxEjectedShare >= 0 && maxEjectedShare <= 1)) {
            throw new IllegalArgumentException("maxEjectedShare must be between 0 and 1: " + maxEjectedShare);
        }
    }
}
