package dev.pharos.server.observation.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A metric with labels: one instrument, called child, for each combination of label values. Thread-safe; callers that
 * count often should keep the child.
 *
 * <p>Some label values come from clients and peers, so the number of children is limited. Beyond the limit, new
 * combinations share one child whose label values are all {@code other}.
 */
public final class LabelledMetric<T extends Instrument> {
    /** All methods of the API times all status codes are about a thousand. */
    static final int MAX_CHILDREN = 4000;

    private static final String OVERFLOW = "other";

    private final List<String> names;
    private final int[] nameOrder;
    private final Supplier<T> factory;

    /**
     * Sorted by label text, the order in which they are written. Children are added only while holding the lock on this
     * object.
     */
    private volatile ConcurrentSkipListMap<String, T> children = new ConcurrentSkipListMap<>();

    LabelledMetric(Supplier<T> factory, String... names) {
        this.names = List.of(names);
        this.factory = factory;
        this.nameOrder = IntStream.range(0, names.length)
                .boxed()
                .sorted((a, b) -> names[a].compareTo(names[b]))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    /** Returns the child with these values, in the order of the label names, and creates it if necessary. */
    public T with(String... values) {
        String key = text(values);
        T child = children.get(key);
        return child == null ? add(key) : child;
    }

    /** Replaces all children by those that the caller creates. A scrape sees either the old or the new ones. */
    public void replaceAll(Consumer<LabelledMetric<T>> creating) {
        LabelledMetric<T> next = new LabelledMetric<>(factory, names.toArray(String[]::new));
        creating.accept(next);
        children = next.children;
    }

    private synchronized T add(String key) {
        String childKey = children.size() < MAX_CHILDREN ? key : text(overflowValues());
        return children.computeIfAbsent(childKey, ignored -> factory.get());
    }

    private String[] overflowValues() {
        String[] values = new String[names.size()];
        Arrays.fill(values, OVERFLOW);
        return values;
    }

    private String text(String... values) {
        if (values.length != names.size()) {
            throw new IllegalArgumentException("values " + Arrays.toString(values) + " do not match labels " + names);
        }
        return Arrays.stream(nameOrder)
                .mapToObj(i -> names.get(i) + "=\"" + escape(values[i]) + "\"")
                .collect(Collectors.joining(","));
    }

    private static String escape(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    /** The children by label text. */
    Map<String, T> children() {
        return children;
    }
}
