package dev.pharos.kvstore.watch;

import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.model.PrefixMap;
import dev.pharos.kvstore.watch.IntervalTree.CompactLists;
import dev.pharos.kvstore.watch.IntervalTree.RangeItem;
import dev.pharos.kvstore.watch.WatchHub.OpenWatches;
import dev.pharos.kvstore.watch.WatchHub.WatchMetricsListener;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** All streams and watched ranges, and their numbers for limits and metrics. Owned by the hub's thread. */
final class WatcherRegistry {
    private static final int WATCHER_BYTES = 112;

    /** The objects of a range, which the watchers of one stream share, without its keys. */
    private static final int RANGE_BYTES = 176;

    final RangeIndex<WatchedRange> index;
    final Set<WatchStreamState> streams = new LinkedHashSet<>();
    private final Map<Tenant, Integer> watchersByTenant = new HashMap<>();

    /** The numbers of watchers for each prefix that a quota check has requested. */
    private PrefixMap<AtomicInteger> watchersByPrefix = new PrefixMap<>();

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
        // The garbage collector wastes up to a third of the space around large arrays.
        return RANGE_BYTES + 3L * (range.key().length() + range.rangeEnd().length()) / 2;
    }

    /** Registers a watcher in the main group. Its range must be from {@link #admit}. */
    void register(Watcher watcher) {
        WatchStreamState stream = watcher.range.stream;
        if (stream.watchers.isEmpty()) {
            stream.tenant = stream.options.memory().tenant();
        }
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
        // Quotas leave out the watches with which the server waits for locks.
        if (!stream.options.address().isEmpty()) {
            watchersByTenant.merge(
                    payerOf(stream.tenant), change, (count, more) -> count + more == 0 ? null : count + more);
            watchersByPrefix.forEachPrefixOf(watcher.range.range().key(), count -> count.addAndGet(change));
        }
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

    /** The users of an application share its quota. */
    private static Tenant payerOf(Tenant tenant) {
        return new Tenant(tenant.kind(), ApplicationKeys.nameOfUser(tenant.name()));
    }

    /** Returns the number of watchers that count against a quota. */
    int watchersOf(Quota.Subject subject) {
        if (subject.kind() != Quota.Kind.PREFIX) {
            return watchersByTenant.getOrDefault(payerOf(subject.tenant()), 0);
        }
        AtomicInteger count = watchersByPrefix.get(subject.name());
        if (count == null) {
            if (watchersByPrefix.size() > Quota.MAX_COUNT) {
                // Some entries belong to quotas that no longer exist.
                watchersByPrefix = new PrefixMap<>();
            }
            count = new AtomicInteger((int) listWatches().stream()
                    .filter(stream -> !stream.address().isEmpty())
                    .flatMap(stream -> stream.keys().stream())
                    .filter(key -> key.startsWith(subject.name()))
                    .count());
            watchersByPrefix.put(subject.name(), count);
        }
        return count.get();
    }

    List<OpenWatches> listWatches() {
        List<OpenWatches> all = new ArrayList<>();
        for (WatchStreamState stream : streams) {
            List<Bytes> keys = new ArrayList<>(stream.watchers.size());
            stream.watchers
                    .values()
                    .forEach(watcher -> keys.add(watcher.range.range().key()));
            all.add(new OpenWatches(stream.tenant, stream.options.address(), keys));
        }
        return all;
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

    /**
     * Finds all items whose range contains a key: single keys with a hash table, other ranges with an interval tree.
     * The cost depends on the number of matches, not on the size of the index. Not thread-safe.
     *
     * <p>Clients choose the keys, so hash collisions can be intentional. {@code HashMap} handles them, because the keys
     * are comparable.
     */
    static final class RangeIndex<T extends RangeItem> {
        private final Map<Bytes, List<T>> singles = new HashMap<>();
        private final IntervalTree<T> ranges;

        RangeIndex(RandomGenerator random) {
            ranges = new IntervalTree<>(random);
        }

        void add(T item) {
            if (item.range().isSingle()) {
                singles.merge(item.range().key(), List.of(item), (items, added) -> CompactLists.with(items, item));
            } else {
                ranges.add(item);
            }
        }

        /** Removes an item, if it is present. */
        void remove(T item) {
            if (item.range().isSingle()) {
                singles.computeIfPresent(item.range().key(), (key, items) -> CompactLists.without(items, item));
            } else {
                ranges.remove(item);
            }
        }

        /** Returns the items with exactly this range. The list is valid until the next change. */
        List<T> itemsOf(KeyRange range) {
            return range.isSingle() ? singles.getOrDefault(range.key(), List.of()) : ranges.itemsOf(range);
        }

        /** Calls the visitor for each item whose range contains the key. The visitor must not change the index. */
        void match(Bytes key, Consumer<? super T> visitor) {
            List<T> items = singles.get(key);
            if (items != null) {
                items.forEach(visitor);
            }
            ranges.match(key, visitor);
        }

        /** Whether an item that isn't a single key contains this key. */
        boolean hasRangeWith(Bytes key) {
            return ranges.covers(key);
        }

        boolean isEmpty() {
            return singles.isEmpty() && ranges.isEmpty();
        }
    }
}
