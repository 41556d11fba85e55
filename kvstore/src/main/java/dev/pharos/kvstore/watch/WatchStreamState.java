package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.wire.internal.Tenant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One client's watch stream: its watchers, their groups and the pending responses. Owned by the hub's thread. */
final class WatchStreamState {
    final WatchSink sink;
    final WatchStreamOptions options;

    /**
     * The tenant at the time of the first watcher. A lagging member may identify the user only after the stream has
     * opened.
     */
    Tenant tenant;

    final long serial;
    final Map<Long, Watcher> watchers = new HashMap<>();
    final WatcherGroup main;

    /** All groups except the main one; a watcher is in exactly one group. */
    final List<WatcherGroup> otherGroups = new ArrayList<>();

    /** Responses that wait for the connection; at most as many as there are pending requests. */
    private final ArrayDeque<QueuedResponse> responses = new ArrayDeque<>();

    /** Watchers that didn't get their events from the current span because the connection was full. */
    final List<Watcher> undelivered = new ArrayList<>();

    /** Whether the main group has received everything that the hub has dispatched. */
    boolean synced = true;

    /** Whether the stream is in the queue of {@link UnsyncedDelivery}. */
    boolean queued;

    boolean closed;
    int withPrevious;
    int withProgress;

    /** The number of slow watchers at the last {@link WatcherRegistry#updateSlowWatchers}. */
    int countedSlow;

    long progressDeadline;

    /** The revision that a progress request waits for; 0 for none. */
    long progressRequested;

    private long nextId;
    private int turn;

    WatchStreamState(WatchSink sink, WatchStreamOptions options, long serial, long cursor) {
        this.sink = sink;
        this.options = options;
        this.tenant = options.memory().tenant();
        this.serial = serial;
        this.main = new WatcherGroup(this, cursor);
    }

    /** @param last whether this response completes the request */
    private record QueuedResponse(WatchMessage message, boolean last) {}

    /** Returns the next unused watch id. Like in etcd, the counter skips ids in use and never goes back. */
    long nextWatchId() {
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    boolean canSend() {
        return responses.isEmpty() && sink.isReady();
    }

    /** Responds and completes the request. */
    void respond(WatchMessage message) {
        responses.add(new QueuedResponse(message, true));
        sendResponses();
    }

    void respond(WatchMessage message, WatchMessage second) {
        responses.add(new QueuedResponse(message, false));
        responses.add(new QueuedResponse(second, true));
        sendResponses();
    }

    /** Sends the pending responses while the connection is ready. Returns whether more can be sent. */
    boolean sendResponses() {
        while (!responses.isEmpty() && sink.isReady()) {
            QueuedResponse queuedResponse = responses.remove();
            sink.send(queuedResponse.message());
            if (queuedResponse.last()) {
                sink.requestDone();
            }
        }
        return canSend();
    }

    boolean hasUnsynced() {
        return !otherGroups.isEmpty() || !synced;
    }

    /** Returns the lowest revision at which a watcher can join the main group without missing events. */
    long mainPosition(long dispatched) {
        return synced ? Math.max(main.cursor, dispatched + 1) : main.cursor;
    }

    int mainSize() {
        int size = watchers.size();
        for (WatcherGroup other : otherGroups) {
            size -= other.members.size();
        }
        return size;
    }

    int slowWatchers() {
        return synced ? watchers.size() - mainSize() : watchers.size();
    }

    /** Returns the next unsynced group in turn, or null if all are synced. */
    @Nullable
    WatcherGroup nextUnsynced() {
        int size = otherGroups.size() + (synced ? 0 : 1);
        if (size == 0) {
            return null;
        }
        int chosen = Math.floorMod(turn++, size);
        return chosen < otherGroups.size() ? otherGroups.get(chosen) : main;
    }

    void markUnsynced(long cursor) {
        synced = false;
        main.advanceTo(cursor);
    }

    /** Moves the watchers that didn't get their events into a group of their own. */
    void splitUndelivered() {
        long cursor = Long.MAX_VALUE;
        for (Watcher watcher : undelivered) {
            cursor = Math.min(cursor, watcher.position());
        }
        WatcherGroup group = new WatcherGroup(this, cursor);
        for (Watcher watcher : undelivered) {
            WatcherGroup previous = watcher.group;
            watcher.moveTo(group);
            previous.members.remove(watcher);
            group.members.add(watcher);
        }
        otherGroups.add(group);
        undelivered.clear();
    }

    /** Marks the main group as synced if it is, and merges groups that are at the same position. */
    void mergeGroups(long dispatched) {
        if (!synced && (main.cursor > dispatched || mainSize() == 0)) {
            synced = true;
        }
        if (otherGroups.isEmpty()) {
            return;
        }
        long mainPosition = mainPosition(dispatched);
        Map<Long, WatcherGroup> byCursor = new HashMap<>();
        List<WatcherGroup> remaining = new ArrayList<>();
        for (WatcherGroup group : otherGroups) {
            if (group.cursor >= mainPosition) {
                merge(group, main);
            } else if (!group.members.isEmpty()) {
                WatcherGroup existing = byCursor.putIfAbsent(group.cursor, group);
                if (existing == null) {
                    remaining.add(group);
                } else {
                    merge(group, existing);
                }
            }
        }
        otherGroups.clear();
        otherGroups.addAll(remaining);
    }

    private static void merge(WatcherGroup group, WatcherGroup other) {
        for (Watcher watcher : group.members) {
            watcher.moveTo(other);
            if (!other.isMain()) {
                other.members.add(watcher);
            }
        }
    }

    /** Returns the watchers of a group in a new list. */
    List<Watcher> membersOf(WatcherGroup group) {
        if (!group.isMain()) {
            return new ArrayList<>(group.members);
        }
        List<Watcher> members = new ArrayList<>();
        for (Watcher watcher : watchers.values()) {
            if (watcher.group == main) {
                members.add(watcher);
            }
        }
        return members;
    }

    void clear() {
        closed = true;
        watchers.clear();
        otherGroups.clear();
        responses.clear();
    }
}
