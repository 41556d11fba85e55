package dev.pharos.kvstore.watch;

import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.model.PrefixMap;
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
    /** The objects of an unsynced watcher and of its range, without the keys. */
    private static final int WATCHER_BYTES = 288;

    final RangeIndex<WatchedRange> index;
    final Set<WatchStreamState> streams = new LinkedHashSet<>();
    private final Map<Tenant, Integer> watchersByTenant = new HashMap<>();

    /** The numbers of watchers for each prefix that a quota check has requested. */
    private PrefixMap<AtomicInteger> watchersByPrefix = new PrefixMap<>();

    private long serials;
    private int watchers;
    private int unsynced;

    WatcherRegistry(RandomGenerator random) {
        index = new RangeIndex<>(random);
    }

    WatchStreamState open(WatchSink sink, WatchStreamOptions options) {
        WatchStreamState stream = new WatchStreamState(sink, options, serials++);
        streams.add(stream);
        return stream;
    }

    void close(WatchStreamState stream) {
        for (Watcher watcher : stream.watchers.values()) {
            unregister(watcher);
        }
        unsynced -= stream.unsynced.size();
        stream.clear();
        streams.remove(stream);
    }

    /** Charges the stream for a new watcher. Returns false if there is no room for it. */
    boolean tryCharge(WatchStreamState stream, KeyRange range) {
        return stream.options.memory().tryCharge(bytes(range));
    }

    /** Each watcher pays for its range, because it may outlive the other watchers of that range. */
    private static long bytes(KeyRange range) {
        // The garbage collector wastes up to a third of the space around large arrays.
        return WATCHER_BYTES + 3L * (range.key().length() + range.rangeEnd().length()) / 2;
    }

    /** Registers a synced watcher, which must have been {@linkplain #tryCharge charged}. */
    Watcher register(WatchStreamState stream, long id, WatchSpec spec) {
        if (stream.watchers.isEmpty()) {
            stream.tenant = stream.options.memory().tenant();
        }
        WatchedRange range = index.get(spec.range());
        if (range == null) {
            range = new WatchedRange(spec.range());
            index.add(range);
        }
        Watcher watcher = new Watcher(id, stream, range, spec.flags());
        stream.watchers.put(id, watcher);
        range.add(watcher);
        count(watcher, 1);
        return watcher;
    }

    boolean hasUnsynced() {
        return unsynced > 0;
    }

    void markUnsynced(Watcher watcher) {
        watcher.setSynced(false);
        watcher.stream.addUnsynced(watcher);
        unsynced++;
    }

    void markSynced(Watcher watcher) {
        watcher.setSynced(true);
        watcher.stream.removeUnsynced(watcher);
        unsynced--;
    }

    void remove(Watcher watcher) {
        if (!watcher.isSynced()) {
            markSynced(watcher);
        }
        watcher.stream.watchers.remove(watcher.id);
        unregister(watcher);
    }

    private void unregister(Watcher watcher) {
        watcher.range.remove(watcher);
        if (watcher.range.size() == 0) {
            index.remove(watcher.range.range());
        }
        watcher.stream.options.memory().release(bytes(watcher.range.range()));
        count(watcher, -1);
    }

    private void count(Watcher watcher, int change) {
        WatchStreamState stream = watcher.stream;
        watchers += change;
        // Quotas leave out the watches with which the server waits for locks.
        if (!stream.options.address().isEmpty()) {
            watchersByTenant.merge(
                    payerOf(stream.tenant), change, (count, more) -> count + more == 0 ? null : count + more);
            watchersByPrefix.forEachPrefixOf(watcher.range.range().key(), count -> count.addAndGet(change));
        }
        if (watcher.has(WatchFlag.PROGRESS)) {
            stream.withProgress += change;
        }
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

    int watchers() {
        return watchers;
    }

    WatchMetricsListener.Gauges gauges() {
        return new WatchMetricsListener.Gauges(streams.size(), watchers, unsynced);
    }

    /**
     * Finds the items whose range contains one of several keys: single keys with a hash table, other ranges with an
     * interval tree. The cost depends on the number of keys and of matching items, but not on their product or on the
     * size of the index. Each range has at most one item. Not thread-safe.
     *
     * <p>Clients choose the keys, so hash collisions can be intentional. {@code HashMap} handles them, because the keys
     * are comparable.
     */
    static final class RangeIndex<T extends RangeItem> {
        private final Map<Bytes, T> singles = new HashMap<>();
        private final IntervalTree<T> ranges;

        RangeIndex(RandomGenerator random) {
            ranges = new IntervalTree<>(random);
        }

        /** Adds an item, whose range must not be in the index yet. */
        void add(T item) {
            if (item.range().isSingle()) {
                singles.put(item.range().key(), item);
            } else {
                ranges.add(item);
            }
        }

        /** Removes the item of a range, if there is one. */
        void remove(KeyRange range) {
            if (range.isSingle()) {
                singles.remove(range.key());
            } else {
                ranges.remove(range);
            }
        }

        /** Returns the item with exactly this range. */
        @Nullable
        T get(KeyRange range) {
            return range.isSingle() ? singles.get(range.key()) : ranges.get(range);
        }

        /** Calls the visitor once for each item whose range contains a key. The visitor must not change the index. */
        void match(List<Bytes> sortedKeys, Consumer<? super T> visitor) {
            T last = null;
            for (int i = 0; i < sortedKeys.size() && !singles.isEmpty(); i++) {
                T item = singles.get(sortedKeys.get(i));
                if (item != null && item != last) {
                    visitor.accept(item);
                    last = item;
                }
            }
            ranges.match(sortedKeys, visitor);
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
