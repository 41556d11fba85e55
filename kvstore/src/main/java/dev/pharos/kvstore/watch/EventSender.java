package dev.pharos.kvstore.watch;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.watch.EventSpan.Slice;
import dev.pharos.kvstore.watch.WatchMessage.EncodedEvents;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the events of a watcher and sends them, in fragments if the watcher allows it. It keeps only the last
 * encoding, which the following watchers share if they get the same events. Owned by the hub's thread.
 *
 * <p>The sender also measures its <em>work</em>, by which the hub divides its time among tenants. The unit is the time
 * that it takes to send one byte.
 */
final class EventSender {
    /** The work for a response, besides its events. */
    static final int RESPONSE_WORK = 1024;

    /** The work for looking at an event or a watcher. */
    static final int ITEM_WORK = 32;

    /** An upper bound for the size of a response without its events. */
    private static final int MAX_HEADER_BYTES = 64;

    private final EventFeed feed;
    private final WatchHubOptions options;

    private @Nullable WatchedRange lastRange;
    private @Nullable Slice lastSlice;
    private @Nullable Query lastQuery;
    private @Nullable Selection lastSelection;
    private long work;
    private long sentEvents;

    EventSender(EventFeed feed, WatchHubOptions options) {
        this.feed = feed;
        this.options = options;
    }

    /** Everything that a selection depends on. */
    private record Query(Slice slice, long position, int selector, long compactRevision) {}

    /**
     * The next response of a watcher.
     *
     * @param through the last revision that the response covers; before the span's end if a limit or an obstacle stops
     *     it
     * @param lacksPrevious an event of the following revision whose previous pair must be read from the history
     * @param isTooLarge whether the following revision has more events for the watcher than fit into memory
     */
    record Selection(
            EncodedEvents events,
            int count,
            long through,
            @Nullable Event lacksPrevious,
            boolean isTooLarge) {}

    /** Returns the work so far. */
    long work() {
        return work;
    }

    long sentEvents() {
        return sentEvents;
    }

    /** Finds the events of a watcher's range. */
    Slice sliceOf(EventSpan span, Watcher watcher) {
        work += (long) ITEM_WORK * (span.isSorted() ? 1 : span.events().size());
        if (lastSlice == null || lastSlice.span() != span || lastRange != watcher.range) {
            lastSlice = span.sliceOf(watcher.range.range());
            lastRange = watcher.range;
        }
        return lastSlice;
    }

    /** Selects what the watcher gets of a slice, whose span must contain the watcher's position. */
    Selection select(Watcher watcher, Slice slice) {
        Query query = new Query(slice, watcher.position(), watcher.selector(), feed.history.compactRevision());
        if (lastSelection == null || !query.equals(lastQuery)) {
            // Frees the old encoding before the new one is allocated.
            lastSelection = null;
            work += (long) ITEM_WORK * slice.size();
            lastSelection = new Selector(watcher, slice, query.compactRevision()).select();
            lastQuery = query;
        }
        return lastSelection;
    }

    /** Frees the last encoding. Call it also when more previous pairs have become known. */
    void forgetSelection() {
        lastRange = null;
        lastSlice = null;
        lastQuery = null;
        lastSelection = null;
    }

    /**
     * Sends a selection unless it is empty, and moves the watcher behind it.
     *
     * @param revision the revision of the response's header
     */
    void send(Watcher watcher, Selection selection, long revision) {
        watcher.advanceTo(selection.through() + 1);
        if (selection.count() == 0) {
            return;
        }
        WatchSink sink = watcher.stream.sink;
        EncodedEvents events = selection.events();
        if (watcher.has(WatchFlag.FRAGMENT)) {
            List<ByteString> parts = events.parts();
            for (ByteString part : parts.subList(0, parts.size() - 1)) {
                sink.send(WatchMessage.fragment(revision, watcher.id, EncodedEvents.of(List.of(part))));
            }
            events = EncodedEvents.of(parts.subList(parts.size() - 1, parts.size()));
        }
        sink.send(WatchMessage.events(revision, watcher.id, events));
        watcher.markHadEvents();
        sentEvents += selection.count();
        work += RESPONSE_WORK + selection.events().size();
    }

    /** Computes one selection. It measures the events first, so that it allocates only the bytes that it sends. */
    private final class Selector {
        private final Watcher watcher;
        private final List<Event> events;
        private final long lastRevision;
        private final long compactRevision;
        private final int first;

        /** The index behind the revisions that have been accepted, and the size and number of their events. */
        private int end;

        private long bytes;
        private int count;

        Selector(Watcher watcher, Slice slice, long compactRevision) {
            this.watcher = watcher;
            this.events = slice.events();
            this.lastRevision = slice.span().through();
            this.compactRevision = compactRevision;
            this.first = EventSpan.indexOf(events, watcher.position(), 0);
            this.end = first;
        }

        Selection select() {
            while (end < events.size()) {
                long revision = events.get(end).revision();
                if (bytes >= options.readLimit().bytes()) {
                    return selection(revision - 1, null, false);
                }
                int next = EventSpan.indexOf(events, revision + 1, 0);
                long addedBytes = 0;
                int added = 0;
                for (Event event : events.subList(end, next)) {
                    if (!watcher.wants(event)) {
                        continue;
                    }
                    if (needsPrevious(event) && !feed.knowsPrevious(event)) {
                        return selection(revision - 1, event, false);
                    }
                    addedBytes += EncodedEvents.sizeOf(event, previous(event));
                    added++;
                }
                if (addedBytes > options.revisionBytes()) {
                    return selection(revision - 1, null, true);
                }
                end = next;
                bytes += addedBytes;
                count += added;
            }
            return selection(lastRevision, null, false);
        }

        /** A compacted revision has no previous pairs, even if they are still in memory: other members lack them. */
        private boolean needsPrevious(Event event) {
            return watcher.has(WatchFlag.PREVIOUS) && event.revision() > compactRevision;
        }

        private @Nullable EncodedKeyValue previous(Event event) {
            return needsPrevious(event) ? feed.previous(event).orElse(null) : null;
        }

        private Selection selection(long through, @Nullable Event lacksPrevious, boolean isTooLarge) {
            EncodedEvents.Builder encoded =
                    new EncodedEvents.Builder(Math.toIntExact(bytes), options.fragmentBytes() - MAX_HEADER_BYTES);
            for (Event event : events.subList(first, count == 0 ? first : end)) {
                if (watcher.wants(event)) {
                    encoded.add(event, previous(event));
                }
            }
            return new Selection(encoded.build(), count, through, lacksPrevious, isTooLarge);
        }
    }
}
