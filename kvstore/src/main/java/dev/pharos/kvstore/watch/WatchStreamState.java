package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.wire.internal.Tenant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One client's watch stream: its watchers and the pending responses. Owned by the hub's thread. */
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

    /** The unsynced watchers in the order in which they are served. Their positions must not change meanwhile. */
    final NavigableSet<Watcher> unsynced = new TreeSet<>(WatchStreamState::compareTurns);

    /** Responses that wait for the connection; at most as many as there are pending requests. */
    private final ArrayDeque<QueuedResponse> responses = new ArrayDeque<>();

    /** Whether the stream is in a queue of {@link UnsyncedDelivery}. */
    boolean queued;

    /** The event whose previous pair the stream is waiting for; null if it is waiting for events. */
    @Nullable
    Event lacksPrevious;

    boolean closed;
    int withProgress;

    long progressDeadline;

    /** The revision that a progress request waits for; 0 for none. */
    long progressRequested;

    private long nextId;

    /** The round of the last watcher that has left {@link #unsynced}. */
    private long round;

    WatchStreamState(WatchSink sink, WatchStreamOptions options, long serial) {
        this.sink = sink;
        this.options = options;
        this.tenant = options.memory().tenant();
        this.serial = serial;
    }

    /** @param last whether this response completes the request */
    private record QueuedResponse(WatchMessage message, boolean last) {}

    /**
     * Each round serves every unsynced watcher once. Those with similar positions follow each other and share reads. A
     * chain of comparators would double the cost of a large fan-out.
     */
    private static int compareTurns(Watcher one, Watcher other) {
        if (one.round != other.round) {
            return Long.compare(one.round, other.round);
        }
        return one.position() != other.position()
                ? Long.compare(one.position(), other.position())
                : Long.compare(one.id, other.id);
    }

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

    /** Sends the pending responses while the connection is ready. */
    void sendResponses() {
        while (!responses.isEmpty() && sink.isReady()) {
            QueuedResponse queuedResponse = responses.remove();
            sink.send(queuedResponse.message());
            if (queuedResponse.last()) {
                sink.requestDone();
            }
        }
    }

    boolean hasUnsynced() {
        return !unsynced.isEmpty();
    }

    /** Returns the unsynced watcher whose turn it is, or null if all are synced. */
    @Nullable
    Watcher nextUnsynced() {
        return unsynced.isEmpty() ? null : unsynced.first();
    }

    /** Adds a watcher to the next round. */
    void addUnsynced(Watcher watcher) {
        watcher.round = round + 1;
        unsynced.add(watcher);
    }

    void removeUnsynced(Watcher watcher) {
        Watcher first = unsynced.first();
        round = first.round;
        if (first == watcher) {
            unsynced.pollFirst();
        } else {
            unsynced.remove(watcher);
        }
    }

    void clear() {
        closed = true;
        watchers.clear();
        unsynced.clear();
        lacksPrevious = null;
        responses.clear();
    }
}
