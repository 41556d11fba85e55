package dev.pharos.testkit.linearizability.models;

import dev.pharos.testkit.history.OperationHistory;
import dev.pharos.testkit.history.RecordedOperation;
import dev.pharos.testkit.linearizability.SequentialModel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The model of a register. The state is its value. */
public final class RegisterModel<V> implements SequentialModel<V, RegisterInput<V>, RegisterOutput<V>> {
    private final V initial;

    public RegisterModel(V initial) {
        this.initial = initial;
    }

    @Override
    public V initial() {
        return initial;
    }

    @Override
    public List<V> step(V state, RegisterInput<V> input, RegisterOutput<V> output) {
        return input.answer(state).equals(output) ? List.of(input.next(state)) : List.of();
    }

    @Override
    public List<V> stepUnknown(V state, RegisterInput<V> input) {
        return List.of(input.next(state));
    }

    /** An operation that returns a value has not changed it. */
    @Override
    public boolean isReadOnly(RegisterInput<V> input, RegisterOutput<V> output) {
        return output.observed().isPresent();
    }

    @Override
    public Predicate<RegisterInput<V>> unobservableIn(OperationHistory<RegisterInput<V>, RegisterOutput<V>> part) {
        Set<V> seen = new HashSet<>();
        for (RecordedOperation<RegisterInput<V>, RegisterOutput<V>> operation : part.operations()) {
            operation.input().sees(operation.output()).ifPresent(seen::add);
        }
        return input -> input.installs().filter(seen::contains).isEmpty();
    }
}
