package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.watch.RecentEvents.EventSpan;
import dev.pharos.kvstore.watch.WatchMessage.EncodedEvents;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Sends new events to synced watchers, one revision at a time. After a revision that goes to many watchers, the
 * following revisions are batched with it, because a response costs much more than an additional event. Owned by the
 * hub's thread.
 */
final class SyncedDelivery {
    private static final int MIN_RANGES_TO_BATCH = 256;

    private final EventFeed feed;
    private final WatcherRegistry registry;
    private final EventSender sender;
    private final UnsyncedDelivery unsynced;

    private final List<WatchedRange> matched = new ArrayList<>();
    private final Set<WatchStreamState> blocked = new LinkedHashSet<>();

    /** Set while previous pairs are being read. New events wait for that, because the order must be kept. */
    private boolean isReadingPrevious;

    SyncedDelivery(EventFeed feed, WatcherRegistry registry, EventSender sender, UnsyncedDelivery unsynced) {
        this.feed = feed;
        this.registry = registry;
        this.sender = sender;
        this.unsynced = unsynced;
    }

    void run() {
        while (!isReadingPrevious && feed.dispatched() < feed.recent.newest()) {
            if (!feed.recent.hasAllSince(feed.dispatched() + 1)) {
                unsyncAllStreams();
                return;
            }
            EventSpan span = feed.recent.read(feed.dispatched() + 1, feed.limit);

            List<SharedEvent> missing = registry.needsPrevious() ? missingPrevious(span) : List.of();
            if (missing.isEmpty()) {
                dispatch(span);
            } else {
                isReadingPrevious = true;
                feed.readPrevious(missing, ready -> {
                    isReadingPrevious = false;
                    dispatch(span.upTo(ready));
                });
            }
        }
    }

    /** The hub missed some changes: all streams must read them from the history. */
    private void unsyncAllStreams() {
        long missed = feed.dispatched() + 1;
        feed.setDispatched(feed.recent.newest());
        for (WatchStreamState stream : registry.streams) {
            if (stream.synced && stream.mainSize() > 0) {
                stream.markUnsynced(missed);
                unsynced.enqueue(stream);
                registry.updateSlowWatchers(stream);
            }
        }
    }

    private List<SharedEvent> missingPrevious(EventSpan span) {
        List<SharedEvent> missing = new ArrayList<>();
        for (SharedEvent event : span.events()) {
            if (event.needsPrevious() && needsPrevious(event)) {
                missing.add(event);
            }
        }
        return feed.findRecentPrevious(missing);
    }

    private boolean needsPrevious(SharedEvent event) {
        boolean[] wanted = {false};
        registry.index.match(event.key(), range -> wanted[0] |= range.stream.withPrevious > 0);
        return wanted[0];
    }

    private void dispatch(EventSpan span) {
        List<SharedEvent> events = span.events();
        int start = 0;
        while (start < events.size()) {
            long first = events.get(start).revision();
            long last;
            do {
                last = events.get(start).revision();
                while (start < events.size() && events.get(start).revision() == last) {
                    collect(events.get(start++));
                }
            } while (matched.size() >= MIN_RANGES_TO_BATCH && start < events.size());
            send(first, last);
        }
        feed.setDispatched(span.through());
    }

    private void collect(SharedEvent event) {
        registry.index.match(event.key(), range -> {
            WatchStreamState stream = range.stream;
            if (stream.synced && stream.main.cursor <= event.revision() && range.collect(event)) {
                matched.add(range);
            }
        });
    }

    private void send(long first, long last) {
        long compactRevision = feed.history.compactRevision();
        for (WatchedRange range : matched) {
            WatchStreamState stream = range.stream;
            for (Watcher watcher = range.first(); watcher != null; watcher = watcher.next) {
                if (watcher.group == stream.main) {
                    send(watcher, last, compactRevision);
                }
            }
            range.clear();
        }
        matched.clear();
        for (WatchStreamState stream : blocked) {
            stream.main.advanceTo(first);
            stream.splitUndelivered();
            stream.markUnsynced(last + 1);
            registry.updateSlowWatchers(stream);
        }
        blocked.clear();
    }

    private void send(Watcher watcher, long revision, long compactRevision) {
        EncodedEvents events = watcher.range.select(watcher, compactRevision);
        if (events.count() == 0) {
            return;
        }
        WatchStreamState stream = watcher.range.stream;
        boolean lacksPrevious = watcher.range.hasOverflowed(watcher) || watcher.range.lacksPrevious(watcher);
        if (lacksPrevious) {
            // The other watchers continue. This watcher's previous pairs may fit into memory without theirs.
            unsynced.enqueue(stream);
        }
        if (!lacksPrevious && stream.undelivered.isEmpty() && stream.canSend()) {
            sender.send(watcher, revision, events);
        } else {
            stream.undelivered.add(watcher);
            blocked.add(stream);
        }
    }
}
