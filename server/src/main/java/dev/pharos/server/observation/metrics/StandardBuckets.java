package dev.pharos.server.observation.metrics;

import dev.pharos.server.observation.metrics.Histogram.Buckets;

/** Histogram buckets that several metrics share. */
final class StandardBuckets {
    /** From 1 ms to 8 s: writes and syncs. */
    static final Buckets DISK = Buckets.exponential(0.001, 2, 14);

    /** From 0.1 ms to 52 s: work in memory. */
    static final Buckets MEMORY = Buckets.exponential(0.0001, 2, 20);

    /** From 10 ms to 163 s: scans of the whole store. */
    static final Buckets SCAN = Buckets.exponential(0.01, 2, 15);

    /** From 0.1 s to 51 s: snapshot transfers. */
    static final Buckets TRANSFER = Buckets.exponential(0.1, 2, 10);

    private StandardBuckets() {}
}
