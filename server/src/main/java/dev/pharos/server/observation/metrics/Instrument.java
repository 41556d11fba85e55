package dev.pharos.server.observation.metrics;

import dev.pharos.server.observation.metrics.MetricRegistry.CallbackMetric;
import dev.pharos.server.observation.metrics.MetricRegistry.Summary;

/** A metric instrument that can write its current value. */
sealed interface Instrument permits CallbackMetric, Counter, Gauge, Histogram, Summary {
    /** Writes the samples of the current value. */
    void write(SampleWriter sampleWriter);
}
