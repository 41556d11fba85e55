package dev.pharos.server.observation.metrics.instrument;

import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;

/**
 * A histogram of values. Thread-safe. A scrape during an observation may see the new count before the new sum; the
 * buckets and the count always agree.
 */
public final class Histogram implements Instrument {
    private static final double SECONDS_PER_NANO = 1e-9;
    private static final double MILLIS_PER_NANO = 1e-6;

    private final Buckets buckets;
    private final LongAdder[] counts;
    private final DoubleAdder sum = new DoubleAdder();

    Histogram(Buckets buckets) {
        this.buckets = buckets;
        this.counts = new LongAdder[buckets.count()];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = new LongAdder();
        }
    }

    /** Records a value in the histogram's unit. */
    public void observe(double value) {
        counts[buckets.indexOf(value)].increment();
        sum.add(value);
    }

    /** Records a duration in a histogram whose unit is seconds. */
    public void observeNanosAsSeconds(long nanos) {
        observe(nanos * SECONDS_PER_NANO);
    }

    /** Records a duration in a histogram whose unit is milliseconds. */
    public void observeNanosAsMillis(long nanos) {
        observe(nanos * MILLIS_PER_NANO);
    }

    public long count() {
        long count = 0;
        for (LongAdder bucket : counts) {
            count += bucket.sum();
        }
        return count;
    }

    public double sum() {
        return sum.sum();
    }

    @Override
    public void write(SampleWriter sampleWriter) {
        long cumulative = 0;
        for (int i = 0; i < counts.length; i++) {
            cumulative += counts[i].sum();
            sampleWriter.bucket(buckets.text(i), cumulative);
        }
        sampleWriter.sumAndCount(sum(), cumulative);
    }
}
