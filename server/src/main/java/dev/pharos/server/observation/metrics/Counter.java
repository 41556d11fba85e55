package dev.pharos.server.observation.metrics;

import java.util.concurrent.atomic.LongAdder;

/** A counter that only increases. Thread-safe. */
public final class Counter implements Instrument {
    private final LongAdder value = new LongAdder();

    Counter() {}

    public void increment() {
        value.increment();
    }

    /** Adds an amount, which must not be negative. */
    public void add(long amount) {
        value.add(amount);
    }

    public long value() {
        return value.sum();
    }

    @Override
    public void write(SampleWriter sampleWriter) {
        sampleWriter.sample(value());
    }
}
