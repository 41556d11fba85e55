package dev.pharos.server.observation.usage;

import dev.pharos.server.observation.usage.UsageTable.Measure;
import java.util.Arrays;
import java.util.Collection;
import java.util.function.ToDoubleFunction;

/** A sum for each {@link Measure}: one row of a {@link UsageTable}. Not thread-safe. */
// Every call adds to several of these, so they are arrays.
@SuppressWarnings("EnumOrdinal")
public final class Usage {
    private static final int MEASURES = Measure.values().length;

    private final long[] sums;

    public Usage() {
        this.sums = new long[MEASURES];
    }

    /** Copies the result of {@link #toArray}. Later versions may only add measures at its end. */
    public Usage(long[] sums) {
        this.sums = Arrays.copyOf(sums, MEASURES);
    }

    public static Usage of(Measure measure, long amount) {
        Usage usage = new Usage();
        usage.set(measure, amount);
        return usage;
    }

    public long get(Measure measure) {
        return sums[measure.ordinal()];
    }

    public void set(Measure measure, long amount) {
        sums[measure.ordinal()] = amount;
    }

    public void add(Measure measure, long amount) {
        sums[measure.ordinal()] += amount;
    }

    void add(Usage other) {
        for (int i = 0; i < MEASURES; i++) {
            sums[i] += other.sums[i];
        }
    }

    public long[] toArray() {
        return sums.clone();
    }

    /** The weight of a row is the sum of its shares of all measures, so the top row of any measure is heavy. */
    public static ToDoubleFunction<Usage> weightAmong(Collection<Usage> rows) {
        double[] totals = new double[MEASURES];
        for (Usage row : rows) {
            for (int i = 0; i < MEASURES; i++) {
                totals[i] += (double) Math.abs(row.sums[i]);
            }
        }
        double[] perUnit = Arrays.stream(totals).map(total -> 1 / (total + 1)).toArray();
        return row -> {
            double weight = 0;
            for (int i = 0; i < MEASURES; i++) {
                weight += (double) Math.abs(row.sums[i]) * perUnit[i];
            }
            return weight;
        };
    }
}
