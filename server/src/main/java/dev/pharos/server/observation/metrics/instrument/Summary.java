package dev.pharos.server.observation.metrics.instrument;

import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/** A summary without quantiles: a sum and a count that are read from callbacks at each scrape. */
record Summary(DoubleSupplier sum, LongSupplier count) implements Instrument {
    @Override
    public void write(SampleWriter sampleWriter) {
        sampleWriter.sumAndCount(sum.getAsDouble(), count.getAsLong());
    }
}
