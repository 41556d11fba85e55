package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.watch.WatchHubOptions.ReadLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The newest events without a gap, limited by their size in bytes. They are kept in spans that all watchers share, and
 * in a tail that is still growing. Old events are evicted by whole spans; the newest batch always stays. Owned by the
 * hub's thread.
 */
final class RecentEvents {
    private final long maxBytes;
    private final ReadLimit spanLimit;

    /** The complete spans by their first revision. */
    private final TreeMap<Long, EventSpan> spans = new TreeMap<>();

    /** The events from {@link #tailFrom} through {@link #newest}. */
    private List<Event> tail = new ArrayList<>();

    private long tailFrom;
    private long tailBytes;

    /** The last part of the tail that was requested, because the next watcher probably needs it too. */
    private @Nullable EventSpan tailSpan;

    private long bytes;
    private long newest;

    RecentEvents(long maxBytes, ReadLimit spanLimit, long newest) {
        this.maxBytes = maxBytes;
        // Small spans keep the eviction from emptying a small buffer.
        this.spanLimit = new ReadLimit(spanLimit.events(), Math.min(spanLimit.bytes(), maxBytes / 4 + 1));
        reset(newest);
    }

    /** Removes all events. The next batch must follow this revision. */
    void reset(long newestRevision) {
        spans.clear();
        bytes = 0;
        newest = newestRevision;
        startTail();
    }

    private void startTail() {
        tail = new ArrayList<>();
        tailFrom = newest + 1;
        tailBytes = 0;
        tailSpan = null;
    }

    long newest() {
        return newest;
    }

    long bytes() {
        return bytes;
    }

    /** Returns whether all events from this revision on are present. */
    boolean hasAllSince(long revision) {
        return revision >= (spans.isEmpty() ? tailFrom : spans.firstKey());
    }

    /** Adds a batch, which must follow the newest revision. */
    void add(ChangeBatch batch) {
        long firstAdded = newest + 1;
        List<Event> events = batch.events();
        for (int start = 0, end; start < events.size(); start = end) {
            long revision = events.get(start).revision();
            end = EventSpan.indexOf(events, revision + 1, 0);
            addRevision(revision, events.subList(start, end));
        }
        newest = batch.revision();
        tailSpan = null;
        evictBefore(firstAdded);
    }

    private void addRevision(long revision, List<Event> events) {
        long addedBytes = events.stream().mapToLong(EventSpan::memoryBytes).sum();
        if (tail.size() + events.size() > spanLimit.events() || tailBytes + addedBytes > spanLimit.bytes()) {
            completeTail();
        }
        tail.addAll(events);
        tailBytes += addedBytes;
        bytes += addedBytes;
        newest = revision;
        if (tail.size() >= spanLimit.events() || tailBytes >= spanLimit.bytes()) {
            completeTail();
        }
    }

    private void completeTail() {
        if (!tail.isEmpty()) {
            spans.put(tailFrom, new EventSpan(tailFrom, newest, tail, tailBytes));
            startTail();
        }
    }

    private void evictBefore(long revision) {
        while (bytes > maxBytes
                && !spans.isEmpty()
                && spans.firstEntry().getValue().through() < revision) {
            bytes -= spans.pollFirstEntry().getValue().bytes();
        }
    }

    /** Returns a span that contains a revision, which must be present. */
    EventSpan spanAt(long revision) {
        if (revision < tailFrom) {
            return spans.floorEntry(revision).getValue();
        }
        if (tailSpan == null || !tailSpan.contains(revision)) {
            List<Event> events = tail.subList(EventSpan.indexOf(tail, revision, 0), tail.size());
            tailSpan = new EventSpan(revision, newest, List.copyOf(events), tailBytes);
        }
        return tailSpan;
    }

    /**
     * Finds the previous pair of an event among the recent events. The result is empty if the pair must be read from
     * the history, which is also the case if the same revision created it.
     */
    Optional<EncodedKeyValue> findPrevious(Event event) {
        SubRevision previous = event.previous();
        long revision = previous.revision();
        if (!hasAllSince(revision) || revision == event.revision()) {
            return Optional.empty();
        }
        List<Event> events = revision < tailFrom ? spanAt(revision).events() : tail;
        int index = EventSpan.indexOf(events, revision, previous.sub());
        return Optional.ofNullable(index < events.size() ? events.get(index) : null)
                .filter(found -> found.revision() == revision && found.sub() == previous.sub())
                .map(Event::kv);
    }
}
