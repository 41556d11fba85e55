package dev.pharos.server.observation.metrics;

import java.util.Arrays;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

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
        this.counts = Stream.generate(LongAdder::new).limit(buckets.count()).toArray(LongAdder[]::new);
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
        return Arrays.stream(counts).mapToLong(LongAdder::sum).sum();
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

    /** The upper bounds of a histogram's buckets, in ascending order. A last bucket without a bound is implied. */
    static final class Buckets {
        private final double[] bounds;
        private final String[] texts;

        private Buckets(double[] bounds) {
            this.bounds = bounds;
            this.texts = new String[bounds.length + 1];
            for (int i = 0; i < bounds.length; i++) {
                texts[i] = GoFloatFormat.text(bounds[i]);
            }
            texts[bounds.length] = "+Inf";
        }

        /** Creates the bounds {@code start}, {@code start * factor} and so on. */
        static Buckets exponential(double start, double factor, int count) {
            double[] bounds = new double[count];
            double bound = start;
            for (int i = 0; i < count; i++) {
                bounds[i] = bound;
                bound *= factor;
            }
            return of(bounds);
        }

        static Buckets of(double... bounds) {
            for (int i = 1; i < bounds.length; i++) {
                if (!(bounds[i - 1] < bounds[i])) {
                    throw new IllegalArgumentException("bounds are not in ascending order: " + Arrays.toString(bounds));
                }
            }
            return new Buckets(bounds.clone());
        }

        /** The number of buckets, including the one without a bound. */
        int count() {
            return texts.length;
        }

        /** The index of the value's bucket. Most values are small, so a linear scan is faster than a binary search. */
        int indexOf(double value) {
            double[] all = bounds;
            for (int i = 0; i < all.length; i++) {
                if (value <= all[i]) {
                    return i;
                }
            }
            return all.length;
        }

        String text(int index) {
            return texts[index];
        }
    }
}
