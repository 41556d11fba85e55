package dev.pharos.server.observation.metrics;

import dev.pharos.server.observation.metrics.Histogram.Buckets;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A set of metrics, which it writes in the Prometheus text format. Thread-safe. Metrics are registered once, at
 * startup, and can't be removed. The groups, such as {@link LeaseMetrics}, extend this class and declare each metric as
 * a final field; the registry of {@link ServerMetrics} {@linkplain #include includes} them all.
 *
 * <p>Prometheus' own Java library can't be used: it rejects gauges whose names end in {@code _total} and appends that
 * suffix to every counter, but etcd has both. Updating an instrument takes no lock and allocates nothing. Finding a
 * child by its label values does, so callers should look up children once and keep them.
 */
class MetricRegistry {
    /** From 1 ms to 8 s: writes and syncs. */
    static final Buckets DISK_BUCKETS = Buckets.exponential(0.001, 2, 14);

    /** From 0.1 ms to 52 s: work in memory. */
    static final Buckets MEMORY_BUCKETS = Buckets.exponential(0.0001, 2, 20);

    /** From 10 ms to 163 s: scans of the whole store. */
    static final Buckets SCAN_BUCKETS = Buckets.exponential(0.01, 2, 15);

    /** From 0.1 s to 51 s: snapshot transfers. */
    static final Buckets TRANSFER_BUCKETS = Buckets.exponential(0.1, 2, 10);

    private static final Logger LOG = System.getLogger(MetricRegistry.class.getName());
    private static final Pattern NAME = Pattern.compile("[a-zA-Z_][a-zA-Z0-9_]*");

    private final ConcurrentSkipListMap<String, Family> families = new ConcurrentSkipListMap<>();

    Counter counter(String name, String help) {
        return single(name, help, Type.COUNTER, new Counter());
    }

    LabelledMetric<Counter> counters(String name, String help, String... labels) {
        return labelled(name, help, Type.COUNTER, new LabelledMetric<>(Counter::new, labels));
    }

    /** Registers counters that another component maintains. Give each child its source. */
    LabelledMetric<Gauge> sourcedCounters(String name, String help, String... labels) {
        return labelled(name, help, Type.COUNTER, new LabelledMetric<>(Gauge::new, labels));
    }

    Gauge gauge(String name, String help) {
        return single(name, help, Type.GAUGE, new Gauge());
    }

    LabelledMetric<Gauge> gauges(String name, String help, String... labels) {
        return labelled(name, help, Type.GAUGE, new LabelledMetric<>(Gauge::new, labels));
    }

    Histogram histogram(String name, String help, Buckets buckets) {
        return single(name, help, Type.HISTOGRAM, new Histogram(buckets));
    }

    LabelledMetric<Histogram> histograms(String name, String help, Buckets buckets, String... labels) {
        return labelled(name, help, Type.HISTOGRAM, new LabelledMetric<>(() -> new Histogram(buckets), labels));
    }

    /** Registers a counter whose value comes from a source. While the source returns nothing, there is no sample. */
    void counterFrom(String name, String help, Supplier<OptionalDouble> source) {
        single(name, help, Type.COUNTER, new CallbackMetric(source));
    }

    /** Registers a gauge whose value comes from a source. While the source returns nothing, there is no sample. */
    void gaugeFrom(String name, String help, Supplier<OptionalDouble> source) {
        single(name, help, Type.GAUGE, new CallbackMetric(source));
    }

    /** Registers a summary without quantiles, whose values come from sources. */
    void summaryFrom(String name, String help, DoubleSupplier sum, LongSupplier count) {
        single(name, help, Type.SUMMARY, new Summary(sum, count));
    }

    /** All metrics in the Prometheus text format 0.0.4, sorted by name. Metrics without samples are left out. */
    String text() {
        StringBuilder out = new StringBuilder(64 * 1024);
        for (Family family : families.values()) {
            family.write(out);
        }
        return out.toString();
    }

    /** Adds the metrics that a group has registered so far, and returns the group. */
    <T extends MetricRegistry> T include(T group) {
        MetricRegistry included = group;
        included.families.values().forEach(this::register);
        return group;
    }

    private <T extends Instrument> T single(String name, String help, Type type, T instrument) {
        register(new Family(name, help, type, () -> Map.of("", instrument)));
        return instrument;
    }

    private <T extends Instrument> LabelledMetric<T> labelled(
            String name, String help, Type type, LabelledMetric<T> labelled) {
        register(new Family(name, help, type, labelled::children));
        return labelled;
    }

    private void register(Family family) {
        if (!NAME.matcher(family.name()).matches()) {
            throw new IllegalArgumentException("invalid metric name: " + family.name());
        }
        if (families.putIfAbsent(family.name(), family) != null) {
            throw new IllegalArgumentException("duplicate metric name: " + family.name());
        }
    }

    private enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM,
        SUMMARY
    }

    private record Family(String name, String help, Type type, Supplier<Map<String, ? extends Instrument>> children) {
        private String heading() {
            String escaped = help.replace("\\", "\\\\").replace("\n", "\\n");
            String kind = type.name().toLowerCase(Locale.ROOT);
            return "# HELP " + name + " " + escaped + "\n# TYPE " + name + " " + kind + "\n";
        }

        void write(StringBuilder out) {
            int start = out.length();
            out.append(heading());
            int headingEnd = out.length();
            children.get().forEach((labels, instrument) -> write(out, labels, instrument));
            if (out.length() == headingEnd) {
                out.setLength(start);
            }
        }

        private void write(StringBuilder out, String labels, Instrument instrument) {
            int start = out.length();
            try {
                instrument.write(new SampleWriter(out, name, labels));
            } catch (RuntimeException e) {
                // A failed or closed source must not hide the other metrics.
                out.setLength(start);
                LOG.log(Level.DEBUG, () -> "cannot read the metric " + name, e);
            }
        }
    }

    /** A metric whose value is read from a callback at each scrape. While the value is unknown, it has no sample. */
    record CallbackMetric(Supplier<OptionalDouble> source) implements Instrument {
        @Override
        public void write(SampleWriter sampleWriter) {
            source.get().ifPresent(value -> sampleWriter.sample(value));
        }
    }

    /** A summary without quantiles: a sum and a count that are read from callbacks at each scrape. */
    record Summary(DoubleSupplier sum, LongSupplier count) implements Instrument {
        @Override
        public void write(SampleWriter sampleWriter) {
            sampleWriter.sumAndCount(sum.getAsDouble(), count.getAsLong());
        }
    }
}
