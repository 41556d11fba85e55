package dev.pharos.testkit.linearizability.models;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The output of an operation on a map. */
public sealed interface MapOutput<K, V> {
    /** What the output shows about a key; empty if it doesn't show the key. */
    Optional<Binding<K, V>> observed(K key);

    private static <K, V> Optional<Binding<K, V>> binding(K key, Optional<V> value) {
        return Optional.of(new Binding<>(key, value));
    }

    static <K, V> List<Binding<K, V>> bindings(Optional<MapOutput<K, V>> output, Set<K> keys) {
        List<Binding<K, V>> bindings = new ArrayList<>();
        for (K key : keys) {
            output.flatMap(answer -> answer.observed(key)).ifPresent(bindings::add);
        }
        return bindings;
    }

    /** A put, a delete or a successful compare-and-set has taken effect. */
    record Done<K, V>() implements MapOutput<K, V> {
        @Override
        public Optional<Binding<K, V>> observed(K key) {
            return Optional.empty();
        }
    }

    /** The value of the key, if it had one: the output of a get, a delete or a failed compare-and-set. */
    record Observed<K, V>(Optional<V> value) implements MapOutput<K, V> {
        static <K, V> Observed<K, V> in(Map<K, V> map, K key) {
            return new Observed<>(Optional.ofNullable(map.get(key)));
        }

        @Override
        public Optional<Binding<K, V>> observed(K key) {
            return binding(key, value);
        }
    }

    /** The requested keys that had a value, with their values, read atomically. */
    record ObservedAll<K, V>(Map<K, V> values) implements MapOutput<K, V> {
        public ObservedAll {
            values = Map.copyOf(values);
        }

        @Override
        public Optional<Binding<K, V>> observed(K key) {
            return binding(key, Optional.ofNullable(values.get(key)));
        }
    }
}
