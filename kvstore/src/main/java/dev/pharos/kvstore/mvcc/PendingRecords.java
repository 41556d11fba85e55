package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.record.EventList;
import dev.pharos.kvstore.mvcc.record.HistoryRow;
import dev.pharos.wire.value.Bytes;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records that aren't published yet, on top of the published ones. Owned by the apply thread.
 *
 * <p>Revisions are consecutive, so a record's position can be computed from its revision.
 */
final class PendingRecords implements RecordLookup {
    private final RecordLookup published;
    private long publishedRevision;
    private EventList events = new EventList();

    /** The index of the first event of each pending revision. */
    private int[] starts = new int[64];

    private int revisions;

    PendingRecords(RecordLookup published, long publishedRevision) {
        this.published = published;
        this.publishedRevision = publishedRevision;
    }

    /** @param pair as it is stored in the history */
    void add(Event event, Bytes pair) {
        if (event.sub() == 0) {
            if (revisions == starts.length) {
                starts = Arrays.copyOf(starts, 2 * starts.length);
            }
            starts[revisions++] = events.size();
        }
        events.add(event, pair);
    }

    @Override
    public @Nullable HistoryRow at(SubRevision subRevision) {
        if (subRevision.revision() <= publishedRevision) {
            return published.at(subRevision);
        }
        Event event = events.get(starts[(int) (subRevision.revision() - publishedRevision) - 1] + subRevision.sub());
        return new HistoryRow(
                event.kind(), subRevision, event.previous(), event.kv().encoded());
    }

    List<Event> publish(long revision) {
        List<Event> all = events;
        events = new EventList();
        revisions = 0;
        publishedRevision = revision;
        return all;
    }
}
