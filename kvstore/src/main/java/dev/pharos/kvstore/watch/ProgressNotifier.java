package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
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

    /** Streams with an unanswered progress request. */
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
                    && watcher.group == stream.main
                    && mainIsCurrent(stream)
                    && watcher.minProgressRevision() <= feed.dispatched()
                    && stream.canSend()) {
                stream.sink.send(WatchMessage.progress(feed.dispatched(), watcher.id));
            }
        }
    }

    private boolean mainIsCurrent(WatchStreamState stream) {
        return stream.synced && stream.main.cursor <= feed.dispatched() + 1;
    }

    /**
     * Requests a notification for the whole stream. The response waits until the hub has dispatched everything that
     * readers could see at the time of the request, and until the connection is ready. Several requests may get a
     * single response.
     */
    void request(WatchStreamState stream) {
        stream.progressRequested = feed.current();
        requested.add(stream);
    }

    void respondToRequests() {
        if (requested.isEmpty()) {
            return;
        }
        List<WatchStreamState> completed = new ArrayList<>();
        for (WatchStreamState stream : requested) {
            if (stream.progressRequested <= feed.dispatched() && stream.canSend()) {
                if (isCurrent(stream)) {
                    stream.sink.send(WatchMessage.progress(feed.dispatched(), WatchMessage.NO_WATCH));
                }
                completed.add(stream);
            }
        }
        completed.forEach(requested::remove);
    }

    /** Returns whether all watchers are synced to a revision that all of them cover. */
    private boolean isCurrent(WatchStreamState stream) {
        if (stream.watchers.isEmpty() || stream.hasUnsynced() || !mainIsCurrent(stream)) {
            return false;
        }
        for (Watcher watcher : stream.watchers.values()) {
            if (watcher.minProgressRevision() > feed.dispatched()) {
                return false;
            }
        }
        return true;
    }
}
