package dev.pharos.kvstore.watch;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;
import dev.pharos.kvstore.model.Event;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * All events between two revisions, both inclusive. The span sorts them by key once, so that every watcher finds its
 * events by a binary search and needs no list of its own. Not thread-safe.
 */
final class EventSpan {
    /** The approximate memory of an event besides the bytes of its pair. */
    private static final long EVENT_OVERHEAD_BYTES = 240;

    private final long from;
    private final long through;
    private final List<Event> events;
    private final long bytes;

    /** The indexes of the events in the order of their keys; computed on first use. */
    private int @Nullable [] keyOrder;

    /**
     * @param events whole revisions, in order; must not change afterwards
     * @param bytes an estimate of the memory that the span keeps in use
     */
    EventSpan(long from, long through, List<Event> events, long bytes) {
        this.bytes = bytes;
        this.from = from;
        this.through = through;
        this.events = events;
    }

    long from() {
        return from;
    }

    long through() {
        return through;
    }

    List<Event> events() {
        return events;
    }

    long bytes() {
        return bytes;
    }

    boolean contains(long revision) {
        return revision >= from && revision <= through;
    }

    /** Returns the part between two of its revisions, both inclusive. */
    EventSpan between(long first, long last) {
        if (first == from && last == through) {
            return this;
        }
        return new EventSpan(
                first, last, events.subList(indexOf(events, first, 0), indexOf(events, last + 1, 0)), bytes);
    }

    /** Returns the index of the first event at or after a position in the history. */
    static int indexOf(List<Event> events, long revision, int sub) {
        return firstNotMatching(
                events,
                0,
                events.size(),
                event -> event.revision() == revision ? event.sub() < sub : event.revision() < revision);
    }

    /** Returns the index of the first key in a part of a sorted list that is not less than a bound. */
    static int indexOf(List<Bytes> sortedKeys, int start, int end, Bytes bound) {
        return firstNotMatching(sortedKeys, start, end, key -> key.compareTo(bound) < 0);
    }

    private static <T> int firstNotMatching(List<T> sorted, int start, int end, Predicate<T> isBefore) {
        int low = start;
        int high = end;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBefore.test(sorted.get(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the key of each event, in ascending order. */
    List<Bytes> sortedKeys() {
        if (events.size() == 1) {
            return List.of(keyOf(0));
        }
        return Lists.transform(Ints.asList(keyOrder()), this::keyOf);
    }

    private Bytes keyOf(int index) {
        return events.get(index).key();
    }

    /** Does the sorting now, which is otherwise done on first use. */
    void sortByKey() {
        keyOrder = keyOrder();
    }

    private int[] keyOrder() {
        if (keyOrder == null) {
            keyOrder = IntStream.range(0, events.size())
                    .boxed()
                    .sorted(Comparator.comparing(this::keyOf))
                    .mapToInt(Integer::intValue)
                    .toArray();
        }
        return keyOrder;
    }

    /** Returns whether {@link #sliceOf} needs no sorting. */
    boolean isSorted() {
        return keyOrder != null || events.size() <= 1;
    }

    Slice sliceOf(KeyRange range) {
        List<Bytes> keys = sortedKeys();
        int start = indexOf(keys, 0, keys.size(), range.key());
        return new Slice(this, start, firstNotMatching(keys, start, keys.size(), range::contains));
    }

    /** Returns an estimate of the memory that an event needs. */
    static long memoryBytes(Event event) {
        return EVENT_OVERHEAD_BYTES + event.kv().encoded().length();
    }

    /**
     * The events of a span that belong to one key range. Ranges with the same events have equal slices.
     *
     * @param start the first index in the {@linkplain #sortedKeys sorted keys}
     * @param end the index after the last one
     */
    record Slice(EventSpan span, int start, int end) {
        int size() {
            return end - start;
        }

        /** Returns the events in the order of their revisions. */
        List<Event> events() {
            if (size() == span.events.size()) {
                return span.events;
            }
            int[] indexes = size() == 0 ? new int[0] : Arrays.copyOfRange(span.keyOrder(), start, end);
            Arrays.sort(indexes);
            return Lists.transform(Ints.asList(indexes), span.events::get);
        }
    }
}
