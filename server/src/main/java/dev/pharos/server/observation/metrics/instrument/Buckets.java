package dev.pharos.server.observation.metrics.instrument;

import java.util.Arrays;

/** The upper bounds of a histogram's buckets, in ascending order. A last bucket without a bound is implied. */
public final class Buckets {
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
    public static Buckets exponential(double start, double factor, int count) {
        double[] bounds = new double[count];
        double bound = start;
        for (int i = 0; i < count; i++) {
            bounds[i] = bound;
            bound *= factor;
        }
        return of(bounds);
    }

    public static Buckets of(double... bounds) {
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
