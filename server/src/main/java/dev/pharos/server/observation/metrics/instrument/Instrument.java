package dev.pharos.server.observation.metrics.instrument;

import dev.pharos.server.observation.metrics.instrument.MetricRegistry.CallbackMetric;
import dev.pharos.server.observation.metrics.instrument.MetricRegistry.Summary;

/** A metric instrument that can write its current value. */
public sealed interface Instrument permits CallbackMetric, Counter, Gauge, Histogram, Summary {
    /** Writes the samples of the current value. */
    void write(SampleWriter sampleWriter);
}
