package dev.pharos.testkit.linearizability;

import java.util.function.LongSupplier;

/**
 * The limits of one check, for all parts together: explored configurations and time. The memory use grows with the
 * number of configurations, by some dozens of bytes and one state each.
 */
public record SearchBudget(long maxConfigurations, long maxNanos, LongSupplier nanoClock) {
    public static SearchBudget configurations(long maxConfigurations) {
        return new SearchBudget(maxConfigurations, Long.MAX_VALUE, () -> 0);
    }

    public static SearchBudget nanos(long maxNanos, LongSupplier nanoClock) {
        return new SearchBudget(Long.MAX_VALUE, maxNanos, nanoClock);
    }
}
