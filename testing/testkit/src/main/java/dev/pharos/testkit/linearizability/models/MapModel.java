package dev.pharos.testkit.linearizability.models;

import dev.pharos.testkit.history.OperationHistory;
import dev.pharos.testkit.history.RecordedOperation;
import dev.pharos.testkit.linearizability.SequentialModel;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The model of a map that is empty at first. The state is the map itself.
 *
 * <p>If every operation of a history has one key, each key is checked separately. A single read of several keys makes
 * the whole history one part. Every change then copies the whole map, which is fast enough for some dozens of keys.
 */
public final class MapModel<K, V> implements SequentialModel<Map<K, V>, MapInput<K, V>, MapOutput<K, V>> {
    @Override
    public Map<K, V> initial() {
        return Map.of();
    }

    @Override
    public List<Map<K, V>> step(Map<K, V> state, MapInput<K, V> input, MapOutput<K, V> output) {
        return input.admits(state, output) ? List.of(input.next(state)) : List.of();
    }

    @Override
    public List<Map<K, V>> stepUnknown(Map<K, V> state, MapInput<K, V> input) {
        return List.of(input.next(state));
    }

    @Override
    public boolean isReadOnly(MapInput<K, V> input, MapOutput<K, V> output) {
        boolean conditionFailed = input instanceof MapInput.CompareAndSet && output instanceof MapOutput.Observed;
        return conditionFailed || input.installs().isEmpty();
    }

    @Override
    public Predicate<MapInput<K, V>> unobservableIn(OperationHistory<MapInput<K, V>, MapOutput<K, V>> part) {
        Set<Binding<K, V>> seen = new HashSet<>();
        for (RecordedOperation<MapInput<K, V>, MapOutput<K, V>> operation : part.operations()) {
            seen.addAll(operation.input().sees(operation.output()));
        }
        return input -> input.installs().filter(seen::contains).isEmpty();
    }

    @Override
    public List<?> found(MapInput<K, V> input, MapOutput<K, V> output) {
        return input.sees(Optional.of(output));
    }

    @Override
    public Optional<?> brought(MapInput<K, V> input) {
        return input.installs();
    }

    @Override
    public Optional<?> replaced(Map<K, V> state, MapInput<K, V> input) {
        return input.installs().map(next -> new Binding<>(next.key(), Optional.ofNullable(state.get(next.key()))));
    }

    @Override
    public List<OperationHistory<MapInput<K, V>, MapOutput<K, V>>> partition(
            OperationHistory<MapInput<K, V>, MapOutput<K, V>> history) {
        boolean oneKeyEach = history.operations().stream()
                .allMatch(operation -> operation.input().keys().size() == 1);
        return oneKeyEach ? history.splitBy(operation -> operation.input().keys()) : List.of(history);
    }
}
