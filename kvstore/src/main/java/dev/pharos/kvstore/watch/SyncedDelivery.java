package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.watch.EventSender.Selection;
import dev.pharos.kvstore.watch.EventSpan.Slice;
import dev.pharos.wire.internal.Tenant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends new events to synced watchers, one revision at a time. It never waits: a watcher that cannot get its events at
 * once becomes unsynced, and so do the further watchers of a tenant that has used up its work for this turn. Owned by
 * the hub's thread.
 */
final class SyncedDelivery {
    /** What each tenant gets in a turn, before any unsynced watcher is served. */
    static final long TENANT_WORK = 256L * EventSender.RESPONSE_WORK;

    /**
     * If a revision concerns this many watchers, the rest of its span is dispatched together with it. The watchers are
     * then visited once per span, however many revisions a tenant writes.
     */
    private static final int MIN_WATCHERS_TO_BATCH = 256;

    private final EventFeed feed;
    private final WatcherRegistry registry;
    private final EventSender sender;
    private final UnsyncedDelivery unsynced;

    private final List<WatchedRange> matched = new ArrayList<>();

    SyncedDelivery(EventFeed feed, WatcherRegistry registry, EventSender sender, UnsyncedDelivery unsynced) {
        this.feed = feed;
        this.registry = registry;
        this.sender = sender;
        this.unsynced = unsynced;
    }

    void run() {
        Map<Tenant, Long> workByTenant = new HashMap<>();
        while (feed.dispatched() < feed.recent.newest()) {
            long next = feed.dispatched() + 1;
            if (feed.recent.hasAllSince(next)) {
                dispatch(feed.recent.spanAt(next), next, workByTenant);
            } else {
                unsyncAll(next);
            }
        }
        sender.forgetSelection();
    }

    /** The hub missed some changes: all watchers must read them from the history. */
    private void unsyncAll(long missed) {
        feed.setDispatched(feed.recent.newest());
        for (WatchStreamState stream : registry.streams) {
            for (Watcher watcher : stream.watchers.values()) {
                if (watcher.isSynced() && watcher.position() <= feed.dispatched()) {
                    watcher.advanceTo(missed);
                    unsynced.add(watcher);
                }
            }
        }
    }

    private void dispatch(EventSpan span, long revision, Map<Tenant, Long> workByTenant) {
        EventSpan part = span.between(revision, revision);
        if (match(part) >= MIN_WATCHERS_TO_BATCH && revision < span.through()) {
            part = span.between(revision, span.through());
            match(part);
        }
        for (WatchedRange range : matched) {
            Slice slice = null;
            for (Watcher watcher = range.first(); watcher != null; watcher = watcher.next) {
                if (watcher.isSynced() && watcher.position() <= part.through()) {
                    slice = slice == null ? part.sliceOf(range.range()) : slice;
                    send(watcher, slice, workByTenant);
                }
            }
        }
        matched.clear();
        feed.setDispatched(part.through());
    }

    /** Finds the ranges that have events in a span, and returns the number of their watchers. */
    private int match(EventSpan span) {
        matched.clear();
        registry.index.match(span.sortedKeys(), matched::add);
        int watchers = 0;
        for (WatchedRange range : matched) {
            watchers += range.size();
        }
        return watchers;
    }

    private void send(Watcher watcher, Slice slice, Map<Tenant, Long> workByTenant) {
        WatchStreamState stream = watcher.stream;
        watcher.advanceTo(slice.span().from());
        long used = workByTenant.getOrDefault(stream.tenant, 0L);
        if (used + (long) EventSender.ITEM_WORK * slice.size() <= TENANT_WORK && stream.canSend()) {
            long before = sender.work();
            Selection selection = sender.select(watcher, slice);
            sender.send(watcher, selection, selection.through());
            workByTenant.put(stream.tenant, used + sender.work() - before);
        }
        if (watcher.position() <= slice.span().through()) {
            unsynced.add(watcher);
        }
    }
}
