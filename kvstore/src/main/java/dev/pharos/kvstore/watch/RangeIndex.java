package dev.pharos.kvstore.watch;

import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Finds all items whose range contains a key: single keys with a hash table, other ranges with an interval tree. The
 * cost depends on the number of matches, not on the size of the index. Not thread-safe.
 *
 * <p>Clients choose the keys, so hash collisions can be intentional. {@code HashMap} handles them, because the keys are
 * comparable.
 */
public final class RangeIndex<T extends RangeItem> {
    private final Map<Bytes, List<T>> singles = new HashMap<>();
    private final IntervalTree<T> ranges;

    public RangeIndex(RandomGenerator random) {
        ranges = new IntervalTree<>(random);
    }

    public void add(T item) {
        if (item.range().isSingle()) {
            singles.merge(item.range().key(), List.of(item), (items, added) -> CompactLists.with(items, item));
        } else {
            ranges.add(item);
        }
    }

    /** Removes an item, if it is present. */
    public void remove(T item) {
        if (item.range().isSingle()) {
            singles.computeIfPresent(item.range().key(), (key, items) -> CompactLists.without(items, item));
        } else {
            ranges.remove(item);
        }
    }

    /** Returns the items with exactly this range. The list is valid until the next change. */
    public List<T> itemsOf(KeyRange range) {
        return range.isSingle() ? singles.getOrDefault(range.key(), List.of()) : ranges.itemsOf(range);
    }

    /** Calls the visitor for each item whose range contains the key. The visitor must not change the index. */
    public void match(Bytes key, Consumer<? super T> visitor) {
        List<T> items = singles.get(key);
        if (items != null) {
            items.forEach(visitor);
        }
        ranges.match(key, visitor);
    }

    /** Whether an item that isn't a single key contains this key. */
    public boolean hasRangeWith(Bytes key) {
        return ranges.covers(key);
    }

    public boolean isEmpty() {
        return singles.isEmpty() && ranges.isEmpty();
    }
}
