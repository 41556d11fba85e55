package dev.pharos.kvstore.model;

import dev.pharos.wire.value.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the values of all prefixes of a key, with one lookup for each length that a prefix has. Not thread-safe. */
public final class PrefixMap<V> {
    private final Map<Bytes, V> values = new HashMap<>();
    private final NavigableSet<Integer> lengths = new TreeSet<>();

    public void put(Bytes prefix, V value) {
        values.put(prefix, value);
        lengths.add(prefix.length());
    }

    public @Nullable V get(Bytes prefix) {
        return values.get(prefix);
    }

    public int size() {
        return values.size();
    }

    public void forEachPrefixOf(Bytes key, Consumer<V> action) {
        if (values.isEmpty()) {
            return;
        }
        for (int length : lengths.headSet(key.length(), true)) {
            V value = values.get(key.slice(0, length));
            if (value != null) {
                action.accept(value);
            }
        }
    }
}
