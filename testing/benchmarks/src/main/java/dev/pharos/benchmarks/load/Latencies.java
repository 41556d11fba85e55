package dev.pharos.benchmarks.load;

import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/** A histogram of durations in nanoseconds, accurate to 1 %. Thread-safe. */
public final class Latencies {
    private final Histogram histogram = new SynchronizedHistogram(2);

    public void record(long nanos) {
        histogram.recordValue(Math.max(0, nanos));
    }

    public void addAll(Latencies other) {
        histogram.add(other.histogram);
    }

    public long count() {
        return histogram.getTotalCount();
    }

    /** The longest duration, or zero if nothing was recorded. */
    public long max() {
        return histogram.getMaxValue();
    }

    /** A percentile: {@code share} is 0.99 for p99. */
    public long percentile(double share) {
        return histogram.getValueAtPercentile(share * 100);
    }

    /** The number of durations longer than this. */
    public long over(long nanos) {
        return count() - histogram.getCountBetweenValues(0, nanos);
    }
}
