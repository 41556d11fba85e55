package dev.pharos.server.observation.metrics.instrument;

import java.util.OptionalDouble;
import java.util.function.Supplier;

/** A metric whose value is read from a callback at each scrape. While the value is unknown, it has no sample. */
final class CallbackMetric implements Instrument {
    private final Supplier<OptionalDouble> source;

    CallbackMetric(Supplier<OptionalDouble> source) {
        this.source = source;
    }

    @Override
    public void write(SampleWriter sampleWriter) {
        source.get().ifPresent(value -> sampleWriter.sample(value));
    }
}
