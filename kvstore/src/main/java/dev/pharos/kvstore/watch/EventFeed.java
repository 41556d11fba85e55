package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.watch.WatchHubOptions.ReadLimit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The recent events, the history behind them, and the revision up to which synced streams have been served. Owned by
 * the hub's thread.
 */
final class EventFeed {
    final RecentEvents recent;
    final AsyncHistoryReader history;
    final ReadLimit limit;

    /** All synced streams have received the events up to this revision. */
    private long dispatched;

    EventFeed(RecentEvents recent, AsyncHistoryReader history, ReadLimit limit) {
        this.recent = recent;
        this.history = history;
        this.limit = limit;
        this.dispatched = recent.newest();
    }

    long dispatched() {
        return dispatched;
    }

    void setDispatched(long revision) {
        dispatched = revision;
    }

    /** Returns the revision that readers see, which may be ahead of what the hub has received. */
    long current() {
        return Math.max(history.revision(), dispatched);
    }

    /**
     * Sets the previous pairs that the recent events contain, and returns the events whose previous pair must be read
     * from the history.
     */
    List<SharedEvent> findRecentPrevious(List<SharedEvent> events) {
        List<SharedEvent> remaining = new ArrayList<>();
        for (SharedEvent event : events) {
            if (event.needsPrevious() && !recent.findPrevious(event)) {
                remaining.add(event);
            }
        }
        return remaining;
    }

    /**
     * Reads previous pairs, for as many revisions as there is memory for. If the first revision does not fit, its
     * remaining pairs are marked as too large. Large pairs are only kept while the callback runs.
     *
     * @param then gets the revision up to which the events are ready; must not start another read
     */
    void readPrevious(List<SharedEvent> unordered, LongConsumer then) {
        List<SharedEvent> events = unordered.stream()
                .distinct()
                .sorted(Comparator.comparingLong(SharedEvent::revision))
                .toList();
        history.previous(events, pairs -> {
            long bytes = 0;
            for (int i = 0; i < pairs.size(); i++) {
                recent.setPrevious(events.get(i), pairs.get(i));
                bytes += pairs.get(i).map(pair -> pair.encoded().length()).orElse(0);
            }
            long first = events.get(0).revision();
            List<SharedEvent> unread = events.subList(pairs.size(), events.size());
            unread.stream().filter(event -> event.revision() == first).forEach(SharedEvent::rejectPrevious);
            then.accept(
                    unread.isEmpty()
                            ? Long.MAX_VALUE
                            : Math.max(first, unread.get(0).revision() - 1));
            if (bytes > limit.bytes() || !unread.isEmpty()) {
                events.forEach(recent::forgetPrevious);
            }
        });
    }
}
