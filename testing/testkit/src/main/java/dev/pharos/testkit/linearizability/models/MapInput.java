package dev.pharos.testkit.linearizability.models;

import dev.pharos.testkit.linearizability.models.MapOutput.Done;
import dev.pharos.testkit.linearizability.models.MapOutput.Observed;
import dev.pharos.testkit.linearizability.models.MapOutput.ObservedAll;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The operations of a map and their effects. The methods never change the maps that they receive or return. */
public sealed interface MapInput<K, V> {
    /** The keys that the operation reads or writes. */
    Set<K> keys();

    Map<K, V> next(Map<K, V> current);

    MapOutput<K, V> answer(Map<K, V> current);

    /** Whether the operation may return this output, which may contain less than the operation could have shown. */
    default boolean admits(Map<K, V> current, MapOutput<K, V> output) {
        return answer(current).equals(output);
    }

    /** The binding that the operation writes if it changes the map. */
    Optional<Binding<K, V>> installs();

    /** The bindings that the operation observed. If its outcome is unknown, the bindings that its effect depends on. */
    List<Binding<K, V>> sees(Optional<MapOutput<K, V>> output);

    /** Reads the value of a key. */
    record Get<K, V>(K key) implements MapInput<K, V> {
        @Override
        public Set<K> keys() {
            return Set.of(key);
        }

        @Override
        public Map<K, V> next(Map<K, V> current) {
            return current;
        }

        @Override
        public MapOutput<K, V> answer(Map<K, V> current) {
            return Observed.in(current, key);
        }

        @Override
        public Optional<Binding<K, V>> installs() {
            return Optional.empty();
        }

        @Override
        public List<Binding<K, V>> sees(Optional<MapOutput<K, V>> output) {
            return MapOutput.bindings(output, keys());
        }
    }

    /** Reads several keys atomically. */
    record GetAll<K, V>(Set<K> keys) implements MapInput<K, V> {
        public GetAll {
            keys = Set.copyOf(keys);
        }

        @Override
        public Map<K, V> next(Map<K, V> current) {
            return current;
        }

        @Override
        public MapOutput<K, V> answer(Map<K, V> current) {
            Map<K, V> values = new HashMap<>(current);
            values.keySet().retainAll(keys);
            return new ObservedAll<>(values);
        }

        @Override
        public Optional<Binding<K, V>> installs() {
            return Optional.empty();
        }

        @Override
        public List<Binding<K, V>> sees(Optional<MapOutput<K, V>> output) {
            return MapOutput.bindings(output, keys);
        }
    }

    /** Sets the value of a key. */
    record Put<K, V>(K key, V value) implements MapInput<K, V> {
        @Override
        public Set<K> keys() {
            return Set.of(key);
        }

        @Override
        public Map<K, V> next(Map<K, V> current) {
            return Bindings.with(current, key, value);
        }

        @Override
        public MapOutput<K, V> answer(Map<K, V> current) {
            return new Done<>();
        }

        @Override
        public Optional<Binding<K, V>> installs() {
            return Optional.of(new Binding<>(key, Optional.of(value)));
        }

        @Override
        public List<Binding<K, V>> sees(Optional<MapOutput<K, V>> output) {
            return List.of();
        }
    }

    /**
     * Removes a key and returns its previous value. If the client didn't receive that, it records
     * {@link MapOutput.Done}.
     */
    record Delete<K, V>(K key) implements MapInput<K, V> {
        @Override
        public Set<K> keys() {
            return Set.of(key);
        }

        @Override
        public Map<K, V> next(Map<K, V> current) {
            return Bindings.without(current, key);
        }

        @Override
        public MapOutput<K, V> answer(Map<K, V> current) {
            return Observed.in(current, key);
        }

        @Override
        public boolean admits(Map<K, V> current, MapOutput<K, V> output) {
            return output instanceof Done || answer(current).equals(output);
        }

        @Override
        public Optional<Binding<K, V>> installs() {
            return Optional.of(new Binding<>(key, Optional.empty()));
        }

        @Override
        public List<Binding<K, V>> sees(Optional<MapOutput<K, V>> output) {
            return MapOutput.bindings(output, keys());
        }
    }

    /**
     * Writes {@code update} if the current value is {@code expected}. Otherwise it changes nothing and returns the
     * current value.
     */
    record CompareAndSet<K, V>(K key, Optional<V> expected, V update) implements MapInput<K, V> {
        @Override
        public Set<K> keys() {
            return Set.of(key);
        }

        @Override
        public Map<K, V> next(Map<K, V> current) {
            return applies(current) ? Bindings.with(current, key, update) : current;
        }

        @Override
        public MapOutput<K, V> answer(Map<K, V> current) {
            return applies(current) ? new Done<>() : Observed.in(current, key);
        }

        private boolean applies(Map<K, V> current) {
            return Optional.ofNullable(current.get(key)).equals(expected);
        }

        @Override
        public Optional<Binding<K, V>> installs() {
            return Optional.of(new Binding<>(key, Optional.of(update)));
        }

        @Override
        public List<Binding<K, V>> sees(Optional<MapOutput<K, V>> output) {
            List<Binding<K, V>> found = MapOutput.bindings(output, keys());
            return found.isEmpty() ? List.of(new Binding<>(key, expected)) : found;
        }
    }
}
