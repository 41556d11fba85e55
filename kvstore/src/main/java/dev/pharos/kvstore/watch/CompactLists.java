package dev.pharos.kvstore.watch;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lists that need little memory for a single element, which is nearly always the case here. */
final class CompactLists {
    private CompactLists() {}

    static <T> List<T> with(List<T> items, T item) {
        if (items instanceof ArrayList<T>) {
            items.add(item);
            return items;
        }
        List<T> grown = new ArrayList<>(items);
        grown.add(item);
        return grown;
    }

    /** Returns the remaining items, or null if there are none. */
    static <T> @Nullable List<T> without(List<T> items, T item) {
        if (items.size() > 1) {
            items.remove(item);
            return items;
        }
        return items.get(0) == item ? null : items;
    }
}
