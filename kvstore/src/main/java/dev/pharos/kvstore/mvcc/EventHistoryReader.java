package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.model.EventHistory.Page;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads past events from the history on disk. Thread-safe. */
final class EventHistoryReader {
    private final Backend backend;
    private final RecordLookup lookup;
    private final Supplier<ReadView> views;

    EventHistoryReader(Backend backend, Supplier<ReadView> views) {
        this.backend = backend;
        this.lookup = RecordLookup.in(backend);
        this.views = views;
    }

    Page read(long fromRevision, int maxEvents, long maxBytes) {
        long through = views.get().revision();
        try (BackendCursor rows = backend.scan(ColumnFamily.HISTORY)) {
            // Check after opening the cursor: a compaction removes records only after readers can see it, so the cursor
            // still contains everything that this compact revision allows.
            if (fromRevision < views.get().compactRevision()) {
                throw new RequestRejectedException(EtcdError.COMPACTED);
            }
            return new PageReader(rows, through, maxEvents, maxBytes).read(fromRevision);
        }
    }

    /** Reads whole revisions until a limit is reached. */
    private record PageReader(BackendCursor rows, long through, int maxEvents, long maxBytes) {
        Page read(long fromRevision) {
            EventList events = new EventList();
            long bytes = 0;
            long last = 0;
            boolean onRow = rows.seek(HistoryRow.key(Math.max(0, fromRevision), 0));
            while (onRow) {
                HistoryRow row = HistoryRow.parse(rows.key(), rows.value());
                long revision = row.revision().revision();
                if (revision > through) {
                    break;
                }
                if (revision != last && !events.isEmpty() && (events.size() >= maxEvents || bytes >= maxBytes)) {
                    return new Page(events, last);
                }
                events.add(row);
                bytes += row.pair().length();
                last = revision;
                onRow = rows.next();
            }
            return new Page(events, Math.max(through, fromRevision - 1));
        }
    }

    Optional<EncodedKeyValue> previous(Event event) {
        SubRevision subRevision = event.previous();
        if (!subRevision.isPresent()
                || event.isCreate()
                || event.revision() <= views.get().compactRevision()) {
            return Optional.empty();
        }
        HistoryRow row = lookup.at(subRevision);
        // A revision can change a key twice; the previous pair is the one of an earlier revision.
        while (row != null && row.revision().revision() == event.revision()) {
            row = row.previous().isPresent() ? lookup.at(row.previous()) : null;
        }
        return row != null && row.isPut() ? Optional.of(row.kv()) : Optional.empty();
    }
}
