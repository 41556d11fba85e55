package dev.pharos.kvstore.watch.delivery;

import dev.pharos.kvstore.watch.match.RangeIndex;
import dev.pharos.kvstore.watch.protocol.WatchFlag;
import dev.pharos.kvstore.watch.protocol.WatchMetricsListener;
import dev.pharos.kvstore.watch.protocol.WatchSink;
import dev.pharos.kvstore.watch.protocol.WatchStreamOptions;
import dev.pharos.wire.value.KeyRange;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** All streams and watched ranges, and their numbers for limits and metrics. Owned by the hub's thread. */
final class WatcherRegistry {
    private static final int WATCHER_BYTES = 112;

    /** The objects of a range, which the watchers of one stream share, without its keys. */
    private static final int RANGE_BYTES = 176;

    final RangeIndex<WatchedRange> index;
    final Set<WatchStreamState> streams = new LinkedHashSet<>();
    private long serials;
    private int watchers;
    private int slow;
    private int withPrevious;

    WatcherRegistry(RandomGenerator random) {
        index = new RangeIndex<>(random);
    }

    WatchStreamState open(WatchSink sink, WatchStreamOptions options, long cursor) {
        WatchStreamState stream = new WatchStreamState(sink, options, serials++, cursor);
        streams.add(stream);
        return stream;
    }

    void close(WatchStreamState stream) {
        for (Watcher watcher : stream.watchers.values()) {
            unregister(watcher);
        }
        slow -= stream.countedSlow;
        stream.clear();
        streams.remove(stream);
    }

    /** Charges the stream for a new watcher, and returns its range; null if there is no room for it. */
    @Nullable
    WatchedRange admit(WatchStreamState stream, KeyRange range) {
        for (WatchedRange watchedRange : index.itemsOf(range)) {
            if (watchedRange.stream == stream) {
                return stream.options.memory().tryCharge(WATCHER_BYTES) ? watchedRange : null;
            }
        }
        if (!stream.options.memory().tryCharge(WATCHER_BYTES + bytes(range))) {
            return null;
        }
        WatchedRange created = new WatchedRange(stream, range);
        index.add(created);
        return created;
    }

    private static long bytes(KeyRange range) {
        // The collector wastes up to a third of the space around large arrays.
        return RANGE_BYTES + 3L * (range.key().length() + range.rangeEnd().length()) / 2;
    }

    /** Registers a watcher in the main group. Its range must be from {@link #admit}. */
    void register(Watcher watcher) {
        WatchStreamState stream = watcher.range.stream;
        stream.watchers.put(watcher.id, watcher);
        watcher.range.add(watcher);
        watchers++;
        count(watcher, 1);
    }

    void remove(Watcher watcher) {
        WatchStreamState stream = watcher.range.stream;
        stream.watchers.remove(watcher.id);
        watcher.group.members.remove(watcher);
        unregister(watcher);
    }

    private void unregister(Watcher watcher) {
        watcher.range.remove(watcher);
        long freed = WATCHER_BYTES;
        if (watcher.range.first() == null) {
            index.remove(watcher.range);
            freed += bytes(watcher.range.range());
        }
        watcher.range.stream.options.memory().release(freed);
        watchers--;
        count(watcher, -1);
    }

    private void count(Watcher watcher, int change) {
        WatchStreamState stream = watcher.range.stream;
        if (watcher.has(WatchFlag.PREVIOUS)) {
            stream.withPrevious += change;
            withPrevious += change;
        }
        if (watcher.has(WatchFlag.PROGRESS)) {
            stream.withProgress += change;
        }
    }

    /**
     * Updates the number of slow watchers. Call it whenever watchers of the stream were added, removed, synced or
     * unsynced.
     */
    void updateSlowWatchers(WatchStreamState stream) {
        int current = stream.slowWatchers();
        slow += current - stream.countedSlow;
        stream.countedSlow = current;
    }

    boolean needsPrevious() {
        return withPrevious > 0;
    }

    int watchers() {
        return watchers;
    }

    WatchMetricsListener.Gauges gauges(long pendingEvents) {
        return new WatchMetricsListener.Gauges(streams.size(), watchers, slow, pendingEvents);
    }
}
