package dev.pharos.kvstore.watch;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.watch.IntervalTree.RangeItem;
import dev.pharos.kvstore.watch.WatchMessage.EncodedEvents;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A key range that one stream watches, with all its watchers of exactly this range. While a span is being delivered,
 * the matching events are collected here, and each watcher selects those that it needs. Owned by the hub's thread.
 */
final class WatchedRange implements RangeItem {
    final WatchStreamState stream;
    private final KeyRange range;
    private @Nullable Watcher first;
    private @Nullable Watcher last;

    /**
     * Only set while a span is being delivered. A single event is stored without a list, because that is the most
     * frequent case.
     */
    private @Nullable SharedEvent single;

    private @Nullable CollectedEvents collected;

    /** Set while a span is being delivered if its events need too much memory. */
    private boolean overflowed;

    /** The newest collected event of each kind that is without its previous pair; computed on first use. */
    private @Nullable List<SharedEvent> gaps;

    WatchedRange(WatchStreamState stream, KeyRange range) {
        this.stream = stream;
        this.range = range;
    }

    /** Several collected events, and the result of the last selection. */
    private static final class CollectedEvents {
        final List<SharedEvent> events = new ArrayList<>();
        int selector = -1;
        long position;
        EncodedEvents selected = EncodedEvents.NONE;
    }

    @Override
    public KeyRange range() {
        return range;
    }

    @Nullable
    Watcher first() {
        return first;
    }

    void add(Watcher watcher) {
        Watcher previousLast = last;
        watcher.previous = previousLast;
        if (previousLast == null) {
            first = watcher;
        } else {
            previousLast.next = watcher;
        }
        last = watcher;
    }

    void remove(Watcher watcher) {
        if (watcher.previous == null) {
            first = watcher.next;
        } else {
            watcher.previous.next = watcher.next;
        }
        if (watcher.next == null) {
            last = watcher.previous;
        } else {
            watcher.next.previous = watcher.previous;
        }
    }

    /** Adds an event. Returns whether it is the first one. */
    boolean collect(SharedEvent event) {
        if (overflowed) {
            return false;
        }
        if (single == null) {
            single = event;
            return true;
        }
        if (collected == null) {
            collected = new CollectedEvents();
            collected.events.add(single);
        }
        collected.events.add(event);
        return false;
    }

    /**
     * Drops the events because there is no memory for one of them; the watchers get none. Returns whether it is the
     * first event.
     */
    boolean overflow() {
        boolean first = !overflowed && single == null;
        clear();
        overflowed = true;
        return first;
    }

    int collectedCount() {
        return collected == null ? 1 : collected.events.size();
    }

    /** Whether there is no memory for what the watcher would get. */
    boolean hasOverflowed(Watcher watcher) {
        return overflowed || needs(watcher, SharedEvent::isPreviousTooLarge);
    }

    /** Whether the watcher was added after the previous pairs were read, and needs further ones. */
    boolean lacksPrevious(Watcher watcher) {
        return needs(watcher, SharedEvent::needsPrevious);
    }

    private boolean needs(Watcher watcher, Predicate<SharedEvent> isGap) {
        if (single == null || !watcher.has(WatchFlag.PREVIOUS)) {
            return false;
        }
        if (gaps == null) {
            gaps = newestGaps(collected == null ? List.of(single) : collected.events);
        }
        for (SharedEvent event : gaps) {
            if (isGap.test(event) && event.revision() >= watcher.position() && watcher.wants(event)) {
                return true;
            }
        }
        return false;
    }

    /** Returns at most four events, so that the work for a watcher doesn't grow with the events. */
    private static List<SharedEvent> newestGaps(List<SharedEvent> events) {
        List<SharedEvent> newest = new ArrayList<>();
        for (SharedEvent event : events) {
            if (event.needsPrevious() || event.isPreviousTooLarge()) {
                newest.removeIf(
                        older -> older.isPut() == event.isPut() && older.needsPrevious() == event.needsPrevious());
                newest.add(event);
            }
        }
        return newest;
    }

    void clear() {
        single = null;
        collected = null;
        overflowed = false;
        gaps = null;
    }

    /** Adds the collected events whose previous pairs haven't been looked up yet. */
    void addMissingPrevious(List<SharedEvent> lacking) {
        if (collected != null) {
            for (SharedEvent event : collected.events) {
                if (event.needsPrevious()) {
                    lacking.add(event);
                }
            }
        } else if (single != null && single.needsPrevious()) {
            lacking.add(single);
        }
    }

    /**
     * Returns the events that the watcher gets; may be empty.
     *
     * @param compactRevision the same for all watchers until the next {@link #clear}
     */
    EncodedEvents select(Watcher watcher, long compactRevision) {
        if (collected != null) {
            return select(collected, watcher, compactRevision);
        }
        if (single == null || single.revision() < watcher.position() || !watcher.wants(single)) {
            return EncodedEvents.NONE;
        }
        return watcher.has(WatchFlag.PREVIOUS) ? single.encodedWithPrevious(compactRevision) : single.encoded();
    }

    private static EncodedEvents select(CollectedEvents collected, Watcher watcher, long compactRevision) {
        long position = Math.max(watcher.position(), collected.events.get(0).revision());
        if (collected.selector == watcher.selector() && collected.position == position) {
            return collected.selected;
        }
        List<ByteString> chosen = new ArrayList<>(collected.events.size());
        boolean previous = watcher.has(WatchFlag.PREVIOUS);
        for (SharedEvent event : collected.events) {
            if (event.revision() >= position && watcher.wants(event)) {
                EncodedEvents encoded = previous ? event.encodedWithPrevious(compactRevision) : event.encoded();
                chosen.add(encoded.elements().get(0));
            }
        }
        collected.selector = watcher.selector();
        collected.position = position;
        collected.selected = chosen.isEmpty() ? EncodedEvents.NONE : EncodedEvents.of(chosen);
        return collected.selected;
    }
}
