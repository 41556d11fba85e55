package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * Sends progress notifications, periodically and on request. A notification is only sent if no event at or below its
 * revision can follow. Owned by the hub's thread.
 */
final class ProgressNotifier {
    /** The interval is extended by a random part of up to a tenth. */
    private static final int JITTER_SHARE = 10;

    private final EventFeed feed;
    private final RandomGenerator random;
    private final long intervalNanos;

    /** Streams ordered by their next notification. */
    private final TreeSet<WatchStreamState> byDeadline =
            new TreeSet<>(Comparator.<WatchStreamState>comparingLong(stream -> stream.progressDeadline)
                    .thenComparingLong(stream -> stream.serial));

    /** Streams with a progress request that may be answered in this turn or in one of the next. */
    private final Set<WatchStreamState> requested = new LinkedHashSet<>();

    ProgressNotifier(EventFeed feed, RandomGenerator random, Duration interval) {
        this.feed = feed;
        this.random = random;
        this.intervalNanos = interval.toNanos();
    }

    void add(WatchStreamState stream, long nowNanos) {
        stream.progressDeadline = nowNanos + nextInterval();
        byDeadline.add(stream);
    }

    void remove(WatchStreamState stream) {
        byDeadline.remove(stream);
        requested.remove(stream);
    }

    private long nextInterval() {
        return intervalNanos + random.nextLong(intervalNanos / JITTER_SHARE + 1);
    }

    OptionalLong nextDeadline() {
        return byDeadline.isEmpty() ? OptionalLong.empty() : OptionalLong.of(byDeadline.first().progressDeadline);
    }

    void tick(long nowNanos) {
        while (!byDeadline.isEmpty() && byDeadline.first().progressDeadline - nowNanos <= 0) {
            WatchStreamState stream = byDeadline.pollFirst();
            if (stream.withProgress > 0) {
                notify(stream);
            }
            stream.progressDeadline = nowNanos + nextInterval();
            byDeadline.add(stream);
        }
    }

    private void notify(WatchStreamState stream) {
        for (Watcher watcher : stream.watchers.values()) {
            if (watcher.has(WatchFlag.PROGRESS)
                    && !watcher.clearHadEvents()
                    && watcher.isSynced()
                    && watcher.minProgressRevision() <= feed.dispatched()
                    && stream.canSend()) {
                stream.sink.send(WatchMessage.progress(feed.dispatched(), watcher.id));
            }
        }
    }

    /**
     * Requests a notification for the whole stream. The response waits until the hub has dispatched everything that
     * readers could see at the time of the request, and until the stream has received that. Several requests may get a
     * single response.
     */
    void request(WatchStreamState stream) {
        stream.progressRequested = feed.current();
        requested.add(stream);
    }

    /** Call this when the watchers of a stream have become synced, or its connection has become ready. */
    void resume(WatchStreamState stream) {
        // The next change may make a watcher unsynced again before the end of the turn.
        if (stream.progressRequested > 0 && !tryRespond(stream)) {
            requested.add(stream);
        }
    }

    void respondToRequests() {
        if (!requested.isEmpty()) {
            requested.removeIf(this::tryRespond);
        }
    }

    /** Returns false if the stream must be checked again in the next turn, rather than after {@link #resume}. */
    private boolean tryRespond(WatchStreamState stream) {
        if (stream.progressRequested > feed.dispatched()) {
            return false;
        }
        if (stream.progressRequested == 0 || stream.hasUnsynced() || !stream.canSend()) {
            return true;
        }
        // As in etcd, a stream gets no response if it has no watchers, or one that has not started.
        boolean hasStarted = !stream.watchers.isEmpty();
        for (Watcher watcher : stream.watchers.values()) {
            if (watcher.minProgressRevision() > feed.dispatched()) {
                if (!watcher.startsInFuture()) {
                    stream.progressRequested = watcher.minProgressRevision();
                    return false;
                }
                hasStarted = false;
            }
        }
        stream.progressRequested = 0;
        if (hasStarted) {
            stream.sink.send(WatchMessage.progress(feed.dispatched(), WatchMessage.NO_WATCH));
        }
        return true;
    }
}
