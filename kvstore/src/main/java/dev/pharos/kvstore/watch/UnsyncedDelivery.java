package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.watch.RecentEvents.EventSpan;
import dev.pharos.kvstore.watch.WatchMessage.EncodedEvents;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Brings unsynced watchers up to date (etcd: syncWatchers). It reads a span of events at a time, alternating between
 * streams, and sends it to all groups whose position is within the span. Owned by the hub's thread.
 */
final class UnsyncedDelivery {
    /** How many groups receive a span together. When many clients reconnect, each of their watchers is a group. */
    private static final int MAX_GROUPS_PER_SPAN = 4096;

    /** Up to this number of watchers, their ranges are tested one by one instead of using the index. */
    private static final int MAX_WATCHERS_WITHOUT_INDEX = 64;

    private static final int MAX_KEPT_READS = 10;

    /** The watcher has missed a revision and must read the current state before watching again. */
    private static final String TOO_MANY_EVENTS =
            "etcdserver: more keys changed in one revision than fit into the memory of the member";

    private final EventFeed feed;
    private final WatcherRegistry registry;
    private final EventSender sender;

    /** Streams that are unsynced or have pending responses, and whose connections were ready when last checked. */
    private final ArrayDeque<WatchStreamState> queue = new ArrayDeque<>();

    private final List<WatchedRange> matched = new ArrayList<>();

    /** The last span read from the history, kept because other groups may need it too. */
    private @Nullable EventSpan lastRead;

    /** Set while the history is being read. */
    private boolean isReading;

    /**
     * Set while freshly read previous pairs are delivered. Watchers that need other pairs fall behind without blocking
     * the rest.
     */
    private boolean hasJustReadPrevious;

    UnsyncedDelivery(EventFeed feed, WatcherRegistry registry, EventSender sender) {
        this.feed = feed;
        this.registry = registry;
        this.sender = sender;
    }

    /** Adds the stream to the queue if it isn't there. */
    void enqueue(WatchStreamState stream) {
        if (!stream.queued && !stream.closed) {
            stream.queued = true;
            queue.addLast(stream);
        }
    }

    /** Serves the streams once. Returns whether there may be more to do immediately. */
    boolean run() {
        for (int remaining = queue.size(); remaining > 0; remaining--) {
            WatchStreamState stream = queue.removeFirst();
            WatcherGroup group = groupToServe(stream);
            if (group == null) {
                stream.queued = false;
                continue;
            }
            queue.addLast(stream);
            if (isCompacted(group)) {
                cancelCompacted(group);
                return true;
            }
            if (serve(group)) {
                return true;
            }
        }
        if (queue.isEmpty()) {
            lastRead = null;
        }
        return false;
    }

    private @Nullable WatcherGroup groupToServe(WatchStreamState stream) {
        if (stream.closed || !stream.sendResponses()) {
            return null;
        }
        stream.mergeGroups(feed.dispatched());
        return stream.nextUnsynced();
    }

    private boolean isCompacted(WatcherGroup group) {
        return group.cursor < feed.history.compactRevision() && !feed.recent.hasAllSince(group.cursor);
    }

    /** Cancels watchers whose revision has been compacted, so that no gap stays unnoticed. */
    private void cancelCompacted(WatcherGroup group) {
        WatchStreamState stream = group.stream;
        long compactRevision = feed.history.compactRevision();
        boolean all = true;
        for (Watcher watcher : stream.membersOf(group)) {
            if (watcher.position() >= compactRevision) {
                continue;
            }
            if (!stream.canSend()) {
                all = false;
                break;
            }
            registry.remove(watcher);
            stream.sink.send(WatchMessage.compacted(watcher.id, compactRevision));
        }
        if (all) {
            group.advanceTo(compactRevision);
            stream.mergeGroups(feed.dispatched());
        }
        registry.updateSlowWatchers(stream);
    }

    private boolean serve(WatcherGroup group) {
        long cursor = group.cursor;
        if (feed.recent.hasAllSince(cursor) && cursor <= feed.recent.newest()) {
            return deliver(feed.recent.read(cursor, feed.limit), group);
        }
        if (lastRead != null && lastRead.contains(cursor)) {
            return deliver(lastRead, group);
        }
        if (!isReading) {
            isReading = true;
            feed.history.read(cursor, feed.limit, result -> onRead(cursor, result));
        }
        return false;
    }

    /** Sends the span to all groups that can use it, including the one that it was read for. */
    private void onRead(long cursor, Optional<EventSpan> result) {
        isReading = false;
        lastRead = result.filter(span -> span.through() >= cursor).orElse(null);
        if (lastRead != null) {
            deliver(lastRead, null);
            if (isLarge(lastRead)) {
                lastRead = null;
            }
        }
    }

    /** Returns whether the span is too large to be kept for other groups. */
    private boolean isLarge(EventSpan span) {
        return span.events().size() > MAX_KEPT_READS * feed.limit.events();
    }

    /** Returns whether any group has advanced. */
    private boolean deliver(EventSpan span, @Nullable WatcherGroup first) {
        Set<WatcherGroup> groups = groupsWithin(span, first);
        if (groups.isEmpty()) {
            return false;
        }
        groups.forEach(group -> group.served = true);
        collect(span, groups);
        boolean ready = hasJustReadPrevious || ensurePrevious(span, groups);
        if (ready) {
            send(Math.max(feed.recent.newest(), span.through()));
        }
        matched.forEach(WatchedRange::clear);
        matched.clear();
        groups.forEach(group -> group.served = false);
        if (ready) {
            advance(groups, span.through() + 1);
        }
        return ready;
    }

    private Set<WatcherGroup> groupsWithin(EventSpan span, @Nullable WatcherGroup first) {
        Set<WatcherGroup> within = new LinkedHashSet<>();
        if (first != null) {
            within.add(first);
        }
        for (WatchStreamState stream : queue) {
            if (within.size() >= MAX_GROUPS_PER_SPAN) {
                break;
            }
            if (stream.closed || !stream.hasUnsynced() || !stream.canSend()) {
                continue;
            }
            for (WatcherGroup group : stream.otherGroups) {
                if (span.contains(group.cursor)) {
                    within.add(group);
                }
            }
            if (!stream.synced && span.contains(stream.main.cursor)) {
                within.add(stream.main);
            }
        }
        return within;
    }

    private void collect(EventSpan span, Set<WatcherGroup> groups) {
        int watchers = 0;
        for (WatcherGroup group : groups) {
            watchers += group.size();
        }
        SharedEvents events = span.events();
        if (watchers > MAX_WATCHERS_WITHOUT_INDEX) {
            for (int i = 0; i < events.size(); i++) {
                int index = i;
                registry.index.match(events.key(i), range -> {
                    if (range.stream.hasUnsynced()) {
                        collect(range, events, index);
                    }
                });
            }
            return;
        }
        Set<WatchedRange> ranges = new LinkedHashSet<>();
        for (WatcherGroup group : groups) {
            group.stream.membersOf(group).forEach(watcher -> ranges.add(watcher.range));
        }
        for (int i = 0; i < events.size(); i++) {
            Bytes key = events.key(i);
            for (WatchedRange range : ranges) {
                if (range.range().contains(key)) {
                    collect(range, events, i);
                }
            }
        }
    }

    private void collect(WatchedRange range, SharedEvents events, int index) {
        boolean first = events.hasRoomFor(index) ? range.collect(events.get(index)) : range.overflow();
        if (first) {
            matched.add(range);
        }
    }

    private boolean ensurePrevious(EventSpan span, Set<WatcherGroup> groups) {
        if (!registry.needsPrevious()) {
            return true;
        }
        List<SharedEvent> missing = new ArrayList<>();
        // If not all pairs fit, the watchers that need the fewest are served first.
        for (WatchedRange range : matched.stream()
                .sorted(Comparator.comparingInt(WatchedRange::collectedCount))
                .toList()) {
            if (range.stream.withPrevious > 0) {
                range.addMissingPrevious(missing);
            }
        }
        long oldest = groups.stream().mapToLong(group -> group.cursor).min().orElseThrow();
        missing.removeIf(event -> event.revision() < oldest);
        List<SharedEvent> remaining = feed.findRecentPrevious(missing);
        if (remaining.isEmpty()) {
            return true;
        }
        if (!isReading) {
            isReading = true;
            feed.readPrevious(remaining, ready -> {
                isReading = false;
                hasJustReadPrevious = true;
                deliver(span.upTo(ready), null);
                hasJustReadPrevious = false;
            });
        }
        return false;
    }

    private void send(long revision) {
        long compactRevision = feed.history.compactRevision();
        for (WatchedRange range : matched) {
            Watcher next;
            for (Watcher watcher = range.first(); watcher != null; watcher = next) {
                next = watcher.next;
                if (watcher.group.served) {
                    send(watcher, revision, compactRevision);
                }
            }
        }
    }

    private void send(Watcher watcher, long revision, long compactRevision) {
        boolean tooMany = watcher.range.hasOverflowed(watcher);
        EncodedEvents events = tooMany ? EncodedEvents.NONE : watcher.range.select(watcher, compactRevision);
        if (!tooMany && events.count() == 0) {
            return;
        }
        WatchStreamState stream = watcher.range.stream;
        if (!stream.undelivered.isEmpty() || !stream.canSend() || watcher.range.lacksPrevious(watcher)) {
            stream.undelivered.add(watcher);
        } else if (tooMany) {
            registry.remove(watcher);
            stream.sink.send(WatchMessage.failed(revision, watcher.id, TOO_MANY_EVENTS));
        } else {
            sender.send(watcher, revision, events);
        }
    }

    /** All groups advance before any of them is merged: a group may only join another one at the same position. */
    private void advance(Set<WatcherGroup> groups, long cursor) {
        for (WatcherGroup group : groups) {
            if (!group.stream.undelivered.isEmpty()) {
                group.stream.splitUndelivered();
            }
        }
        groups.forEach(group -> group.advanceTo(cursor));
        for (WatcherGroup group : groups) {
            group.stream.mergeGroups(feed.dispatched());
            registry.updateSlowWatchers(group.stream);
        }
    }
}
