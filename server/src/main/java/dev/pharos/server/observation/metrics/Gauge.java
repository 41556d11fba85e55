package dev.pharos.server.observation.metrics;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A value that goes up and down. It is either changed with {@code set} and {@code add}, or read from a source at each
 * scrape. Thread-safe; the source is called on the scraping thread.
 */
public final class Gauge implements Instrument {
    private final AtomicLong stored = new AtomicLong();
    private volatile LongSupplier source = stored::get;

    Gauge() {}

    public void set(long value) {
        stored.set(value);
    }

    public void add(long amount) {
        stored.addAndGet(amount);
    }

    /** Reads the value from a source from now on. The source must be fast and must not block. */
    public void setSource(LongSupplier newSource) {
        source = newSource;
    }

    public long value() {
        return source.getAsLong();
    }

    @Override
    public void write(SampleWriter sampleWriter) {
        sampleWriter.sample(value());
    }
}
