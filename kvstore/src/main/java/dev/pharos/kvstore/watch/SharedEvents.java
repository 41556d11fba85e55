package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.model.Event;
import dev.pharos.wire.value.Bytes;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * The events of a span. An event that was read from the history only becomes a {@link SharedEvent} when a watcher needs
 * it, because a revision can contain more events than fit in memory. Owned by the hub's thread.
 */
final class SharedEvents extends AbstractList<SharedEvent> implements RandomAccess {
    private final List<Event> events;
    private final @Nullable SharedEvent[] shared;
    private final long maxBytes;
    private long bytes;

    private SharedEvents(List<Event> events, @Nullable SharedEvent[] shared, long maxBytes) {
        this.events = events;
        this.shared = shared;
        this.maxBytes = maxBytes;
    }

    static SharedEvents of(List<SharedEvent> events) {
        return new SharedEvents(List.of(), events.toArray(new SharedEvent[0]), Long.MAX_VALUE);
    }

    /** @param maxBytes the limit for the memory of all shared events; no further ones are created above it */
    static SharedEvents ofHistory(List<Event> events, long maxBytes) {
        return new SharedEvents(events, new SharedEvent[events.size()], maxBytes);
    }

    /** Returns the events up to a revision. */
    SharedEvents through(long revision) {
        int count = 0;
        while (count < size()
                && (shared[count] == null
                                ? events.get(count).revision()
                                : get(count).revision())
                        <= revision) {
            count++;
        }
        return new SharedEvents(events, Arrays.copyOf(shared, count), maxBytes - bytes);
    }

    /** Returns the key of an event without creating the shared event. */
    Bytes key(int index) {
        SharedEvent event = shared[index];
        return event == null ? events.get(index).key() : event.key();
    }

    /** Returns whether the shared event exists or can still be created. */
    boolean hasRoomFor(int index) {
        return shared[index] != null || bytes < maxBytes;
    }

    @Override
    public SharedEvent get(int index) {
        SharedEvent event = shared[index];
        if (event == null) {
            event = new SharedEvent(events.get(index));
            shared[index] = event;
            bytes += event.memoryBytes();
        }
        return event;
    }

    @Override
    public int size() {
        return shared.length;
    }
}
