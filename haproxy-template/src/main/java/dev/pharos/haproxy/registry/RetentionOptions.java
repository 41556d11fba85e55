package dev.pharos.haproxy.registry;

import java.time.Duration;

/**
 * Options for retaining lost instances. The settings {@value #MINIMUM} and {@value #EMPTY} ({@code keep} or
 * {@code drop}) of a service have priority.
 *
 * @param minimum the number of available instances below which lost ones are retained
 * @param belowMinimum what to do below the minimum
 * @param timeout how long lost instances are retained at most
 */
public record RetentionOptions(int minimum, BelowMinimum belowMinimum, Duration timeout) {
    public static final Duration DEFAULT_TIMEOUT = Duration.ofDays(1);

    static final String MINIMUM = "minimum";
    static final String EMPTY = "empty";

    /** What to do with a service that has too few instances. */
    public enum BelowMinimum {
        /** Retain lost instances. HAProxy's health checks find out which ones are alive. */
        KEEP,
        /** Drop lost instances, as the registry says. */
        DROP
    }

    public RetentionOptions {
        if (minimum < 0 || timeout.isNegative()) {
            throw new IllegalArgumentException("--minimum and the retention timeout must not be negative");
        }
    }
}
