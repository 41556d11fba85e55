package dev.pharos.runtime.process;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import dev.pharos.runtime.budget.HeapBudget;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The metrics of a tool, kept in Dropwizard Metrics and written in the Prometheus text format. Dropwizard supports
 * neither labels nor help lines, so a label is part of the name in its registry, and the help is kept here.
 * Thread-safe.
 */
public final class ToolMetrics {
    private final MetricRegistry registry = new MetricRegistry();
    private final Map<String, String> helpByName = new ConcurrentSkipListMap<>();
    private final Map<String, Supplier<List<Sample>>> samplesByName = new ConcurrentHashMap<>();
    private final String prefix;

    /** The value of a gauge for some labels. */
    public record Sample(Map<String, String> labels, double value) {
        private String labelText() {
            return new TreeMap<>(labels)
                    .entrySet().stream()
                            .map(label -> label.getKey() + "=\""
                                    + label.getValue()
                                            .replaceAll("[\\\\\"]", "\\\\$0")
                                            .replace("\n", "\\n") + "\"")
                            .collect(Collectors.joining(",", "{", "}"));
        }
    }

    /**
     * Creates an empty set of metrics.
     *
     * @param prefix the prefix of all metric names
     */
    public ToolMetrics(String prefix) {
        this.prefix = prefix;
    }

    /** Declares counters with one label. The result gives the counter for a value, which must need no escaping. */
    public Function<String, Counter> counters(String name, String help, String label) {
        helpByName.put(prefix + name, help);
        return value -> registry.counter(prefix + name + "{" + label + "=\"" + value + "\"}");
    }

    /**
     * Declares a metric whose value is kept elsewhere. It is a counter if its name ends with {@code _total}.
     *
     * @param source is called by {@link #text}; NaN means that there is no value yet
     */
    public ToolMetrics add(String name, String help, DoubleSupplier source) {
        helpByName.put(prefix + name, help);
        registry.<Gauge<Double>>register(prefix + name, source::getAsDouble);
        return this;
    }

    /** Declares a gauge whose set of labels changes over time. The source is called by {@link #text}. */
    public void addSamples(String name, String help, Supplier<List<Sample>> source) {
        helpByName.put(prefix + name, help);
        samplesByName.put(prefix + name, source);
    }

    /** Declares the gauges of a memory plan. */
    public void addMemory(HeapBudget heap) {
        addSamples(
                "memory_bytes",
                "Heap memory used by each part of the memory plan, in bytes.",
                () -> heap.parts().stream()
                        .map(part -> new Sample(Map.of("part", part.name()), (double)
                                part.usedBytes().getAsLong()))
                        .toList());
        addSamples(
                "memory_limit_bytes",
                "Heap memory limit of each part of the memory plan, in bytes.",
                () -> heap.parts().stream()
                        .map(part -> new Sample(Map.of("part", part.name()), (double) part.limitBytes()))
                        .toList());
    }

    /** Declares the gauge that names the services whose records did not all fit into memory. */
    public void addTruncatedServices(Supplier<List<String>> services) {
        addSamples(
                "service_truncated",
                "1 for a service whose records exceed its share of the memory.",
                () -> services.get().stream()
                        .map(service -> new Sample(Map.of("service", service), 1))
                        .toList());
    }

    /** Returns all metrics in the text format 0.0.4. */
    public String text() {
        Map<String, Double> samples = new TreeMap<>();
        registry.getCounters().forEach((name, counter) -> samples.put(name, (double) counter.getCount()));
        registry.getGauges().forEach((name, gauge) -> samples.put(name, (Double) gauge.getValue()));
        samplesByName.forEach((name, source) ->
                source.get().forEach(one -> samples.put(name + one.labelText(), one.value())));
        StringBuilder text = new StringBuilder();
        helpByName.forEach((name, help) -> {
            text.append("# HELP %s %s\n# TYPE %1$s %s\n"
                    .formatted(name, help, name.endsWith("_total") ? "counter" : "gauge"));
            samples.forEach((sample, value) -> {
                if ((sample.equals(name) || sample.startsWith(name + "{")) && !value.isNaN()) {
                    text.append(sample).append(' ').append(format(value)).append('\n');
                }
            });
        });
        return text.toString();
    }

    private static String format(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "+Inf" : "-Inf";
        }
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }
}
