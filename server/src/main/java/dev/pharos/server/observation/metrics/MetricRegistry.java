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
 * The registry of one server's metrics, which writes them in the Prometheus text format. Thread-safe. Metrics are
 * registered once, at startup, and can't be removed.
 *
 * <p>Prometheus' own Java library can't be used: it rejects gauges whose names end in {@code _total} and appends that
 * suffix to every counter, but etcd has both. Updating an instrument takes no lock and allocates nothing. Finding a
 * child by its label values does, so callers should look up children once and keep them.
 */
final class MetricRegistry {
    private static final Logger LOG = System.getLogger(MetricRegistry.class.getName());
    private static final Pattern NAME = Pattern.compile("[a-zA-Z_][a-zA-Z0-9_]*");

    private final ConcurrentSkipListMap<String, Family> families = new ConcurrentSkipListMap<>();

    Counter counter(String name, String help) {
        return single(new Heading(name, help, Type.COUNTER), new Counter());
    }

    LabelledMetric<Counter> counters(String name, String help, String... labels) {
        return labelled(new Heading(name, help, Type.COUNTER), new LabelledMetric<>(Counter::new, labels));
    }

    /** Registers counters that something else keeps. Give each child its source. */
    LabelledMetric<Gauge> sourcedCounters(String name, String help, String... labels) {
        return labelled(new Heading(name, help, Type.COUNTER), new LabelledMetric<>(Gauge::new, labels));
    }

    Gauge gauge(String name, String help) {
        return single(new Heading(name, help, Type.GAUGE), new Gauge());
    }

    LabelledMetric<Gauge> gauges(String name, String help, String... labels) {
        return labelled(new Heading(name, help, Type.GAUGE), new LabelledMetric<>(Gauge::new, labels));
    }

    Histogram histogram(String name, String help, Buckets buckets) {
        return single(new Heading(name, help, Type.HISTOGRAM), new Histogram(buckets));
    }

    LabelledMetric<Histogram> histograms(String name, String help, Buckets buckets, String... labels) {
        return labelled(
                new Heading(name, help, Type.HISTOGRAM), new LabelledMetric<>(() -> new Histogram(buckets), labels));
    }

    /** Registers a counter whose value comes from a source. While the source returns nothing, there is no sample. */
    void counterFrom(String name, String help, Supplier<OptionalDouble> source) {
        single(new Heading(name, help, Type.COUNTER), new CallbackMetric(source));
    }

    /** Registers a gauge whose value comes from a source. While the source returns nothing, there is no sample. */
    void gaugeFrom(String name, String help, Supplier<OptionalDouble> source) {
        single(new Heading(name, help, Type.GAUGE), new CallbackMetric(source));
    }

    /** Registers a summary without quantiles, whose values come from sources. */
    void summaryFrom(String name, String help, DoubleSupplier sum, LongSupplier count) {
        single(new Heading(name, help, Type.SUMMARY), new Summary(sum, count));
    }

    /** All metrics in the Prometheus text format 0.0.4, sorted by name. Metrics without samples are left out. */
    String text() {
        StringBuilder out = new StringBuilder(64 * 1024);
        for (Family family : families.values()) {
            family.write(out);
        }
        return out.toString();
    }

    private <T extends Instrument> T single(Heading heading, T instrument) {
        register(heading, () -> Map.of("", instrument));
        return instrument;
    }

    private <T extends Instrument> LabelledMetric<T> labelled(Heading heading, LabelledMetric<T> labelled) {
        register(heading, labelled::children);
        return labelled;
    }

    private void register(Heading heading, Supplier<Map<String, ? extends Instrument>> children) {
        if (!NAME.matcher(heading.name()).matches()) {
            throw new IllegalArgumentException("invalid metric name: " + heading.name());
        }
        if (families.putIfAbsent(heading.name(), new Family(heading, children)) != null) {
            throw new IllegalArgumentException("duplicate metric name: " + heading.name());
        }
    }

    private enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM,
        SUMMARY
    }

    private record Heading(String name, String help, Type type) {
        String text() {
            String escaped = help.replace("\\", "\\\\").replace("\n", "\\n");
            String kind = type.name().toLowerCase(Locale.ROOT);
            return "# HELP " + name + " " + escaped + "\n# TYPE " + name + " " + kind + "\n";
        }
    }

    private record Family(Heading heading, Supplier<Map<String, ? extends Instrument>> children) {
        void write(StringBuilder out) {
            int start = out.length();
            out.append(heading.text());
            int headingEnd = out.length();
            children.get().forEach((labels, instrument) -> write(out, labels, instrument));
            if (out.length() == headingEnd) {
                out.setLength(start);
            }
        }

        private void write(StringBuilder out, String labels, Instrument instrument) {
            int start = out.length();
            try {
                instrument.write(new SampleWriter(out, heading.name(), labels));
            } catch (RuntimeException e) {
                // A failed or closed source must not hide the other metrics.
                out.setLength(start);
                LOG.log(Level.DEBUG, () -> "no value for " + heading.name(), e);
            }
        }
    }

    /** A metric whose value is read from a callback at each scrape. While the value is unknown, it has no sample. */
    static final class CallbackMetric implements Instrument {
        private final Supplier<OptionalDouble> source;

        CallbackMetric(Supplier<OptionalDouble> source) {
            this.source = source;
        }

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

    /** Writes the samples of one instrument with its name and labels. Used by one scrape. */
    static final class SampleWriter {
        private final StringBuilder out;
        private final String name;
        private final String labels;

        /** Creates a writer. The labels have the form {@code a="x",b="y"}, with escaped values. */
        SampleWriter(StringBuilder out, String name, String labels) {
            this.out = out;
            this.name = name;
            this.labels = labels;
        }

        void sample(double value) {
            line("", value);
        }

        /** Writes a value. Beyond 2^53 the last digits are lost, as in every reader of this format. */
        void sample(long value) {
            line("", (double) value);
        }

        void bucket(String bound, long count) {
            out.append(name).append("_bucket{").append(labels);
            if (!labels.isEmpty()) {
                out.append(',');
            }
            out.append("le=\"").append(bound).append("\"} ");
            GoFloatFormat.append(out, (double) count);
            out.append('\n');
        }

        void sumAndCount(double sum, long count) {
            line("_sum", sum);
            line("_count", (double) count);
        }

        private void line(String suffix, double value) {
            out.append(name).append(suffix);
            if (!labels.isEmpty()) {
                out.append('{').append(labels).append('}');
            }
            out.append(' ');
            GoFloatFormat.append(out, value);
            out.append('\n');
        }
    }
}
