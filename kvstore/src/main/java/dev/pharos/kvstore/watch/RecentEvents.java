package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.watch.WatchHubOptions.ReadLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The newest events without a gap, limited by their size in bytes. Old events are evicted by whole revisions; the
 * newest batch always stays. Owned by the hub's thread.
 */
final class RecentEvents {
    private final long maxBytes;

    /** A ring buffer: event {@code i} is at {@code (head + i) & (slots.length - 1)}. */
    private @Nullable SharedEvent[] slots = new SharedEvent[16];

    private int head;
    private int count;
    private long bytes;

    /** All events from this revision through {@link #newest} are present. */
    private long from;

    private long newest;

    RecentEvents(long maxBytes, long newest) {
        this.maxBytes = maxBytes;
        reset(newest);
    }

    /** Removes all events. The next batch must follow this revision. */
    void reset(long newestRevision) {
        slots = new SharedEvent[16];
        head = 0;
        count = 0;
        bytes = 0;
        newest = newestRevision;
        from = newestRevision + 1;
    }

    long newest() {
        return newest;
    }

    long bytes() {
        return bytes;
    }

    int count() {
        return count;
    }

    /** Returns whether all events from this revision on are present. */
    boolean hasAllSince(long revision) {
        return revision >= from;
    }

    /** Adds a batch, which must follow the newest revision. */
    void add(ChangeBatch batch) {
        long addedBytes = 0;
        List<SharedEvent> shared = new ArrayList<>(batch.events().size());
        for (Event event : batch.events()) {
            SharedEvent sharedEvent = new SharedEvent(event);
            shared.add(sharedEvent);
            addedBytes += sharedEvent.memoryBytes();
        }
        while (count > 0 && bytes + addedBytes > maxBytes) {
            evictOldestRevision();
        }
        shared.forEach(this::append);
        bytes += addedBytes;
        newest = batch.revision();
    }

    private void append(SharedEvent event) {
        if (count == slots.length) {
            grow();
        }
        slots[slotOf(count)] = event;
        count++;
    }

    private void evictOldestRevision() {
        long revision = get(0).revision();
        while (count > 0 && get(0).revision() == revision) {
            bytes -= get(0).memoryBytes();
            slots[head] = null;
            head = slotOf(1);
            count--;
        }
        from = revision + 1;
    }

    /** Returns the events from a revision on, in whole revisions, until a limit is reached. */
    EventSpan read(long fromRevision, ReadLimit limit) {
        List<SharedEvent> events = new ArrayList<>();
        long size = 0;
        for (int i = firstIndexFrom(fromRevision, 0); i < count; i++) {
            SharedEvent event = get(i);
            boolean full = events.size() >= limit.events() || size >= limit.bytes();
            if (full && event.revision() != events.get(events.size() - 1).revision()) {
                return new EventSpan(fromRevision, event.revision() - 1, SharedEvents.of(events));
            }
            events.add(event);
            size += event.event().kv().encoded().length();
        }
        return new EventSpan(fromRevision, newest, SharedEvents.of(events));
    }

    /**
     * Finds the previous pair of an event among the recent events and sets it. Returns false if it must be read from
     * the history, which is also the case if the same revision created the previous pair.
     */
    boolean findPrevious(SharedEvent event) {
        SubRevision subRevision = event.event().previous();
        if (!hasAllSince(subRevision.revision()) || subRevision.revision() == event.revision()) {
            return false;
        }
        int i = firstIndexFrom(subRevision.revision(), subRevision.sub());
        if (i == count) {
            return false;
        }
        Event before = get(i).event();
        if (before.revision() != subRevision.revision() || before.sub() != subRevision.sub()) {
            return false;
        }
        setPrevious(event, Optional.of(before.kv()));
        return true;
    }

    /** Sets the previous pair of an event, and updates the memory size if the event is in this buffer. */
    void setPrevious(SharedEvent event, Optional<EncodedKeyValue> previous) {
        change(event, () -> event.setPrevious(previous));
    }

    void forgetPrevious(SharedEvent event) {
        change(event, event::forgetPrevious);
    }

    private void change(SharedEvent event, Runnable change) {
        long before = event.memoryBytes();
        change.run();
        if (contains(event)) {
            bytes += event.memoryBytes() - before;
        }
    }

    long eventsAfter(long revision) {
        return (long) count - firstIndexFrom(revision + 1, 0);
    }

    private boolean contains(SharedEvent event) {
        int i = firstIndexFrom(event.revision(), event.event().sub());
        return i < count && get(i) == event;
    }

    /** Returns the index of the first event at or after a position. */
    private int firstIndexFrom(long revision, int sub) {
        int low = 0;
        int high = count;
        while (low < high) {
            int mid = (low + high) >>> 1;
            Event event = get(mid).event();
            boolean before = event.revision() != revision ? event.revision() < revision : event.sub() < sub;
            if (before) {
                low = mid + 1;
            } else {
                high = mid;
            }
        }
        return low;
    }

    private SharedEvent get(int index) {
        return Objects.requireNonNull(slots[slotOf(index)]);
    }

    private int slotOf(int index) {
        return (head + index) & (slots.length - 1);
    }

    private void grow() {
        @Nullable SharedEvent[] larger = new SharedEvent[slots.length * 2];
        for (int i = 0; i < count; i++) {
            larger[i] = slots[slotOf(i)];
        }
        slots = larger;
        head = 0;
    }

    /**
     * All events between two revisions, both inclusive.
     *
     * @param events whole revisions, in order
     */
    record EventSpan(long from, long through, SharedEvents events) {
        /** Returns whether a group with this cursor can continue with the span. */
        boolean contains(long cursor) {
            return cursor >= from && cursor <= through;
        }

        /** Returns the part of the span up to a revision. */
        EventSpan upTo(long revision) {
            return revision >= through ? this : new EventSpan(from, revision, events.through(revision));
        }
    }
}
