package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.wire.value.Bytes;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;

/**
 * A list of events that stays compact for very large revisions. The first events are kept as objects. Further ones are
 * mostly kept as encoded rows, which need a fourth of the memory, and are decoded on each access.
 */
final class EventList extends AbstractList<Event> implements RandomAccess {
    static final int MAX_OBJECTS = 10_000;

    private final List<Event> events = new ArrayList<>();
    private final List<byte[]> rows = new ArrayList<>();

    /**
     * Adds an event.
     *
     * @param pair as it is stored in the history
     */
    void add(Event event, Bytes pair) {
        if (events.size() < MAX_OBJECTS) {
            events.add(event);
        } else {
            SubRevision revision = new SubRevision(event.revision(), event.sub());
            rows.add(new HistoryRow(event.kind(), revision, event.previous(), pair).encode());
        }
    }

    void add(HistoryRow row) {
        if (events.size() < MAX_OBJECTS) {
            events.add(row.toEvent());
        } else {
            rows.add(row.encode());
        }
    }

    @Override
    public Event get(int index) {
        return index < events.size()
                ? events.get(index)
                : HistoryRow.decode(rows.get(index - events.size())).toEvent();
    }

    @Override
    public int size() {
        return events.size() + rows.size();
    }
}
